package flaky

import (
	"slices"
	"sync"
)

// Registry knows the current session of each member.
type Registry struct {
	mu       sync.Mutex
	sessions map[string]int
	last     int
}

func NewRegistry() *Registry {
	return &Registry{sessions: map[string]int{}}
}

// Join replaces the member's session with a new one.
func (r *Registry) Join(member string) int {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.last++
	r.sessions[member] = r.last
	return r.last
}

func (r *Registry) Leave(member string, session int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.sessions[member] == session {
		delete(r.sessions, member)
	}
}

// Coordinator returns the first member by name, or "" if there is none.
func (r *Registry) Coordinator() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	var members []string
	for member := range r.sessions {
		members = append(members, member)
	}
	if len(members) == 0 {
		return ""
	}
	return slices.Min(members)
}
