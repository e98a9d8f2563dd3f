// The Go lab of the examples with a key/value service, and with all faults of faults.ts. One build
// contains all of them: the environment variable BUG selects one by name.
import { createHash } from "node:crypto";
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { faults } from "./faults.ts";

const pathOf = (relative: string) => fileURLToPath(new URL(relative, import.meta.url));

/** Returns the texts of the lab's files by their paths in it. */
function sources(): Map<string, string> {
  const files = new Map<string, string>();
  const add = (folder: string, as: string) => {
    for (const name of readdirSync(pathOf(folder), { recursive: true, encoding: "utf8" }).sort())
      if (/\.(?:go|mod)$/.test(name))
        files.set(
          as + name.replaceAll("\\", "/"),
          readFileSync(pathOf(`${folder}/${name}`), "utf8"),
        );
  };
  add("../../../../examples/go-lab", "");
  add("../fixtures/kv", "kv/");
  add("../fixtures/rsm", "rsm/");
  add("../fixtures/replicas", "replicas/");
  add("../fixtures/faults", "raft/");
  for (const name of ["raft", "kv"])
    files.set(`${name}/bug.go`, `package ${name}\n\nimport "os"\n\nvar bug = os.Getenv("BUG")\n`);
  for (const [name, changes] of Object.entries(faults))
    for (const [file, from, to] of changes) {
      const source = files.get(file)!;
      if (!source.includes(from)) throw new Error(`${file} has no '${from}'`);
      files.set(file, source.replace(from, to.replace("BUG", `bug == "${name}"`)));
    }
  return files;
}

function write(folder: string, files: ReadonlyMap<string, string>): void {
  for (const [file, text] of files) {
    mkdirSync(dirname(join(folder, file)), { recursive: true });
    writeFileSync(join(folder, file), text);
  }
}

/**
 * Returns the folder of the lab. It is the same for all tests and all their runs, so that each
 * package is compiled once. Tests must not write to it.
 */
export function faultyLab(): string {
  const files = sources();
  const hash = createHash("sha256")
    .update(JSON.stringify([...files]))
    .digest("hex");
  const folder = pathOf(`../../../../node_modules/.cache/faulty-lab/${hash.slice(0, 12)}`);
  if (existsSync(folder)) return folder;
  const own = `${folder}-${process.pid}`;
  write(own, files);
  try {
    renameSync(own, folder);
  } catch {
    // Another test has been faster.
    rmSync(own, { recursive: true });
  }
  return folder;
}

/** Writes a copy for a test that changes it. Returns the folder of its package raft. */
function writeFaultyLab(folder: string): string {
  write(folder, sources());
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
