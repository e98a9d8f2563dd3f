// Parses the output of a Go test to find how it ended, and why. `--exec` uses this too.

export { type Checker, type FinishedRun, judge } from "./checker.ts";
export { checkRace, endCheckers, stopCheckers } from "./checkers.ts";
export { crashIn, goroutinesOf, processStacks } from "./processes.ts";
export { injectedStall } from "./stalls.ts";
