//go:build go1.21

// Reports the assertions of the Antithesis SDK; src/assertions/reports.ts reads them. This file is
// added to the SDK's package assert, whether build tags select its real or its empty functions.
//
// It uses no locks, which would add scheduling points and hide data races of the program.

package assert

import (
	"encoding/json"
	"fmt"
	"runtime"
	"strconv"
	"syscall"
	"unsafe"
)

type raftStressOutcome struct {
	kind, message string
	holds         bool
	// For a failure, the calls up to the user's line. Two assertions may have one message.
	callers [3]uintptr
}

var (
	raftStressSeen = map[raftStressOutcome]bool{}
	// Paths are not put on the heap, because their lengths would then affect the run.
	raftStressText [1 << 15]byte
)

//go:linkname raftStressPin runtime.procPin
func raftStressPin() int

//go:linkname raftStressUnpin runtime.procUnpin
func raftStressUnpin()

// Between raftStressEnter and raftStressLeave no other goroutine runs, even at an allocation.
func raftStressEnter() {
	raftStressPin()
	raftStressHide()
}

func raftStressLeave() {
	raftStressShow()
	raftStressUnpin()
}

// raftStressIsNew is true once for each outcome of an assertion in this process.
func raftStressIsNew(kind, message string, holds bool) bool {
	outcome := raftStressOutcome{kind: kind, message: message, holds: holds}
	if !holds && kind != "Sometimes" {
		runtime.Callers(2, outcome.callers[:])
	}
	raftStressEnter()
	defer raftStressLeave()
	if raftStressSeen[outcome] {
		return false
	}
	raftStressSeen[outcome] = true
	return true
}

// raftStressAssert must be called directly by a function of the SDK.
func raftStressAssert(kind string, holds bool, message string, details map[string]any) {
	if raftStressIsNew(kind, message, holds) {
		raftStressSend(kind, holds, message, raftStressCallers(), details)
	}
}

func raftStressCompare[T any](
	kind string, holds bool, message string, details map[string]any, left, right T,
) {
	if raftStressIsNew(kind, message, holds) {
		operands := map[string]any{"left": left, "right": right}
		raftStressSend(kind, holds, message, raftStressCallers(), details, operands)
	}
}

// raftStressCombine asserts some of the conditions for Always, and all of them for Sometimes. The
// type is NamedBool, which older versions of the SDK lack.
func raftStressCombine[Named ~struct {
	First  string `json:"first"`
	Second bool   `json:"second"`
}](kind string, conditions []Named, message string, details map[string]any) {
	operands, some, all := map[string]any{}, false, true
	for _, each := range conditions {
		named := struct {
			First  string
			Second bool
		}(each)
		operands[named.First], some, all = named.Second, some || named.Second, all && named.Second
	}
	holds := kind == "Always" && some || kind == "Sometimes" && all
	if raftStressIsNew(kind, message, holds) {
		raftStressSend(kind, holds, message, raftStressCallers(), details, operands)
	}
}

// raftStressRaw handles the calls of other frameworks, and of the SDK's instrumentor, which also
// declares the assertions that have not been hit.
func raftStressRaw(
	holds bool, message string, details map[string]any, file string, line int,
	isHit, mustHit bool, assertType string,
) {
	kind := "AlwaysOrUnreachable"
	switch {
	case assertType == "sometimes":
		kind = "Sometimes"
	case assertType == "reachability" && mustHit:
		kind, holds = "Reachable", true
	case assertType == "reachability":
		kind, holds = "Unreachable", false
	case mustHit:
		kind = "Always"
	}
	if !isHit {
		kind = "declared " + kind
	}
	if raftStressIsNew(kind, message, holds) {
		raftStressSend(kind, holds, message, []runtime.Frame{{File: file, Line: line}}, details)
	}
}

// raftStressCallers returns the call of the SDK's function, and the calls that have led there.
func raftStressCallers() (callers []runtime.Frame) {
	stack := make([]uintptr, 3)
	frames := runtime.CallersFrames(stack[:runtime.Callers(4, stack)])
	for hasMore := true; hasMore; {
		var frame runtime.Frame
		frame, hasMore = frames.Next()
		callers = append(callers, frame)
	}
	return callers
}

func raftStressSend(
	kind string, holds bool, message string, callers []runtime.Frame, details ...map[string]any,
) {
	shown := map[string]string{}
	if !holds && (kind == "Always" || kind == "AlwaysOrUnreachable" || kind == "Unreachable") {
		for _, some := range details {
			for name, value := range some {
				shown[name] = raftStressFormat(value)
			}
		}
	}
	process := syscall.RaftStressProcess()
	head, _ := json.Marshal([]any{"assertion", kind, holds, message, process, shown})
	raftStressEnter()
	defer raftStressLeave()
	text := append(raftStressText[:0], head...)
	for _, frame := range callers {
		text = strconv.AppendInt(append(text, '\n'), int64(frame.Line), 10)
		text = append(append(append(append(text, '\t'), frame.Function...), '\t'), frame.File...)
	}
	runtime.RaftStressReport(unsafe.String(&text[0], len(text)))
}

// raftStressFormat returns JSON as the SDK would, unless that says nothing about the value.
func raftStressFormat(value any) string {
	const maxLength = 1000
	text, err := json.Marshal(value)
	if _, isError := value.(error); isError || err != nil || string(text) == "{}" {
		text = fmt.Appendf(nil, "%+v", value)
	}
	if len(text) > maxLength {
		return string(text[:maxLength]) + "..."
	}
	return string(text)
}
