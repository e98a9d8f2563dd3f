export { isMistake, mistake } from "./checkers.ts";
export type { CoveredEvent } from "./covered.ts";
export type { BinaryFacts } from "./libraries/instrumentation.ts";
export { LogContrast, shownLine } from "./log-lines.ts";
export { busyLoopIn, waitsIn } from "./waits.ts";
