package main

import (
	"net"
	"net/rpc"
	"sync/atomic"
	"time"
)

const rpcTimeout = 5 * electionTimeout

// A Peer is another server. All calls to it share one connection.
type Peer struct {
	id      int
	address string
	client  atomic.Pointer[rpc.Client]
}

// Call reports whether the peer has replied. If not, it may still receive the request.
func (p *Peer) Call(method string, args, reply any) bool {
	client := p.connect()
	if client == nil {
		return false
	}
	disconnect := func() {
		p.client.CompareAndSwap(client, nil)
		client.Close()
	}
	timer := time.AfterFunc(rpcTimeout, disconnect)
	defer timer.Stop()
	err := client.Call("Raft."+method, args, reply)
	if err != nil {
		disconnect()
	}
	return err == nil
}

// connect returns nil if the peer cannot be reached.
func (p *Peer) connect() *rpc.Client {
	if client := p.client.Load(); client != nil {
		return client
	}
	conn, err := net.DialTimeout("tcp", p.address, rpcTimeout)
	if err != nil {
		return nil
	}
	client := rpc.NewClient(conn)
	isFirst := p.client.CompareAndSwap(nil, client)
	if !isFirst {
		client.Close()
	}
	return p.client.Load()
}
