// A lab with the faults for part X, and with tests of its own that the example lacks.
import { dirname, join } from "node:path";
import { goSourcesIn, replaceIn, sharedFixture } from "../../../go/test/support/go-directories.ts";
import { labWithPlanFaults } from "./plan-faults.ts";

/** Their names are like those of part X. */
const ownTests = `package raft

import "testing"

func TestPartitions2X(t *testing.T) { t.Fatal("my own test fails") }
func TestMine2X(t *testing.T)       {}
`;

/** Restarts a leader while it applies a burst of commands. */
const bounceTest = `package raft

import (
	"testing"
	"time"
)

func TestBounce2C(t *testing.T) {
	c := makeCluster(t, 3, true, false)
	for round := 0; round < 8; round++ {
		leader := c.checkOneLeader()
		for n := 0; n < 20; n++ {
			c.server(leader).Start(round*100 + n)
		}
		for applied, polls := 0, 0; applied < round*20+2 && polls < 2000; polls++ {
			time.Sleep(20 * time.Microsecond)
			c.mu.Lock()
			applied = c.top[leader]
			c.mu.Unlock()
		}
		c.start(leader)
		c.connect(leader)
	}
	c.passed()
}

func TestBounceWithRace2C(t *testing.T) {
	total, done := 0, make(chan bool)
	go func() { total++; done <- true }()
	total++
	<-done
	TestBounce2C(t)
}
`;

/** Prints more than the megabyte of output that stays in memory. */
const longOutput = `package raft

import (
	"os"
	"strings"
)

func init() {
	if os.Getenv("LONG_OUTPUT") != "" {
		os.Stdout.WriteString("the first line\\n" + strings.Repeat("another line\\n", 100_000))
	}
}
`;

/** Returns the package of the lab. Tests must not write to it. */
export function labWithOwnTests(): string {
  const sources = goSourcesIn(dirname(labWithPlanFaults()))
    .set("raft/own_test.go", ownTests)
    .set("raft/bounce_test.go", bounceTest)
    .set("raft/output_test.go", longOutput);
  // Like the course's tester of 2025, this one then takes any instance for the current one.
  replaceIn(sources, "raft/service_test.go", "c.rafts[i] != rf ||", "c.rafts[i] == nil ||");
  return join(sharedFixture("own-tests", sources), "raft");
}
