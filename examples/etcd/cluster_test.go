// Tests etcd's own main program, which go.mod names as a tool, through etcd's own client.
package etcd

import (
	"context"
	"fmt"
	"os/exec"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
)

// RaftStressCluster tells raft-stress how to start the servers, and how to use them.
type RaftStressCluster struct{ clients [3]*clientv3.Client }

func peerURL(server int) string   { return fmt.Sprint("http://127.0.0.1:700", server) }
func clientURL(server int) string { return fmt.Sprint("http://127.0.0.1:800", server) }

func (c *RaftStressCluster) Setup(t testing.TB) {
	// By default, a client waits for up to two minutes before it dials a restarted server again.
	delays := backoff.Config{BaseDelay: 50 * time.Millisecond, Multiplier: 2, MaxDelay: time.Second}
	soon := grpc.WithConnectParams(grpc.ConnectParams{Backoff: delays, MinConnectTimeout: time.Second})
	for server := range c.clients {
		client, err := clientv3.New(clientv3.Config{
			Endpoints:   []string{clientURL(server)},
			DialOptions: []grpc.DialOption{soon},
			Logger:      zap.NewNop(),
		})
		if err != nil {
			t.Fatal(err)
		}
		c.clients[server] = client
	}
}

func (c *RaftStressCluster) Command(server int, dir string, isRestart bool) *exec.Cmd {
	return exec.Command("go", "run", "go.etcd.io/etcd/server/v3",
		"--name", fmt.Sprint("s", server), "--data-dir", dir,
		"--listen-peer-urls", peerURL(server), "--initial-advertise-peer-urls", peerURL(server),
		"--listen-client-urls", clientURL(server), "--advertise-client-urls", clientURL(server),
		"--initial-cluster", fmt.Sprintf("s0=%s,s1=%s,s2=%s", peerURL(0), peerURL(1), peerURL(2)),
		"--heartbeat-interval", "40", "--election-timeout", "200", "--log-format", "console",
		"--snapshot-count", "50", "--snapshot-catchup-entries", "10")
}

func (c *RaftStressCluster) ElectionTimeout() time.Duration { return 200 * time.Millisecond }

func (c *RaftStressCluster) Write(ctx context.Context, server int, key, value string) error {
	_, err := c.clients[server].Put(ctx, key, value)
	return err
}

func (c *RaftStressCluster) Read(ctx context.Context, server int, key string) (string, error) {
	found, err := c.clients[server].Get(ctx, key)
	if err != nil || len(found.Kvs) == 0 {
		return "", err
	}
	return string(found.Kvs[0].Value), nil
}

func (c *RaftStressCluster) Delete(ctx context.Context, server int, key string) error {
	_, err := c.clients[server].Delete(ctx, key)
	return err
}

func (c *RaftStressCluster) Leads(ctx context.Context, server int) (bool, error) {
	status, err := c.maintenance(server).Status(ctx, &pb.StatusRequest{})
	return err == nil && status.Leader == status.Header.MemberId, err
}

func (c *RaftStressCluster) State(ctx context.Context, server int) (uint64, string, error) {
	state, err := c.maintenance(server).HashKV(ctx, &pb.HashKVRequest{})
	// A compaction changes the hash without a new revision. It starts at -1.
	position := state.GetHashRevision() + state.GetCompactRevision() + 1
	return uint64(position), fmt.Sprint(state.GetHash()), err
}

func (c *RaftStressCluster) Transfer(ctx context.Context, leader, to int) error {
	status, err := c.maintenance(to).Status(ctx, &pb.StatusRequest{})
	if err == nil {
		_, err = c.clients[leader].MoveLeader(ctx, status.Header.MemberId)
	}
	return err
}

func (c *RaftStressCluster) Actions() map[string]func(context.Context, int) error {
	return map[string]func(context.Context, int) error{
		"defragment": func(ctx context.Context, server int) error {
			_, err := c.maintenance(server).Defragment(ctx, &pb.DefragmentRequest{})
			return err
		},
	}
}

// Workloads adds clients and checks beyond Write and Read;
// see docs/reference/go-server-reference.md.
func (c *RaftStressCluster) Workloads() map[string]any {
	return map[string]any{
		"watch": &watches{clients: &c.clients, changes: map[int64]string{}},
		"bank":  bank{&c.clients},
	}
}

// maintenance uses the connection of the client, whose own methods would dial each time.
func (c *RaftStressCluster) maintenance(server int) pb.MaintenanceClient {
	return pb.NewMaintenanceClient(c.clients[server].ActiveConnection())
}
