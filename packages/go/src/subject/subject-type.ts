import { existsSync } from "node:fs";
import { basename, dirname, join, relative, resolve } from "node:path";
import type { SubjectType } from "@raft-stress/runner/settings";
import { findUp, withParents } from "@raft-stress/system/paths";

export interface GoSettings {
  readonly go: string | undefined;
  readonly tags: string | undefined;
  readonly goNames: string | undefined;
  readonly engine: "auto" | "native" | "wasm";
  readonly vet: boolean;
  readonly coverprofile: string | undefined;
}

declare module "@raft-stress/runner/settings" {
  interface Settings extends GoSettings {}
}

export const goType: SubjectType = {
  isSelected: ({ go }) => go !== undefined,
  usesProcesses: true,
  hasLongRuns: true,
  race: "detector",
  virtualClock: {
    // With less disk space, `copyLimitsFor` would copy fewer of the user's files than for a single
    // worker, which could change a result.
    workerNeeds: ({ race }) => ({ memoryGigabytes: race ? 2 : 1, diskGigabytes: 2 }),
  },
  codeOf: ({ go = "." }) => ({
    path: go,
    implementation: go,
    files: [join(go, "*.go")],
    acceptedNear: go.replace(/\.\.\.$/, ""),
  }),
  rootOf(path) {
    const module = findUp(path, "go.mod");
    return module && dirname(module);
  },
  describeCode: ({ go }) => `--go ${go}`,
  // Results name only the first of several packages. Prefixes start at their common parent.
  settingsOfPrefix({ go }, prefix) {
    const path = prefix.slice(0, -1);
    const candidates = withParents(dirname(resolve(go!))).map((parent) => join(parent, path));
    return { go: relative(".", candidates.find(existsSync) ?? basename(path)) || "." };
  },
};
