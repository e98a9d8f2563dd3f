export { mistakeCause } from "./checkers.ts";
export { type LaneEvent, lanesOf } from "./lanes.ts";
export { LogContrast, shownLine } from "./log-lines.ts";
export { busyLoopIn, waitsIn } from "./waits.ts";
