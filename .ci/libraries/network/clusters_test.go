package network

import (
	"fmt"
	"net/url"
	"testing"
	"time"

	"github.com/hashicorp/memberlist"
	natsd "github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/embed"
)

func TestMemberlist(t *testing.T) {
	var members []*memberlist.Memberlist
	for i := range 3 {
		config := memberlist.DefaultLANConfig()
		config.Name, config.BindAddr, config.BindPort = fmt.Sprint(i), "127.0.0.1", 7000+i
		members = append(members, must(memberlist.Create(config)))
		must(members[i].Join([]string{"127.0.0.1:7000"}))
	}
	time.Sleep(time.Minute)
	want(t, members[1].NumMembers(), 3)
	check(members[2].Shutdown())
	time.Sleep(time.Minute)
	want(t, members[1].NumMembers(), 2)
}

// Three servers, which replicate a bucket with their Raft.
func TestNATS(t *testing.T) {
	for i := range 3 {
		server := must(natsd.NewServer(&natsd.Options{
			ServerName: fmt.Sprint("s", i), Host: "127.0.0.1", Port: 4000 + i, NoSigs: true,
			JetStream: true, StoreDir: t.TempDir(),
			Cluster: natsd.ClusterOpts{Name: "all", Host: "127.0.0.1", Port: 6000 + i},
			Routes:  natsd.RoutesFromStr("nats://127.0.0.1:6000, nats://127.0.0.1:6001"),
		}))
		server.Start()
		defer server.Shutdown()
	}
	time.Sleep(20 * time.Second)
	connection := must(nats.Connect("nats://127.0.0.1:4000"))
	defer connection.Close()
	config := jetstream.KeyValueConfig{Bucket: "bucket", Replicas: 3}
	bucket := must(must(jetstream.New(connection)).CreateKeyValue(t.Context(), config))
	must(bucket.PutString(t.Context(), "key", "value"))
	time.Sleep(time.Second)
	want(t, string(must(bucket.Get(t.Context(), "key")).Value()), "value")
}

func TestEtcd(t *testing.T) {
	at := func(port int) []url.URL {
		return []url.URL{{Scheme: "http", Host: fmt.Sprint("127.0.0.1:", port)}}
	}
	config := embed.NewConfig()
	config.Dir, config.LogLevel = t.TempDir(), "error"
	config.ListenClientUrls, config.AdvertiseClientUrls = at(2379), at(2379)
	config.ListenPeerUrls, config.AdvertisePeerUrls = at(2380), at(2380)
	config.InitialCluster = config.InitialClusterFromName(config.Name)
	server := must(embed.StartEtcd(config))
	defer server.Close()
	<-server.Server.ReadyNotify()
	client := must(clientv3.New(clientv3.Config{Endpoints: []string{"127.0.0.1:2379"}}))
	defer client.Close()
	lease := must(client.Grant(t.Context(), 10))
	must(client.Put(t.Context(), "key", "value", clientv3.WithLease(lease.ID)))
	want(t, must(client.Get(t.Context(), "key")).Count, 1)
	time.Sleep(15 * time.Second)
	want(t, must(client.Get(t.Context(), "key")).Count, 0)
}
