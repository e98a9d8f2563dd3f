// Turns a copy of examples/go-server into a server whose state is hard to find.
import assert from "node:assert/strict";
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

interface Replacement {
  readonly text: RegExp;
  readonly by: string;
}

/** These must follow the replacements for a particular store. */
const logBehindStore = [
  { text: /log +\[\]Entry/g, by: "db LogStore" },
  { text: /type Entry struct \{/g, by: "$& Index int" },
  { text: /r\.log = append\(r\.log, Entry\{/g, by: "r.db.Append(Entry{Index: r.lastIndex() + 1, " },
  { text: /r\.log = slices.*/g, by: "" },
  { text: /(?<="log"\s+)"slices"(?=\s+\)\s+\/\/ A Snapshot)/g, by: "" },
  { text: /\S+ \+ len\(r\.log\)/g, by: "r.db.LastIndex()" },
  { text: /r\.log\[([^\]]*):\]/g, by: "r.db.From($1)" },
  { text: /r\.log\[([^\]]*)\]/g, by: "r.db.At($1)" },
];

const inRows = [
  { text: /r\.log = append.*record.*/g, by: "loadRows(&r.db, record.From, record.Entries)" },
  {
    text: /r\.log = append\(r\.log\[:r\.offset\((\w+)\)\], /g,
    by: "if $1 <= r.lastIndex() { r.db.TruncateFrom($1) }; r.db.Append(",
  },
  { text: /r\.log = nil/g, by: "r.db.TruncateFrom(r.db.dropped + 1)" },
  { text: /r\.snapshot = snapshot/g, by: "$&; r.db.DeleteThrough(snapshot.LastIncludedIndex)" },
  { text: /Entries: r\.log,/g, by: "Entries: r.db.From(0)," },
];

const inBolt = [
  { text: /r\.load\(\)/g, by: "r.db = openStore(storage.dir); $&" },
  { text: /r\.log = append.*record.*|r\.log = nil|Entries: r\.log,|r\.persistLog.*/g, by: "" },
  { text: /r\.log = append\(r\.log\[:r\.offset\(index\)\], /g, by: "r.db.Append(" },
  { text: /r\.takeSnapshot\(\)/g, by: "" },
];

/** The usual names belong to a counter of commands, and to the term's leader. */
const misleadingNames = [
  { text: /currentTerm/g, by: "epoch" },
  { text: /votedFor/g, by: "backed" },
  { text: /type Raft struct \{/g, by: "$& term, chosen int" },
  { text: /r\.lastApplied\+\+/g, by: "$&; r.term++" },
  { text: /r\.role = Leader/g, by: "$&; r.chosen = r.id" },
];

const fault = {
  text: /if !hasReplied \{/g,
  by: "$& if commitsAlone { r.commitIndex = r.lastIndex() }",
};

/** With FAULT=commits-alone, a leader whose requests fail commits without them. */
export function hideState(directory: string): void {
  rewrite(directory, "log-store", [...inRows, ...logBehindStore, ...misleadingNames, fault]);
}

/** The server has no snapshots, and the same fault. */
export function storeLogInBolt(directory: string): void {
  rewrite(directory, "bolt-store", [...inBolt, ...logBehindStore, fault]);
}

function rewrite(directory: string, fixture: string, replacements: readonly Replacement[]): void {
  cpSync(join(import.meta.dirname, "../fixtures", fixture), directory, { recursive: true });
  const files = ["raft.go", "election.go", "replication.go", "snapshot.go"].map((name) =>
    join(directory, name),
  );
  let sources = files.map((file) => readFileSync(file, "utf8"));
  for (const { text, by } of replacements) {
    assert(sources.join().match(text), `the example no longer has ${text}`);
    sources = sources.map((source) => source.replace(text, by));
  }
  for (const [i, file] of files.entries()) writeFileSync(file, sources[i]!);
}
