export { type LaneEvent, lanesOf } from "./lanes.ts";
export { LogContrast, shownLine } from "./log-lines.ts";
export { clusterRunOf, judgeCluster, mistakeCause } from "./verdict.ts";
export { waitsIn } from "./waits.ts";
