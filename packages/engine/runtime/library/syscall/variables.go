// The user's environment variables; see src/run/variables.ts. They lie outside the heap, so
// that those which a program does not ask for have no effect on its run. These functions stand in
// the place of those of package syscall.
//
// WebAssembly compiles this file, too, so it has only what Go 1.20 has.

package syscall

import "unsafe"

// A process sees the user's variables if it has this one. Its value lists those that were unset,
// each followed by a comma.
const raftStressInherits = "INHERITS_FROM_RAFT_STRESS"

var raftStressUser struct {
	// Each variable is a byte that says whether it was read, NAME=VALUE, and a zero.
	text     [2 << 20]byte
	length   int
	isLoaded bool
}

// raftStressEachVariable calls visit with each of the user's variables that is not in a list.
//
//go:norace
func raftStressEachVariable(unset string, visit func(variable string, isRead *byte)) {
	u := &raftStressUser
	if !u.isLoaded {
		u.length, u.isLoaded = raftStressLoadVariables(u.text[:]), true
	}
	for start, end := 0, 1; end < u.length; end++ {
		if u.text[end] == 0 {
			variable := unsafe.String(&u.text[start+1], end-start-1)
			if !raftStressIsListed(unset, raftStressNameOf(variable)) {
				visit(variable, &u.text[start])
			}
			start = end + 1
		}
	}
}

func raftStressNameOf(variable string) string {
	for i := 0; i < len(variable); i++ {
		if variable[i] == '=' {
			return variable[:i]
		}
	}
	return variable
}

func raftStressIsListed(list, name string) bool {
	for start, end := 0, 0; end < len(list); end++ {
		if list[end] == ',' {
			if list[start:end] == name {
				return true
			}
			start = end + 1
		}
	}
	return false
}

// raftStressFind returns the position of a variable in an environment, or -1.
func raftStressFind(environment []string, name string) int {
	for i, each := range environment {
		if raftStressNameOf(each) == name {
			return i
		}
	}
	return -1
}

//go:norace
func raftStressMarkRead(name string, isRead *byte) {
	if *isRead != '1' {
		*isRead = '1'
		raftStressHasRead(name)
	}
}

func Getenv(key string) (value string, found bool) {
	if value, found = raftStressGetenv(key); found {
		return
	}
	if unset, inherits := raftStressGetenv(raftStressInherits); inherits {
		raftStressEachVariable(unset, func(variable string, isRead *byte) {
			if raftStressNameOf(variable) == key {
				raftStressMarkRead(key, isRead)
				value, found = variable[len(key)+1:], true
			}
		})
	}
	return
}

func Unsetenv(key string) error {
	if unset, inherits := raftStressGetenv(raftStressInherits); inherits {
		if !raftStressIsListed(unset, key) {
			Setenv(raftStressInherits, unset+key+",")
		}
	}
	return raftStressUnsetenv(key)
}

func Environ() []string {
	raftStressHasRead("*")
	return raftStressWithUser(raftStressEnviron())
}

// raftStressWithUser adds the user's variables to an environment that inherits them.
func raftStressWithUser(own []string) []string {
	at := raftStressFind(own, raftStressInherits)
	if at < 0 {
		return own
	}
	// The same allocation for all usual environments.
	all := append(make([]string, 0, len(own)+500), own...)
	raftStressEachVariable(own[at][len(raftStressInherits):][1:], func(variable string, _ *byte) {
		if raftStressFind(own, raftStressNameOf(variable)) < 0 {
			all = append(all, variable)
		}
	})
	return all
}

// RaftStressEnviron returns the environment for a child, which gets the user's variables itself.
func RaftStressEnviron() []string { return raftStressEnviron() }

// RaftStressWithoutUser reverses raftStressWithUser. Tests add to os.Environ for their servers, and
// copies of it would make the run depend on each variable.
func RaftStressWithoutUser(all []string) []string {
	isUsers := func(variable string) bool {
		offset := uintptr(unsafe.Pointer(unsafe.StringData(variable))) -
			uintptr(unsafe.Pointer(&raftStressUser.text))
		return offset < uintptr(len(raftStressUser.text))
	}
	var own []string
	for _, each := range all {
		if !isUsers(each) {
			own = append(own, each)
		}
	}
	at := raftStressFind(own, raftStressInherits)
	if at < 0 || len(own) == len(all) {
		return all
	}
	// The test may have left some out.
	raftStressEachVariable("", func(variable string, _ *byte) {
		if name := raftStressNameOf(variable); raftStressFind(all, name) < 0 {
			own[at] += name + ","
		}
	})
	return own
}
