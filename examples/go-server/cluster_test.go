package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os/exec"
	"strings"
	"time"
)

// RaftStressCluster tells raft-stress how to start and use the servers. Only the first three
// methods are required.
type RaftStressCluster struct{}

func (RaftStressCluster) Command(server int, dir string, isRestart bool) *exec.Cmd {
	return exec.Command("go", "run", ".", fmt.Sprint(server), dir)
}

func (RaftStressCluster) Write(ctx context.Context, server int, key, value string) error {
	_, err := send(ctx, server, "PUT", "/keys/"+key, value)
	return err
}

func (RaftStressCluster) Read(ctx context.Context, server int, key string) (string, error) {
	return send(ctx, server, "GET", "/keys/"+key, "")
}

func (RaftStressCluster) ElectionTimeout() time.Duration { return electionTimeout }

func (RaftStressCluster) Refused(err error) bool { return err.Error() == ErrNotLeader.Error() }

func (RaftStressCluster) State(ctx context.Context, server int) (uint64, string, error) {
	var index uint64
	var hash string
	text, err := send(ctx, server, "GET", "/state", "")
	if err == nil {
		_, err = fmt.Sscan(text, &index, &hash)
	}
	return index, hash, err
}

// Reusing the connections of a burst makes runs cheaper.
var client = http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 64}}

func send(ctx context.Context, server int, method, path, body string) (string, error) {
	url := "http://" + httpAddress(server) + path
	request, err := http.NewRequestWithContext(ctx, method, url, strings.NewReader(body))
	if err != nil {
		return "", err
	}
	response, err := client.Do(request)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if response.StatusCode != http.StatusOK {
		return "", errors.New(strings.TrimSpace(string(text)))
	}
	return string(text), err
}
