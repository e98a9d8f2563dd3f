package etcd

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// watches checks that a watch delivers each change once, in order and without gaps, while keys are
// written, deleted and compacted.
type watches struct {
	clients *[3]*clientv3.Client

	mu sync.Mutex
	// changes has what is known to have happened, from acknowledgements and from all watches.
	changes           map[int64]string
	latest, compacted int64
	watchers          []*watcher
}

type watcher struct {
	server int
	// It has covered the revisions from first up to, but not including, next.
	first, next int64
	seen        map[int64]bool
	hasEnded    bool
}

const watchPrefix = "watch/"

// Invoke returns an error if it cannot complete, which is normal during a fault.
func (w *watches) Invoke(ctx context.Context, t testing.TB, server int) error {
	key := fmt.Sprint(watchPrefix, rand.N(3))
	switch choice := rand.N(10); {
	case choice < 4:
		_, err := w.put(ctx, t, server, key)
		return err
	case choice < 7:
		response, err := w.clients[server].Delete(ctx, key)
		if err == nil && response.Deleted > 0 {
			w.record(t, response.Header.Revision, "DELETE "+key)
		}
		return err
	case choice < 9:
		return w.watch(ctx, t, server)
	default:
		return w.compact(ctx, server)
	}
}

func (w *watches) put(ctx context.Context, t testing.TB, server int, key string) (int64, error) {
	response, err := w.clients[server].Put(ctx, key, "")
	if err != nil {
		return 0, err
	}
	w.record(t, response.Header.Revision, "PUT "+key)
	return response.Header.Revision, nil
}

func (w *watches) record(t testing.TB, revision int64, change string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if known, ok := w.changes[revision]; ok && known != change {
		t.Errorf("revision %d is both %s and %s", revision, known, change)
	}
	w.changes[revision], w.latest = change, max(w.latest, revision)
}

func (w *watches) compact(ctx context.Context, server int) error {
	w.mu.Lock()
	revision, isNew := w.latest, w.latest > w.compacted
	w.compacted = revision
	w.mu.Unlock()
	if !isNew {
		return errors.New("there is nothing to compact")
	}
	_, err := w.clients[server].Compact(ctx, revision)
	return err
}

// watch starts a watcher that outlives the call, so that it meets later faults.
func (w *watches) watch(ctx context.Context, t testing.TB, server int) error {
	w.mu.Lock()
	// The oldest revision that is left, the next one, or one that is still in the future.
	first := []int64{max(w.compacted, 1), w.latest + 1, w.latest + 1 + rand.N[int64](200)}[rand.N(3)]
	it := &watcher{server: server, first: first, next: first, seen: map[int64]bool{}}
	w.watchers = append(w.watchers, it)
	w.mu.Unlock()
	t.Logf("watch from revision %d", first)

	created := make(chan struct{})
	go func() {
		life, cancel := context.WithTimeout(t.Context(), rand.N(10*time.Second))
		defer cancel()
		hasAnswered := sync.OnceFunc(func() { close(created) })
		for response := range w.clients[server].Watch(life, watchPrefix, clientv3.WithPrefix(),
			clientv3.WithRev(first), clientv3.WithCreatedNotify()) {
			hasAnswered()
			for _, event := range response.Events {
				w.receive(t, it, event)
			}
		}
		// A watch also ends if its next revision has been compacted.
		w.mu.Lock()
		defer w.mu.Unlock()
		it.hasEnded = true
	}()
	select {
	case <-created:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (w *watches) receive(t testing.TB, it *watcher, event *clientv3.Event) {
	revision := event.Kv.ModRevision
	w.record(t, revision, fmt.Sprint(event.Type, " ", string(event.Kv.Key)))
	w.mu.Lock()
	defer w.mu.Unlock()
	if revision < it.next {
		t.Errorf("a watch on S%d from revision %d delivered %d when it was already at %d",
			it.server, it.first, revision, it.next)
	}
	it.seen[revision], it.next = true, revision+1
}

// Check makes a last change. Each open watch must deliver it, and none may have skipped a change.
func (w *watches) Check(ctx context.Context, t testing.TB, servers []int) error {
	last, err := w.put(ctx, t, servers[0], watchPrefix+"last")
	if err != nil {
		return err
	}
	time.Sleep(200 * time.Millisecond)
	w.mu.Lock()
	defer w.mu.Unlock()
	revisions := slices.Sorted(maps.Keys(w.changes))
	for _, it := range w.watchers {
		for _, revision := range revisions {
			if it.first <= revision && revision < it.next && !it.seen[revision] {
				t.Fatalf("a watch on S%d from revision %d skipped %s at revision %d",
					it.server, it.first, w.changes[revision], revision)
			}
		}
		if !it.hasEnded && it.next <= last {
			// An error makes raft-stress call Check again.
			err = fmt.Errorf("a watch on S%d is still at revision %d of %d", it.server, it.next, last)
		}
	}
	return err
}
