export { coverageError, openBuiltIn } from "./built-in-suite.ts";
export { catalogue } from "./catalogue.ts";
export { ChildPool } from "./workers/child-pool.ts";
export type { WorkerSetup } from "./workers/task.ts";
