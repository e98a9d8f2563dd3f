package labrpc

import "reflect"

type reqMsg struct {
	end     any
	method  string
	args    []byte
	replies chan bool
}

type ClientEnd struct {
	requests chan reqMsg
	callf    func(method string, args []byte)
}

func (e *ClientEnd) Call(method string, args, reply any) bool {
	e.callf(method, nil)
	e.requests <- reqMsg{method: method}
	return true
}

type Network struct{}

func MakeNetwork() *Network { return &Network{} }

func (n *Network) MakeEnd(name any) *ClientEnd { return &ClientEnd{nil, nil} }

func (n *Network) Connect(end, server any) {}

func (n *Network) Enable(end any, _ bool) {}

func (*Network) DeleteServer(any) {}

func (n *Network) process(request reqMsg) {}

type Server struct{ method, receiver, args, reply reflect.Value }

func MakeServer() *Server { return nil }

func MakeService(receiver any) any { return receiver }

func (s *Server) AddService(any) {}

func (s *Server) dispatch(request reqMsg) bool {
	s.method.Call([]reflect.Value{s.receiver, s.args, s.reply})
	return true
}
