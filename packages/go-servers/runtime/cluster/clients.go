//go:build go1.23

// The clients. They are on a machine of their own, and reach each server whatever is cut.

package raftStressCluster

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"
)

// A key gets so many writes, and after the next step only as many overwrites. Each value is written
// once. So the history of a key is short, and a lost write is seldom hidden by a later one.
const writesPerKey = 4

// pace says how often some clients call.
type pace struct {
	// gap is the mean time between two operations of a client; 0 for no operations.
	gap time.Duration
	// changed is closed when gap changes.
	changed chan struct{}
}

func newPace() pace { return pace{changed: make(chan struct{})} }

type load struct {
	pace pace
	// calls counts the operations, keys the keys, and writes those of the latest key.
	calls, keys, writes int
	// underWay counts the writes that have not returned.
	underWay int
	// written has the keys with an acknowledged write, and latest the key of the last one.
	written []string
	latest  string
	// deleted counts the keys at the start of written for which a delete was sent.
	deleted int
	// overwrites counts the steps of that name by key.
	overwrites map[string]int
	// largestSize limits the mixed sizes, and longValues has the values with padding by name.
	largestSize int
	longValues  map[string]longValue
	slow        slowWrites
}

func newLoad() load {
	return load{
		pace:       newPace(),
		overwrites: map[string]int{},
		longValues: map[string]longValue{},
		slow:       slowWrites{names: map[string]bool{}},
	}
}

func (c *cluster) setPace(p *pace, gap time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	close(p.changed)
	p.gap, p.changed = gap, make(chan struct{})
}

func (c *cluster) stopClients() {
	c.setPace(&c.load.pace, 0)
	for _, w := range c.active {
		c.setPace(&w.pace, 0)
	}
}

func (c *cluster) nextKey() { c.locked(func() { c.load.writes = writesPerKey }) }

var errNoAnswer = errors.New("no answer in time")

// call calls a method of the user's. It returns in time even if that ignores its context.
func call[T any](c *cluster, limit time.Duration, f func(context.Context) (T, error)) (T, error) {
	type result struct {
		value T
		err   error
	}
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	done := make(chan result, 1)
	go func() {
		defer c.blameFile()
		value, err := f(ctx)
		done <- result{value, err}
	}()
	var r result
	select {
	case r = <-done:
	case <-ctx.Done():
		r.err = errNoAnswer
	}
	if deadline, _ := ctx.Deadline(); r.err != nil && !time.Now().Before(deadline) {
		r.err = errNoAnswer
	}
	return r.value, r.err
}

// do is call for a method without a value.
func (c *cluster) do(limit time.Duration, method func(context.Context) error) error {
	_, err := call(c, limit, func(ctx context.Context) (any, error) { return nil, method(ctx) })
	return err
}

// patience is the time for a call that should succeed.
func (c *cluster) patience() time.Duration { return time.Second + 4*c.election }

func (c *cluster) runClient(s *server, p *pace, operate func() error) {
	for {
		now := with(c, func() pace { return *p })
		var due <-chan time.Time
		if now.gap > 0 {
			due = time.After(rand.N(2 * now.gap))
		}
		select {
		case <-now.changed:
			continue
		case <-due:
		}
		// A server that is paused gets its requests, and finds them when it goes on.
		if !with(c, func() bool { return s.process != nil }) || operate() != nil {
			time.Sleep(rand.N(c.election))
		}
	}
}

func (c *cluster) operate(s *server) (err error) {
	// Some clients give up soon, and leave several writes behind. Others wait through an election.
	limit := c.election / 4 << (2 * rand.N(3))
	if rand.N(3) == 0 {
		_, err = c.read(s, c.keyToRead(), limit)
	} else {
		err = c.writeMixed(s, limit)
	}
	return err
}

// keyToRead mostly returns the key of the latest write, whose absence shows a stale read.
func (c *cluster) keyToRead() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	if rand.N(4) == 0 {
		return c.load.written[rand.N(len(c.load.written))]
	}
	return c.load.latest
}

// write sends a short value, which a healthy cluster has no reason to refuse.
func (c *cluster) write(s *server, limit time.Duration) (key string, err error) {
	key = c.keyToWrite(false)
	return key, c.writeTo(s, key, limit, nameOnly)
}

func (c *cluster) writeMixed(s *server, limit time.Duration) error {
	return c.writeTo(s, c.keyToWrite(false), limit, c.mixedSize())
}

// writeNew uses a key that no later write hides, so that the state grows with each call.
func (c *cluster) writeNew(s *server, size int) error {
	key := c.keyToWrite(true)
	c.nextKey()
	return c.writeTo(s, key, c.patience(), size)
}

// overwrite writes again to the key of the latest acknowledged write, whatever has happened since.
func (c *cluster) overwrite(s *server) {
	c.overwriteKey(s, with(c, func() string { return c.load.latest }))
}

func (c *cluster) overwriteKey(s *server, key string) {
	count := with(c, func() int { c.load.overwrites[key]++; return c.load.overwrites[key] })
	if count <= writesPerKey {
		c.writeTo(s, key, c.patience(), c.mixedSize())
	}
}

func (c *cluster) keyToWrite(isNew bool) string {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.load.writes++; c.load.writes > writesPerKey || isNew {
		c.load.keys, c.load.writes = c.load.keys+1, 1
	}
	return fmt.Sprint("k", c.load.keys)
}

// writeTo is sendWrite for a key that the clients and all final checks read.
func (c *cluster) writeTo(s *server, key string, limit time.Duration, size int) error {
	err := c.sendWrite(s, key, limit, size)
	if err != nil {
		return err
	}
	c.locked(func() {
		if c.load.latest = key; !slices.Contains(c.load.written, key) {
			c.load.written = append(c.load.written, key)
		}
	})
	return nil
}

func (c *cluster) sendWrite(s *server, key string, limit time.Duration, size int) error {
	c.mu.Lock()
	c.load.calls++
	c.load.underWay++
	id := c.load.calls
	name := valueOf(id, nameOnly)
	what := "write " + key + " " + name
	if size != nameOnly {
		c.load.longValues[name] = longValue{id, size}
		what += fmt.Sprintf(" (%d bytes)", size)
	}
	c.mu.Unlock()
	value := valueOf(id, size)
	c.tell("write", id, s.id, key, name, len(value))
	stopWatch := c.watchIfSlow(s, key, name)
	err := c.do(limit, func(ctx context.Context) error { return c.Write(ctx, s.id, key, value) })
	stopWatch()
	c.returned(id, s, what, "", err, err != nil && c.isRefusal(err))
	c.locked(func() { c.load.underWay-- })
	return err
}

// deleteOldest deletes keys that every server has probably had for a while. It spares the latest
// one, which the clients read to detect stale reads.
func (c *cluster) deleteOldest(s *server, st step) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for count := st.number(1); count > 0 && c.load.deleted < len(c.load.written)-1; count-- {
		go c.delete(s, c.load.written[c.load.deleted])
		c.load.deleted++
	}
}

// delete is a write of the empty value for the host, because Read returns that for a missing key.
func (c *cluster) delete(s *server, key string) error {
	id := with(c, func() int { c.load.calls++; c.load.underWay++; return c.load.calls })
	c.tell("write", id, s.id, key, "", 0)
	err := c.do(c.patience(), func(ctx context.Context) error { return c.Delete(ctx, s.id, key) })
	c.returned(id, s, "delete "+key, "", err, err != nil && c.isRefusal(err))
	c.locked(func() { c.load.underWay-- })
	if err == nil {
		c.count("delete")
	}
	return err
}

func (c *cluster) isRefusal(err error) bool {
	defer c.blameFile()
	return err != errNoAnswer && c.Refused != nil && c.Refused(err)
}

func (c *cluster) read(s *server, key string, limit time.Duration) (string, error) {
	id := with(c, func() int { c.load.calls++; return c.load.calls })
	c.tell("read", id, s.id, key)
	value, err := call(c, limit, func(ctx context.Context) (string, error) {
		return c.Read(ctx, s.id, key)
	})
	value = c.nameOf(value)
	c.returned(id, s, "read "+key, value, err, false)
	return value, err
}

func (c *cluster) returned(id int, s *server, what, value string, err error, isRefused bool) {
	outcome, text := "done", value
	switch {
	case err == nil:
		c.locked(func() { s.isJoining = false })
	case isRefused:
		outcome, text = "refused", withoutPadding(err.Error())
	default:
		outcome, text = "unknown", withoutPadding(err.Error())
	}
	c.tell("return", id, outcome, text)
	c.say("S%d < %s: %s %s", s.id, what, outcome, text)
}
