import type { SubjectType } from "@raft-stress/runner/settings";

export interface ExecSettings {
  readonly exec: string | undefined;
  readonly shell: boolean;
  readonly failOnFlaky: boolean;
}

declare module "@raft-stress/runner/settings" {
  interface Settings extends ExecSettings {}
}

export const execType: SubjectType = {
  isSelected: ({ exec }) => exec !== undefined,
  usesProcesses: true,
  readsAnyFile: true,
  codeOf: () => ({ path: ".", implementation: ".", files: [] }),
  describeCode: (_, directory) => `a command in ${directory}`,
  commandUses: ({ exec }, input) => exec!.includes(input === "seed" ? "{seed" : "{iter}"),
};
