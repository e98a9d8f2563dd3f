// A replicated key/value store with its own Raft. Start three servers, and ask the leader:
//
//	go run . ID DIRECTORY
//	curl -X PUT -d blue 127.0.0.1:8000/keys/colour
//	curl 127.0.0.1:8000/keys/colour
package main

import (
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/rpc"
	"os"
	"strconv"
)

const clusterSize = 3

func raftAddress(id int) string { return fmt.Sprint("127.0.0.1:", 7000+id) }
func httpAddress(id int) string { return fmt.Sprint("127.0.0.1:", 8000+id) }

func main() {
	if len(os.Args) != 3 {
		log.Fatal("usage: go-server ID DIRECTORY")
	}
	id, err := strconv.Atoi(os.Args[1])
	if err != nil || id < 0 || id >= clusterSize {
		log.Fatalf("the ID is %q, but must be from 0 to %d", os.Args[1], clusterSize-1)
	}
	var peers []*Peer
	for other := range clusterSize {
		if other != id {
			peers = append(peers, &Peer{id: other, address: raftAddress(other)})
		}
	}
	store := &Store{values: map[string]string{}}
	raft := NewRaft(id, peers, &Storage{dir: os.Args[2]}, store)

	listener, err := net.Listen("tcp", raftAddress(id))
	must(err)
	must(rpc.Register(raft))
	go rpc.Accept(listener)

	http.HandleFunc("GET /keys/{key}", handleKey(raft))
	http.HandleFunc("PUT /keys/{key}", handleKey(raft))
	http.HandleFunc("GET /state", func(w http.ResponseWriter, _ *http.Request) {
		index, hash := store.Hash()
		fmt.Fprintln(w, index, hash)
	})
	log.Fatal(http.ListenAndServe(httpAddress(id), nil))
}

// handleKey also sends reads through the log, which is the simplest way to make them linearizable.
func handleKey(raft *Raft) http.HandlerFunc {
	return func(w http.ResponseWriter, request *http.Request) {
		body, err := io.ReadAll(request.Body)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		command := Command{Op: request.Method, Key: request.PathValue("key"), Value: string(body)}
		value, err := raft.Submit(request.Context(), command)
		if err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
			return
		}
		io.WriteString(w, value)
	}
}

// must stops the server at an error from which it cannot safely continue, such as a failed sync.
func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
