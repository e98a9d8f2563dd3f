// Judges a simulated run. packages/go-output reads what it has printed.

export { type Checker, type FinishedRun, judge } from "./checker.ts";
export { checkRace, endCheckers, stopCheckers } from "./checkers.ts";
export { crashIn, goroutinesOf, processStacks } from "./processes.ts";
export { injectedStall } from "./stalls.ts";
