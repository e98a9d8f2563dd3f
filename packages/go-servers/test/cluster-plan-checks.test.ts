import { expect, it } from "vitest";
import { checkClusterPlan } from "../src/subject/select-cluster.ts";

const system = {
  ...{ servers: 3, electionMs: 100, recoveryMs: 3000, hasStaleReads: false },
  ...{ methods: ["OldCommand", "Workloads"], actions: [], workloads: ["idle", "names"] },
  hasHooks: true,
};

it.each([
  ["drop:Append:L:F:50", "the type of message must be one of all, RequestVote"],
  ["upgrade:F", "the step upgrade needs oldVersion"],
  ["isolate:3", "or digits from 0 to 2"],
  ["transfer:L:F", "the step transfer needs the method Transfer"],
  ["invoke:nam:L:1", "'nam' must be one of the workloads: idle, names"],
])("real servers cannot take the step %s", (step, message) => {
  expect(() => checkClusterPlan(`cluster:3 ${step}`, system)).toThrow(message);
});
