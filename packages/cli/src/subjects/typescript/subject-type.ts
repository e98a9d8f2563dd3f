import type { SubjectType } from "../../settings/subject-type.ts";

export interface TypeScriptSettings {
  readonly raft: string | undefined;
  readonly kv: string | undefined;
  readonly tests: readonly string[] | undefined;
}

declare module "../../settings/settings.ts" {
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
