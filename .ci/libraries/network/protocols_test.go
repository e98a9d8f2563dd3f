// Package network uses libraries that talk through sockets, with their default settings.
package network

import (
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/coder/websocket"
	"github.com/quic-go/quic-go"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/health"
	healthpb "google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/keepalive"
)

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func want(t *testing.T, got, expected any) {
	t.Helper()
	if fmt.Sprint(got) != fmt.Sprint(expected) {
		t.Fatalf("got %.100v, expected %.100v", got, expected)
	}
}

func TestGRPC(t *testing.T) {
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	server, status := grpc.NewServer(), health.NewServer()
	healthpb.RegisterHealthServer(server, status)
	go server.Serve(listener)
	defer server.Stop()
	connection := must(grpc.NewClient(listener.Addr().String(),
		grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 10 * time.Minute})))
	defer connection.Close()
	stream := must(healthpb.NewHealthClient(connection).Watch(t.Context(), nil))
	want(t, must(stream.Recv()).Status, "SERVING")
	time.AfterFunc(time.Minute, status.Shutdown)
	want(t, must(stream.Recv()).Status, "NOT_SERVING")
}

func TestQUIC(t *testing.T) {
	// Only for its certificate.
	web := httptest.NewTLSServer(nil)
	defer web.Close()
	config := &tls.Config{
		Certificates: web.TLS.Certificates, NextProtos: []string{"echo"}, ServerName: "example.com",
		RootCAs: web.Client().Transport.(*http.Transport).TLSClientConfig.RootCAs,
	}
	listener := must(quic.ListenAddr("127.0.0.1:0", config, nil))
	defer listener.Close()
	go func() {
		stream := must(must(listener.Accept(t.Context())).AcceptStream(t.Context()))
		io.Copy(stream, stream)
		stream.Close()
	}()
	connection := must(quic.DialAddr(t.Context(), listener.Addr().String(), config, nil))
	stream, text := must(connection.OpenStream()), strings.Repeat("echo", 50_000)
	go func() {
		io.WriteString(stream, text)
		stream.Close()
	}()
	want(t, string(must(io.ReadAll(stream))), text)
}

func TestWebSocket(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		socket := must(websocket.Accept(w, r, nil))
		kind, message, _ := socket.Read(context.Background())
		time.Sleep(time.Minute)
		socket.Write(context.Background(), kind, message)
	}))
	defer server.Close()
	socket, _, err := websocket.Dial(t.Context(), server.URL, nil)
	check(err)
	defer socket.CloseNow()
	check(socket.Write(t.Context(), websocket.MessageText, []byte("echo")))
	_, message, err := socket.Read(t.Context())
	check(err)
	want(t, string(message), "echo")
}
