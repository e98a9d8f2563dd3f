// Package processes tests the Raft with each server in a process of its own, as the labs do since
// 2026. Servers send their requests to the tester, whose network decides what arrives.
package processes

import (
	"net"
	"net/rpc"
	"sync"

	"example.org/go-lab/labrpc"
	"example.org/go-lab/raft"
)

// Request is an RPC of Raft on its way between processes.
type Request struct {
	End, Method string
	Args        []byte
}

// Boot contains what a server starts with.
type Boot struct {
	Me    int
	Ends  []string
	Saved []byte
}

// Status describes a server.
type Status struct {
	Term    int
	Leads   bool
	Applied []int
}

// Server has the methods that the tester calls.
type Server struct {
	tester    *rpc.Client
	services  *labrpc.Server
	persister *raft.Persister

	mu      sync.Mutex
	raft    *raft.Raft
	applied []int
}

// Serve answers the tester until that closes its connection.
func Serve(testerSocket string, listener net.Listener) error {
	tester, err := rpc.Dial("unix", testerSocket)
	if err != nil {
		return err
	}
	server := rpc.NewServer()
	own := &Server{tester: tester, services: labrpc.MakeServer(), persister: raft.MakePersister()}
	if err := server.Register(own); err != nil {
		return err
	}
	connection, err := listener.Accept()
	if err == nil {
		server.ServeConn(connection)
	}
	return err
}

// Boot starts the Raft.
func (s *Server) Boot(boot Boot, _ *bool) error {
	network := labrpc.MakeNetwork()
	peers := make([]*labrpc.ClientEnd, len(boot.Ends))
	for i, end := range boot.Ends {
		end := end
		peers[i] = network.MakeEnd(end)
		peers[i].SetCall(func(method string, args []byte) (reply []byte, ok bool) {
			err := s.tester.Call("Tester.Forward", Request{end, method, args}, &reply)
			return reply, err == nil
		})
	}
	s.persister.Save(boot.Saved, nil)
	applyCh := make(chan raft.ApplyMsg)
	rf := raft.Make(peers, boot.Me, s.persister, applyCh)
	s.services.AddService(labrpc.MakeService(rf))
	s.mu.Lock()
	defer s.mu.Unlock()
	s.raft = rf
	go s.apply(applyCh)
	return nil
}

func (s *Server) apply(applyCh chan raft.ApplyMsg) {
	for message := range applyCh {
		s.mu.Lock()
		s.applied = append(s.applied, message.Command.(int))
		s.mu.Unlock()
	}
}

func (s *Server) current() (*raft.Raft, []int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.raft, s.applied
}

// Dispatch handles the request of another server.
func (s *Server) Dispatch(request Request, reply *[]byte) error {
	*reply = s.services.Dispatch(request.Method, request.Args)
	return nil
}

// Start proposes a command, and returns whether the server is the leader.
func (s *Server) Start(command int, leads *bool) error {
	rf, _ := s.current()
	_, _, *leads = rf.Start(command)
	return nil
}

// Status returns the state of the Raft and the commands that it has applied.
func (s *Server) Status(_ bool, status *Status) error {
	rf, applied := s.current()
	status.Term, status.Leads = rf.GetState()
	status.Applied = applied
	return nil
}

// Saved returns what survives a crash.
func (s *Server) Saved(_ bool, saved *[]byte) error {
	*saved = s.persister.ReadRaftState()
	return nil
}
