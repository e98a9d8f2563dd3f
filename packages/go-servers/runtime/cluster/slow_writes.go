//go:build go1.23

// Makes a write visible that takes effect twice, as when a server retries it after a lost reply.
// Clients can see that only if its value is read, overwritten and read again. So the key of a slow
// write is read until the value appears, and is then overwritten. The final checks read it again.

package raftStressCluster

import (
	"slices"
	"time"
)

// A leader that is cut off has many slow writes, of which few need to be watched.
const maxWatchedKeys = 2

type slowWrites struct {
	// after is the time from which a write is slow. It is 0 unless the step "overwriteSlow" holds.
	after time.Duration
	// names has the values whose writes were slow, and keys the keys that are being watched.
	names map[string]bool
	keys  []string
}

func (c *cluster) overwriteSlowerThan(limit time.Duration) {
	c.locked(func() { c.load.slow.after = limit })
}

// watchIfSlow is called when a write begins. Its result must be called when the write returns.
func (c *cluster) watchIfSlow(via *server, key, name string) (stop func() bool) {
	after := with(c, func() time.Duration { return c.load.slow.after })
	if after == 0 {
		return func() bool { return false }
	}
	return time.AfterFunc(after, func() { c.watchKey(via, key, name) }).Stop
}

func (c *cluster) watchKey(via *server, key, name string) {
	slow := &c.load.slow
	if !with(c, func() bool {
		slow.names[name] = true
		isFree := len(slow.keys) < maxWatchedKeys && !slices.Contains(slow.keys, key)
		if isFree {
			slow.keys = append(slow.keys, key)
		}
		return isFree
	}) {
		return
	}
	defer c.locked(func() {
		slow.keys = slices.DeleteFunc(slow.keys, func(other string) bool { return other == key })
	})
	for pause := c.election / 4; pause <= 2*c.election; pause *= 2 {
		if with(c, func() bool { return slow.after == 0 }) {
			return
		}
		if s := c.showingSlowValue(key, via, pause); s != nil {
			c.overwriteKey(s, key)
			return
		}
	}
}

// showingSlowValue reads a key through the servers other than the one that has the slow write.
// It returns the first that shows such a value, or nil when the time is over.
func (c *cluster) showingSlowValue(key string, via *server, limit time.Duration) *server {
	found := make(chan *server, mostServers)
	for _, s := range c.members() {
		if s == via || !c.canAnswer(s) {
			continue
		}
		go func() {
			name, err := c.read(s, key, c.patience())
			if err == nil && with(c, func() bool { return c.load.slow.names[name] }) {
				found <- s
			}
		}()
	}
	select {
	case s := <-found:
		return s
	case <-time.After(limit):
		return nil
	}
}
