// One-line faults of the built-in Raft and of examples/lab-style, and functions that measure how
// quickly the tests catch them. Used by `pnpm mutants` and the tests.
export { members as memberMutants } from "./built-in/members.mjs";
export { columnsOf } from "./columns.mjs";
export { detect, detectWithSeeds } from "./detect.mjs";
export { hunt, inThisThread, jobOf } from "./hunt.mjs";
export { goals, page } from "./page.mjs";
export { readRecord, writeRecord } from "./record.mjs";
export { atOnce, batched, builtIn, importRaft, labStyle, writeRaft } from "./styles.mjs";
export { faultsOfTheHarness, judge } from "./summary.mjs";
