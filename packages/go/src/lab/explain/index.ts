export { explainFailure } from "./explain-failure.ts";
export { explainAside } from "./in-thread.ts";
