// The Go lab of the examples with a key/value service, and with faults whose explanations are
// tested. One build contains all of them: the environment variable BUG selects one by name.
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

type Change = readonly [file: string, from: string, to: string];

/** `BUG` stands for the condition that this fault is selected. Lines keep their numbers. */
const faults: Readonly<Record<string, Change>> = {
  "append-twice": [
    "kv/server.go",
    "kv.data, kv.lastSeq = saved.Data, saved.LastSeq",
    "kv.data = saved.Data; if !(BUG) { kv.lastSeq = saved.LastSeq }",
  ],
  "append-lost": ["kv/server.go", "if result.op != op {", "if result.op != op && !(BUG) {"],
  "append-ignored": [
    "kv/server.go",
    'if op.Kind == "Append"',
    'if !(BUG && op.Seq == 3) && op.Kind == "Append"',
  ],
  "endless-retry": ["kv/server.go", "if result.op != op", "if BUG || result.op != op"],
  "blocked-applier": [
    "kv/server.go",
    "make(chan outcome, 1)",
    "make(chan outcome, 1); if BUG { applied = make(chan outcome) }",
  ],
  "blocked-ticker": ["raft/raft.go", "ticker() {", "ticker() { if BUG { <-make(chan bool) }"],
  "slow-start": [
    "raft/raft.go",
    "rf.persist()\n\trf.sendToAll()",
    "rf.persist()\n\tif !(BUG) { rf.sendToAll() }",
  ],
  "log-panic": [
    "raft/replication.go",
    "<= rf.commitIndex {",
    '<= rf.commitIndex { if BUG { log.Panicf("unexpected index %d", args.LastIncludedIndex) }',
  ],
  "log-fatal": [
    "raft/replication.go",
    "<= rf.commitIndex {",
    '<= rf.commitIndex { if BUG { log.Fatalf("unexpected index %d", args.LastIncludedIndex) };',
  ],
  "old-term-commit": [
    "raft/replication.go",
    "rf.log.term(majority) == rf.currentTerm",
    "(BUG || rf.log.term(majority) == rf.currentTerm)",
  ],
  "no-back-up": [
    "raft/replication.go",
    "} else if rf.nextIndex[peer] ==",
    "} else if !(BUG && reply.ConflictTerm == 0) && rf.nextIndex[peer] ==",
  ],
  "keeps-conflict": [
    "raft/replication.go",
    "rf.log.truncate(at - 1)",
    "if BUG && at <= rf.log.last() { at++ }; rf.log.truncate(at - 1)",
  ],
  "wrong-last-term": [
    "raft/election.go",
    "rf.log.lastTerm()}",
    "rf.log.lastTerm()}; if BUG { args.LastLogTerm = 0 }",
  ],
  "no-op-entry": [
    "raft/election.go",
    "rf.role = leader",
    "rf.role = leader; " +
      "if BUG { rf.log.Entries = append(rf.log.Entries, Entry{rf.currentTerm, 0}) }",
  ],
  "no-commit": [
    "raft/replication.go",
    "sort.Ints(match)",
    "sort.Ints(match); if BUG { match = make([]int, len(match)) }",
  ],
  "unsaved-vote": [
    "raft/election.go",
    "args.CandidateId\n\trf.persist()",
    "args.CandidateId\n\tif !(BUG) { rf.persist() }",
  ],
  "snapshot-erased": [
    "raft/raft.go",
    "persist() { ",
    "persist() { if BUG { rf.persister.Save(rf.encoded(), nil); return }; ",
  ],
  "snapshot-keeps-log": [
    "raft/log.go",
    "if l.has(index) &&",
    "if BUG && !l.has(index) { rest = append(rest, l.Entries[1:]...) } else if l.has(index) &&",
  ],
};

const pathOf = (relative: string) => fileURLToPath(new URL(relative, import.meta.url));

export function writeFaultyLab(folder: string): void {
  cpSync(pathOf("../../../../examples/go-lab"), folder, { recursive: true });
  cpSync(pathOf("../fixtures/go-kv"), join(folder, "kv"), { recursive: true });
  const change = ([file, from, to]: Change) => {
    const source = readFileSync(join(folder, file), "utf8");
    if (!source.includes(from)) throw new Error(`${file} has no '${from}'`);
    writeFileSync(join(folder, file), source.replace(from, to));
  };
  for (const [name, [file, from, to]] of Object.entries(faults))
    change([file, from, to.replace("BUG", `bug == "${name}"`)]);
  change(["raft/replication.go", 'import "sort"', 'import ("log"; "sort")']);
  for (const name of ["raft", "kv"])
    writeFileSync(
      join(folder, name, "bug.go"),
      `package ${name}\n\nimport "os"\n\nvar bug = os.Getenv("BUG")\n`,
    );
}
