// Tells the host what becomes of a plan; ../../src/plan-reports.ts reads the reports. The lines
// in the log are only for people. This file needs no other one of its package.

package raftStressPlan

import (
	"fmt"
	"strings"
	"time"
)

// failure is what a check of the plan has found.
type failure struct {
	// The cause groups failures. The reason has the servers and the numbers of this run.
	cause, reason string
	// A kind of the harness's symptoms, with its values; "" if none fits.
	symptom       string
	server, index int
	// One more fact for the reader, or "".
	note string
}

type reporter struct {
	// Calls runtime.RaftStressReport, which exists only with the overlay.
	send  func(list string)
	began time.Time
}

// step reports that a step begins. Positions count from 0, and the text has digits for L and F.
func (r reporter) step(position int, text string) {
	fmt.Printf("=== PLAN %.3f s: step %d, %s\n", time.Since(r.began).Seconds(), position+1, text)
	r.report("step", position, text)
}

// end reports that all faults end, after so many steps.
func (r reporter) end(steps int) {
	fmt.Printf("=== PLAN %.3f s: all faults end\n", time.Since(r.began).Seconds())
	r.report("step", steps, "")
}

// winner reports the server for which the latest step has waited.
func (r reporter) winner(server int) {
	fmt.Printf("=== PLAN S%d leads\n", server)
	r.report("winner", server)
}

func (r reporter) note(text string) {
	fmt.Println("plan note:", text)
	r.report("note", text)
}

func (r reporter) failed(f failure) {
	fmt.Println("\nplan failed:", f.reason)
	if f.note != "" {
		r.note(f.note)
	}
	r.report("failure", f.cause, f.reason, f.symptom, f.server, f.index)
}

// report sends numbers and texts as a list in JSON. Package json would lengthen each compilation.
func (r reporter) report(values ...interface{}) {
	list := `["plan"`
	for _, value := range values {
		if text, ok := value.(string); ok {
			value = quoted(text)
		}
		list += fmt.Sprint(",", value)
	}
	r.send(list + "]")
}

func quoted(text string) string {
	var escaped strings.Builder
	for _, r := range text {
		if r < ' ' || r == '"' || r == '\\' {
			fmt.Fprintf(&escaped, `\u%04x`, r)
		} else {
			escaped.WriteRune(r)
		}
	}
	return `"` + escaped.String() + `"`
}
