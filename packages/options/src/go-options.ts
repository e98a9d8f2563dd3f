// The options for Go tests, which are a part of the table in table.ts.

import { parseKinds, parseTimeOfDay, scheduleKinds } from "@raft-stress/engine/run/variation";
import { stateNames } from "@raft-stress/go/names";
import { isNameList, paperNames } from "@raft-stress/go-labs/names";
import { parseSlowLines } from "@raft-stress/results/variation";
import { parseDuration } from "@raft-stress/system/durations";
import { choice, option, text, toggle, wholeNumber } from "./spec.ts";

export const goOptions = {
  go: text(
    "DIR",
    "Test the Go package in or below DIR. DIR can also be package patterns, such as ./..., " +
      "and go test flags such as -short, -run and -args work too. In Go code, --go can be " +
      "left out.",
    { bare: "." },
  ),
  tags: text("LIST", "Build tags, separated by commas."),
  testArgs: text("ARGS", "Arguments for the test binary. For example: '-test.short -nodes=5'."),
  goNames: option<string>({
    argument: "LIST",
    expected: "pairs that map a name in the paper to one in your code, such as Term=Epoch",
    isList: true,
    parse: (text) => (isNameList(text) ? text : undefined),
    hint: () =>
      `a lab has exported names for ${paperNames.join(", ")}; ` +
      `a Raft's state has fields for ${stateNames.join(", ")}`,
    description:
      "Your names for the RPCs and fields of Figure 2. Give those that are not recognised, " +
      "such as AppendEntries=Sync in a lab, or CurrentTerm=epoch for the state.",
  }),
  engine: choice(
    ["auto", "native", "wasm"],
    "How Go tests are simulated. auto runs them as native programs on Linux, and as " +
      "WebAssembly elsewhere. The same seed gives a different run on each engine.",
  ),
  plan: {
    ...text(
      "STEPS",
      "Use this fault plan instead of generated ones. Applies to part X and to real servers.",
    ),
    // White space becomes single spaces, because Go's drivers do not know all its other kinds.
    parse: (given: string) => given.trim().replaceAll(/\s+/g, " ") || undefined,
  },
  workloads: option<string>({
    argument: "LIST",
    defaultText: "all",
    expected: "names of workloads, such as watch,lease, or none",
    isList: true,
    parse: (text) => (/^\w+(?:,\w+)*$/.test(text) ? text : undefined),
    description:
      "The workloads that generated plans use, or `none`. A --plan uses those that it names.",
  }),
  assertions: choice(
    ["auto", "on", "off"],
    "Whether Antithesis SDK assertions can fail a run. With auto, they can only in the " +
      "tests of real servers.",
  ),
  checkState: toggle(
    "Check the invariants on the nodes' fields too. A violation fails the run of a Go lab " +
      "or a plain Go test. Replicas of a service that differ, in Go or TypeScript, give a " +
      "warning.",
  ),
  checkFields: option<string>({
    argument: "LIST",
    expected: "names of fields, such as data,lastSeq or Store.data",
    isList: true,
    parse: (text) => (/^[\p{L}\w$#.:-]+(?:,[\p{L}\w$#.:-]+)*$/u.test(text) ? text : undefined),
    description:
      "Fail a run if replicas differ in these fields. Only replicas of a service that have " +
      "applied the same entries are compared.",
  }),
  schedules: option<string>({
    argument: "LIST",
    defaultText: "a mix",
    expected: `a list of ${scheduleKinds.join(", ")}`,
    isList: true,
    parse: (text) => parseKinds(text)?.join(","),
    description:
      `The kinds of goroutine schedules to use: ${scheduleKinds.join(", ")}. plain varies the ` +
      "order of goroutines, but adds no delays.",
  }),
  slowLines: option<string>({
    argument: "LIST",
    isList: true,
    expected: "lines such as raft.go:534, raft.go:534=5ms or start:raft.go:533=20ms@1/4",
    hint: () => "a delay must be 0 or have the unit ms or s",
    parse: (text) => parseSlowLines(text) && text,
    description: "Delay goroutines only at these lines. For example: raft.go:534=5ms.",
  }),
  maxStall: option<string>({
    argument: "D",
    defaultText: "50ms",
    expected: "0, or a duration from 1ms to 1m, such as 500ms",
    parse(text) {
      if (/^0+(?:m?s)?$/.test(text)) return "0ms";
      const ms = Math.round(parseDuration(text) ?? 0);
      return ms >= 1 && ms <= 60_000 ? `${ms}ms` : undefined;
    },
    description:
      "The longest delay of goroutines and timers. Delays add up to at most D in any period " +
      "of 20 times D, and 0 only reorders goroutines. In a lab, the option also adds stalls " +
      "of up to D.",
  }),
  startTime: option<string>({
    argument: "TIME",
    expected: "a time of day such as 23:59 or 23:59:58.250",
    parse: (text) => (parseTimeOfDay(text) === undefined ? undefined : text),
    description: "The time of day in UTC at which each run starts. For example: 23:59:58.",
  }),
  shuffle: toggle(
    "Run the tests of a package in a random order. Plain tests then share a process in every " +
      "run. The same as -shuffle=on.",
  ),
  testOrder: option<string>({
    argument: "LIST",
    isList: true,
    expected: "names of tests, such as TestGrow,TestQuorum",
    parse: (text) => (/^[^,\s]+(?:,[^,\s]+)*$/.test(text) ? text : undefined),
    description:
      "Run these tests first, in the same process. The selected test runs last, unless " +
      "it is in the list.",
  }),
  repeat: wholeNumber(
    "Repeat plain tests within a process. That applies to the first run, or with --test-order " +
      "to all. -count=N means -n N --repeat N.",
    { default: 1 },
  ),
  vet: toggle("Let a package pass although go vet has findings. The same as -vet=off.", {
    default: true,
  }),
  codeHooks: toggle(
    "Make all runs with the hooks that record Go code. `logs` adds them by itself, which " +
      "can change a run. If the failure then vanishes, find a new one with this option.",
  ),
  fastMachine: toggle(
    "Simulate a processor that is ten times faster. Computing then takes less virtual time.",
  ),
  coverprofile: text(
    "FILE",
    "Write a coverage profile for `go tool cover`. It implies --coverage, and its counts " +
      "are numbers of runs.",
  ),
} as const;
