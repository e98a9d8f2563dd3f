// The Go lab of the examples with a key/value service, and with all faults of faults.ts. One build
// contains all of them: the environment variable BUG selects one by name.
import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { faults } from "./faults.ts";
import {
  goSourcesIn,
  replaceIn,
  type Sources,
  sharedFixture,
  writeSources,
} from "./go-directories.ts";

const pathOf = (relative: string) => fileURLToPath(new URL(relative, import.meta.url));

function sources(): Sources {
  const files = new Map([
    ...goSourcesIn(pathOf("../../../../examples/go-lab")),
    ...goSourcesIn(pathOf("../fixtures/kv"), "kv/"),
    ...goSourcesIn(pathOf("../fixtures/rsm"), "rsm/"),
    ...goSourcesIn(pathOf("../fixtures/replicas"), "replicas/"),
    ...goSourcesIn(pathOf("../fixtures/faults"), "raft/"),
  ]);
  for (const name of ["raft", "kv"])
    files.set(`${name}/bug.go`, `package ${name}\n\nimport "os"\n\nvar bug = os.Getenv("BUG")\n`);
  for (const [name, changes] of Object.entries(faults))
    for (const [file, from, to] of changes)
      replaceIn(files, file, from, to.replace("BUG", `bug == "${name}"`));
  return files;
}

/** Returns the folder of the lab. Tests must not write to it. */
export function faultyLab(): string {
  return sharedFixture("faulty-lab", sources());
}

/** Writes a copy for a test that changes it. Returns the folder of its package raft. */
function writeFaultyLab(folder: string): string {
  writeSources(folder, sources());
  return join(folder, "raft");
}

/** Names of the paper, and what other labs call the same. */
const otherNames = [
  ["AppendEntries", "Heartbeat"],
  ["VoteGranted", "Granted"],
  ["Entries", "Logs"],
  ["LeaderCommit", "CommitIndex"],
  ["LastIncludedIndex", "LastIncludeIndex"],
  // A candidate should ignore replies that are not valid.
  ["Granted bool", "Granted bool\n\tValid bool"],
  ["reply.Granted = true", 'reply.Granted, reply.Valid = true, bug != "invalid-votes"'],
] as const;

/**
 * Writes the lab with the mistakes as labs were before Go had modules, and with other names for
 * RPCs and their fields. Returns the folder of its package.
 */
export function writeOldLab(workspace: string): string {
  const source = join(workspace, "src");
  const raft = writeFaultyLab(source);
  rmSync(join(source, "go.mod"));
  for (const folder of ["raft", "labrpc"]) {
    for (const name of readdirSync(join(source, folder))) {
      const path = join(source, folder, name);
      let text = readFileSync(path, "utf8").replaceAll("example.org/go-lab/", "");
      if (folder === "raft") for (const [from, to] of otherNames) text = text.replaceAll(from, to);
      writeFileSync(path, text);
    }
  }
  return raft;
}
