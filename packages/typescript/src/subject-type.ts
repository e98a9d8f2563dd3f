import type { SubjectType } from "@raft-stress/runner/settings";

export interface TypeScriptSettings {
  readonly raft: string | undefined;
  readonly kv: string | undefined;
  readonly tests: readonly string[] | undefined;
}

declare module "@raft-stress/runner/settings" {
  interface Settings extends TypeScriptSettings {}
}

export const typeScriptType: SubjectType = {
  isSelected: () => true,
  usesProcesses: false,
  race: "adversarial",
  virtualClock: { timeoutMs: 60_000, workerNeeds: () => ({ memoryGigabytes: 0.5 }) },
  codeOf: ({ raft, kv, tests = [] }) => ({
    path: raft ?? kv ?? tests[0],
    implementation: raft ?? kv,
    files: [raft ?? [], kv ?? [], tests].flat(),
  }),
};
