import { explainFailure } from "./explain-failure.ts";

export default (task: Parameters<typeof explainFailure>) => explainFailure(...task);
