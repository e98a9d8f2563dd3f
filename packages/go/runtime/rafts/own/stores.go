//go:build go1.21

// Reports what passes through the methods of the store that has a server's log. It never calls the
// store. hooks/state_stores.go inserts the calls, and src/raft/observer/stored-logs.ts makes a log
// of the reports.

package raft

import (
	"reflect"
	"runtime"
	"slices"
)

const unknownIndex = -1

var store struct {
	isAnnounced bool
	// The receiver of the first call.
	receiver any
	// The number of calls that are changing the store, and of those that have ever ended.
	changing, version int
	// The goroutines that are within an append.
	appending []runtime.RaftStressHandle
	// The last index that was reported since the latest change, or unknownIndex.
	reportedLast int64
}

// announceStore precedes the first report of a process about its state or its store.
func announceStore() {
	if store.isAnnounced {
		return
	}
	store.isAnnounced = true
	store.reportedLast = unknownIndex
	storeReport("open").send()
}

func storeReport(call string) report {
	announceStore()
	return newReport("store", raftStressServer).text("call", call)
}

func useStore(receiver any) {
	if store.receiver == nil {
		store.receiver = receiver
	} else if receiver != nil && receiver != store.receiver {
		storeReport("other").send()
	}
}

// beginStoreUpdate does nothing for a store that is used before the node exists.
func beginStoreUpdate() {
	if isObserved && len(nodes) > 0 {
		nodes[0].beginUpdate()
	}
}

// BeginAppend takes an entry or a slice, and returns it unless the call is part of another append.
func BeginAppend(receiver, entries any) (outermost any) {
	unnoticed(func() {
		running := runtime.RaftStressRunning()
		if slices.Contains(store.appending, running) {
			return
		}
		outermost = entries
		store.appending = append(store.appending, running)
		store.changing++
		useStore(receiver)
		beginStoreUpdate()
		// Reading may send a report of its own, and all reports share a buffer.
		passed := readEntries(entries)
		storeReport("begin").entries(passed).send()
	})
	return outermost
}

// EndAppend reads the entries again, because some stores give them their indices.
func EndAppend(entries any, err *error) {
	if entries == nil {
		return
	}
	unnoticed(func() {
		i := slices.Index(store.appending, runtime.RaftStressRunning())
		store.appending = slices.Delete(store.appending, i, i+1)
		endChange()
		if hasFailed(err) {
			storeReport("failed").send()
			return
		}
		parts().log.report(0)
		site := raftStressSite()
		passed := readEntries(entries)
		storeReport("appended").number("site", int64(site)).entries(passed).send()
	})
}

// BeginDelete returns false for a call within an append, whose entries show what it has replaced.
func BeginDelete() (isReported bool) {
	unnoticed(func() {
		isReported = !slices.Contains(store.appending, runtime.RaftStressRunning())
		if isReported {
			store.changing++
			beginStoreUpdate()
			storeReport("begin").entries(nil).send()
		}
	})
	return isReported
}

// EndDelete ignores the arguments, whose meaning differs from store to store.
func EndDelete(isReported bool) {
	if !isReported {
		return
	}
	unnoticed(func() {
		endChange()
		site := raftStressSite()
		storeReport("deleted").number("site", int64(site)).send()
	})
}

func endChange() {
	store.changing--
	store.version++
	store.reportedLast = unknownIndex
	beginStoreUpdate()
}

// StoreVersion begins a call that ends with SawLast.
//
//go:norace
func StoreVersion() int { return store.version }

// SawLast takes the address of the last index or entry. It ignores a call that overlaps a change.
func SawLast(receiver any, version int, result any, err *error) {
	unnoticed(func() {
		if hasFailed(err) || store.changing > 0 || version != store.version {
			return
		}
		last := unwrap(reflect.ValueOf(result))
		index := numberOf(last)
		if last.Kind() == reflect.Struct {
			index = readEntry(last).index
		}
		useStore(receiver)
		if index == store.reportedLast {
			return
		}
		store.reportedLast = index
		beginStoreUpdate()
		storeReport("last").number("index", index).send()
	})
}

func hasFailed(err *error) bool { return err != nil && *err != nil }

func readEntries(passed any) (entries []entry) {
	value := reflect.ValueOf(passed)
	if value.Kind() != reflect.Slice {
		return []entry{readEntry(value)}
	}
	for i := 0; i < value.Len(); i++ {
		entries = append(entries, readEntry(value.Index(i)))
	}
	return entries
}
