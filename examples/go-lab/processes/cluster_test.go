package processes

import (
	"errors"
	"fmt"
	"net"
	"net/rpc"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"example.org/go-lab/labrpc"
)

// For go test, build it first: go build -o raftd ./raftd. raft-stress does that itself.
const program = "../raftd/raftd"

// Tester passes the requests of servers to the network.
type Tester struct{ ends sync.Map }

func (t *Tester) Forward(request Request, reply *[]byte) error {
	end, _ := t.ends.Load(request.End)
	var ok bool
	if *reply, ok = end.(*labrpc.ClientEnd).Forward(request.Method, request.Args); !ok {
		return errors.New("no reply")
	}
	return nil
}

type process struct {
	command   *exec.Cmd
	client    *rpc.Client
	ends      []string
	saved     []byte
	connected bool
}

type cluster struct {
	t       *testing.T
	net     *labrpc.Network
	tester  Tester
	folder  string
	servers []process
	starts  int
}

func makeCluster(t *testing.T, servers int) *cluster {
	c := &cluster{t: t, net: labrpc.MakeNetwork(), folder: t.TempDir()}
	c.servers = make([]process, servers)
	listener, err := net.Listen("unix", filepath.Join(c.folder, "tester"))
	c.must(err)
	server := rpc.NewServer()
	c.must(server.Register(&c.tester))
	go func() {
		for connection, err := listener.Accept(); err == nil; connection, err = listener.Accept() {
			go server.ServeConn(connection)
		}
	}()
	t.Cleanup(func() {
		for i := range c.servers {
			c.kill(i)
		}
		listener.Close()
	})
	for i := range c.servers {
		c.start(i)
	}
	return c
}

func (c *cluster) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

// start starts a process with what the server has saved, and connects it.
func (c *cluster) start(i int) {
	s := &c.servers[i]
	c.starts++
	s.ends = nil
	for j := range c.servers {
		end := fmt.Sprintf("%d to %d, start %d", i, j, c.starts)
		c.tester.ends.Store(end, c.net.MakeEnd(end))
		c.net.Connect(end, j)
		s.ends = append(s.ends, end)
	}
	socket := filepath.Join(c.folder, fmt.Sprint(c.starts))
	command := exec.Command(program, filepath.Join(c.folder, "tester"), socket)
	command.Stdout, command.Stderr = os.Stdout, os.Stderr
	c.must(command.Start())
	s.command = command
	client, err := rpc.Dial("unix", socket)
	for tries := 0; err != nil && tries < 500; tries++ {
		time.Sleep(10 * time.Millisecond)
		client, err = rpc.Dial("unix", socket)
	}
	c.must(err)
	s.client = client
	c.must(client.Call("Server.Boot", Boot{i, s.ends, s.saved}, nil))
	c.net.AddServer(i, labrpc.MakeRemoteServer(func(method string, args []byte) ([]byte, bool) {
		var reply []byte
		err := client.Call("Server.Dispatch", Request{"", method, args}, &reply)
		return reply, err == nil
	}))
	c.setConnected(i, true)
}

// crash ends the process of a server, and keeps what it has saved.
func (c *cluster) crash(i int) {
	c.setConnected(i, false)
	c.net.DeleteServer(i)
	c.servers[i].saved = nil
	c.must(c.servers[i].client.Call("Server.Saved", true, &c.servers[i].saved))
	c.kill(i)
}

func (c *cluster) kill(i int) {
	if s := &c.servers[i]; s.command != nil {
		s.command.Process.Kill()
		s.command.Wait()
		s.command = nil
	}
}

func (c *cluster) setConnected(i int, yes bool) {
	c.servers[i].connected = yes
	for j, other := range c.servers {
		c.net.Enable(c.servers[i].ends[j], yes && other.connected)
		if other.ends != nil {
			c.net.Enable(other.ends[i], yes && other.connected)
		}
	}
}

// statuses returns those of the connected servers.
func (c *cluster) statuses() map[int]Status {
	c.t.Helper()
	all := map[int]Status{}
	for i, s := range c.servers {
		if s.connected {
			var status Status
			c.must(s.client.Call("Server.Status", true, &status))
			all[i] = status
		}
	}
	return all
}

// await fails the test unless a condition holds within ten seconds.
func (c *cluster) await(failure string, holds func() bool) {
	c.t.Helper()
	for start := time.Now(); !holds(); time.Sleep(50 * time.Millisecond) {
		if time.Since(start) > 10*time.Second {
			c.t.Fatal(failure)
		}
	}
}

// leader returns the leader of the latest term among the connected servers.
func (c *cluster) leader() (leader int) {
	c.t.Helper()
	c.await("expected one leader, got none", func() bool {
		term := 0
		leader = -1
		for i, status := range c.statuses() {
			if status.Term > term {
				term, leader = status.Term, -1
			}
			if status.Leads && status.Term == term {
				leader = i
			}
		}
		return leader >= 0
	})
	return leader
}

// one proposes a command until all connected servers have applied it.
func (c *cluster) one(command int) {
	c.t.Helper()
	var proposed time.Time
	c.await(fmt.Sprintf("one(%d) failed to reach agreement", command), func() bool {
		if time.Since(proposed) > time.Second {
			c.must(c.servers[c.leader()].client.Call("Server.Start", command, nil))
			proposed = time.Now()
		}
		for _, status := range c.statuses() {
			if last := len(status.Applied) - 1; last < 0 || status.Applied[last] != command {
				return false
			}
		}
		return true
	})
}
