//go:build go1.23

// The output of the servers.

package raftStressCluster

import (
	"bytes"
	"fmt"
	"regexp"
	"strings"
	"time"
)

// The host gets so many lines of each step or demand. That bounds its memory in a livelock.
const linesPerPhase = 5000

func (c *cluster) nextPhase() { c.locked(func() { c.linesLeft = linesPerPhase }) }

// output puts the time and the server before each line of a process.
type output struct {
	c      *cluster
	server int
	// mayPanic and isStopping need mu.
	mayPanic, isStopping func() bool
	rest                 []byte
	// The report of a data race stays as it is, because the host reads it in the log.
	isInRace bool
}

func (o *output) Write(p []byte) (int, error) {
	o.rest = append(o.rest, p...)
	for {
		line, rest, isWhole := bytes.Cut(o.rest, []byte("\n"))
		if !isWhole {
			break
		}
		o.print(string(line))
		o.rest = rest
	}
	if len(o.rest) > 1<<16 {
		o.flush()
	}
	return len(p), nil
}

func (o *output) flush() {
	if len(o.rest) > 0 {
		o.print(string(o.rest))
	}
	o.rest = nil
}

var handlerPanic = regexp.MustCompile(`\bhttp2?: panic serving \S+: (.*)`)

// handlerPanicIn spares most lines the regular expression, which is slow for gigabytes of output.
func handlerPanicIn(line string) []string {
	if !strings.Contains(line, ": panic serving ") {
		return nil
	}
	return handlerPanic.FindStringSubmatch(line)
}

// excuses reports whether a handler may panic with this message. A server that is shutting down may
// call panic to drop a connection.
func (o *output) excuses(message string) bool {
	isDeliberate := !strings.HasPrefix(message, "runtime error")
	return with(o.c, func() bool { return o.mayPanic() || isDeliberate && o.isStopping() })
}

func (o *output) print(line string) {
	o.isInRace = o.isInRace || line == "WARNING: DATA RACE"
	if o.isInRace {
		fmt.Println(line)
		o.isInRace = line != "=================="
		return
	}
	line = withoutPadding(line)
	o.c.say("S%d | %s", o.server, line)
	// HTTP/2 keeps a server alive after a panic in a handler. The stack follows this line.
	if found := handlerPanicIn(line); found != nil && !o.excuses(found[1]) {
		o.c.nextPhase()
		time.AfterFunc(time.Millisecond, func() { o.c.fail("recovered", o.server, found[1]) })
	}
	select {
	case o.c.printed <- struct{}{}:
	default:
	}
	if with(o.c, func() bool { o.c.linesLeft--; return o.c.linesLeft >= 0 }) {
		o.c.tell("log", o.server, line[:min(len(line), 500)])
	}
}
