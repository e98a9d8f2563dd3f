//go:build go1.23

// The contract of the user's type RaftStressCluster; see docs/reference/go-server-reference.md. It
// uses Go's own types, so that the user imports nothing. Methods may be added, but never changed.

package raftStressCluster

import (
	"context"
	"fmt"
	"maps"
	"os/exec"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

// system has a field for each method. Those that the user has left out are nil.
type system struct {
	Command func(server int, dir string, isRestart bool) *exec.Cmd
	Write   func(ctx context.Context, server int, key, value string) error
	Read    func(ctx context.Context, server int, key string) (string, error)

	Setup           func(t testing.TB)
	AfterFirstStart func(ctx context.Context, server int) error
	Delete          func(ctx context.Context, server int, key string) error
	Refused         func(err error) bool
	Leads           func(ctx context.Context, server int) (bool, error)
	State           func(ctx context.Context, server int) (position uint64, hash string, err error)
	Transfer        func(ctx context.Context, leader, to int) error
	AddMember       func(ctx context.Context, via, server int) error
	RemoveMember    func(ctx context.Context, via, server int) error
	AddLearner      func(ctx context.Context, via, server int) error
	PromoteLearner  func(ctx context.Context, via, server int) error
	OldCommand      func(server int, dir string, isRestart bool) *exec.Cmd
	LargeValueSize  func() int
	Actions         func() map[string]func(ctx context.Context, server int) error
	Workloads       func() map[string]any
	Servers         func() int
	ElectionTimeout func() time.Duration
	RecoveryTime    func() time.Duration
	StaleReads      func() bool
	ForceSnapshots  func() bool
	LongLogWrites   func() int
}

// settings are what the methods without a server have returned.
type settings struct {
	size, largeValueSize int
	longLogWrites        int
	election, recovery   time.Duration
	hasStaleReads        bool
	actions              map[string]func(context.Context, int) error
	workloads            map[string]*workload
}

func bind(user any) (s system, methods []string, err error) {
	methods, err = bindMethods(user, &s, "Command", "Write", "Read")
	if err == nil && s.Transfer != nil && s.Leads == nil {
		err = fmt.Errorf("Transfer needs the method Leads, which shows its result")
	}
	if err == nil && s.PromoteLearner != nil && s.AddLearner == nil {
		err = fmt.Errorf("PromoteLearner needs the method AddLearner")
	}
	return s, methods, err
}

// bindMethods stores the methods of a user's value in the fields of a struct. Interfaces would not
// do: a method with a wrong name or signature would be left out in silence, and its checks with it.
func bindMethods(user, fields any, required ...string) (methods []string, err error) {
	from, to := reflect.ValueOf(user), reflect.ValueOf(fields).Elem()
	for i := range from.NumMethod() {
		name, method := from.Type().Method(i).Name, from.Method(i)
		field := to.FieldByName(name)
		if !field.IsValid() {
			return nil, fmt.Errorf("it has a method %s, but its exported methods must be among %s. "+
				"Make helper methods unexported, and give embedded fields a name",
				name, knownMethods(to.Type()))
		}
		if method.Type() != field.Type() {
			return nil, fmt.Errorf("%s must be a %v, not a %v", name, field.Type(), method.Type())
		}
		field.Set(method)
		methods = append(methods, name)
	}
	for _, name := range required {
		if field := to.FieldByName(name); field.IsNil() {
			return nil, fmt.Errorf("it needs a method %s, a %v", name, field.Type())
		}
	}
	return methods, nil
}

func knownMethods(fields reflect.Type) string {
	var names []string
	for _, field := range reflect.VisibleFields(fields) {
		names = append(names, field.Name)
	}
	return strings.Join(names, ", ")
}

func valueOr[T any](method func() T, otherwise T) T {
	if method == nil {
		return otherwise
	}
	return method()
}

const minLargeValue, maxLargeValue = 100, 1 << 20

// The default passes a threshold of 10,000 twice. Many servers compact only what precedes their
// previous snapshot, so no follower needs a snapshot before that. The longest log still fits into
// the heap of the host.
const minLongLog, defaultLongLog, maxLongLog = 100, 22_000, 300_000

func (s system) settings() (settings, error) {
	election := valueOr(s.ElectionTimeout, time.Second)
	set := settings{
		size:           valueOr(s.Servers, 3),
		election:       election,
		largeValueSize: valueOr(s.LargeValueSize, minLargeValue),
		longLogWrites:  valueOr(s.LongLogWrites, defaultLongLog),
		// Transports wait for seconds before they give up a connection, whatever Raft's timeouts are.
		recovery:      valueOr(s.RecoveryTime, 30*time.Second+20*election),
		hasStaleReads: valueOr(s.StaleReads, false),
		actions:       valueOr(s.Actions, nil),
	}
	switch {
	case set.size < 1 || set.size > mostMembers:
		return set, fmt.Errorf("Servers must return 1 to %d, not %d", mostMembers, set.size)
	case election < 10*time.Millisecond || election > 10*time.Second:
		return set, fmt.Errorf("ElectionTimeout must return 10ms to 10s, not %v", election)
	case set.largeValueSize < minLargeValue || set.largeValueSize > maxLargeValue:
		return set, fmt.Errorf("LargeValueSize must return %d to %d, not %d",
			minLargeValue, maxLargeValue, set.largeValueSize)
	case set.longLogWrites < minLongLog || set.longLogWrites > maxLongLog:
		return set, fmt.Errorf("LongLogWrites must return %d to %d, not %d",
			minLongLog, maxLongLog, set.longLogWrites)
	case set.recovery < time.Second+10*election:
		return set, fmt.Errorf("RecoveryTime must return at least %v, which is a second for TCP and "+
			"10 election timeouts, not %v", time.Second+10*election, set.recovery)
	}
	for _, name := range set.actionNames() {
		if !isWord(name) || set.actions[name] == nil {
			return set, fmt.Errorf("the action %q needs a function, and a name of letters and digits", name)
		}
	}
	var err error
	set.workloads, err = bindWorkloads(valueOr(s.Workloads, nil))
	return set, err
}

var isWord = regexp.MustCompile(`^\w+$`).MatchString

func (set settings) workloadNames() []string {
	return append([]string{}, slices.Sorted(maps.Keys(set.workloads))...)
}

func (set settings) actionNames() []string {
	return append([]string{}, slices.Sorted(maps.Keys(set.actions))...)
}
