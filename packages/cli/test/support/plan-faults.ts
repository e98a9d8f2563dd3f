// One-line faults of examples/go-lab for part X. One build has all of them: BUG selects one.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { goSourcesIn, replaceIn, sharedFixture } from "../../../go/test/support/go-directories.ts";

export interface PlanFault {
  readonly name: string;
  /** Without `Test` and `2X`. */
  readonly test: string;
  readonly cause: RegExp;
  readonly file: string;
  readonly from: string;
  /** `$&` is the text before the change, and BUG whether the fault is selected. */
  readonly to: string;
}

/** The first five are of the kinds that only part X finds in TypeScript; see mutants/results.md. */
export const planFaults: readonly PlanFault[] = [
  {
    name: "half-is-a-majority",
    test: "EqualHalves",
    cause: /Election Quorum|Election Safety/,
    file: "election.go",
    from: "*votes == len(rf.peers)/2+1",
    to: "*votes == either(BUG, (len(rf.peers)+1)/2, len(rf.peers)/2+1)",
  },
  {
    name: "ignores-terms-in-replies",
    test: "SharedFollowers",
    cause: /does not step down/,
    file: "replication.go",
    from: "replied > rf.currentTerm",
    to: "!BUG && $&",
  },
  {
    name: "takes-replies-of-older-terms",
    test: "ReturningLeaders",
    cause: /Durable Quorum|Commit Before Apply|out of range/,
    file: "replication.go",
    from: "rf.currentTerm == sentIn",
    to: "(BUG || $&)",
  },
  {
    name: "stale-leader-resets-timer",
    test: "OldMessages",
    cause: /elects no leader/,
    file: "replication.go",
    from: "if args.Term < rf.currentTerm {",
    to: "if BUG { rf.resetDeadline() }; $&",
  },
  {
    name: "nextIndex-starts-at-1",
    test: "Economy",
    cause: /sends entries that its followers have/,
    file: "election.go",
    from: "rf.log.last() + 1",
    to: "either(BUG, 1, $&)",
  },
  {
    name: "forgets-its-vote",
    test: "ElectionsUnderFire",
    cause: /One Vote per Term/,
    file: "raft.go",
    from: "saved.VotedFor",
    to: "either(BUG, none, $&)",
  },
  {
    name: "saves-snapshot-in-two-steps",
    test: "SnapshotCrashes",
    cause: /out of order|wrong index/,
    file: "raft.go",
    from: "rf.persister.Save(rf.encoded(), snapshot)",
    to: "if BUG { rf.persist() }; $&",
  },
  {
    name: "takes-old-snapshot-of-service",
    test: "SlowServices",
    cause: /out of range/,
    file: "raft.go",
    from: "index <= rf.log.Base",
    to: "!BUG && $&",
  },
  {
    name: "commits-older-terms",
    test: "SingleConflicts",
    cause: /Commit Rule/,
    file: "replication.go",
    from: "rf.log.term(majority) == rf.currentTerm",
    to: "(BUG || $&)",
  },
  {
    name: "one-more-ticker-each-term",
    test: "Heartbeats",
    cause: /more heartbeats/,
    file: "election.go",
    from: "rf.role = leader",
    to: "$&; if BUG { go rf.ticker(); go rf.ticker() }",
  },
];

/** Changes for short plans, as [name, file, from, to]. */
const others = [
  [
    "keeps-conflicting-tail",
    "log.go",
    "l.term(index) == term {\n\t\trest",
    "(BUG || l.term(index) == term) {\n\t\trest",
  ],
  [
    "retries-at-once",
    "replication.go",
    "rf.nextIndex[peer] = rf.backUp(reply)",
    "if BUG { go rf.sendEntries(peer, args) } else { $& }",
  ],
  ["never-saves-its-term", "election.go", "rf.persist()", "if !BUG { $& }"],
  // No fault before 2021, when each student chose the form of such a message.
  [
    "snapshot-as-command",
    "replication.go",
    "rf.toApply.Broadcast()\n}\n\nfunc min",
    "if m := rf.pending; BUG { m.CommandValid, m.CommandIndex, m.Command = true, 1, 0 }; $&",
  ],
  ["takes-no-snapshots", "raft.go", "index > rf.lastApplied", "BUG || $&"],
  [
    "skips-first-command-after-restart",
    "raft.go",
    "rf.commitIndex, rf.lastApplied = rf.log.Base, rf.log.Base",
    "$&; if BUG && rf.log.last() > 0 { rf.lastApplied++ }",
  ],
  // No fault since 2026, when servers became processes.
  ["no-kill", "raft.go", "Kill() {", "$& if BUG { return };"],
] as const;

const helpers = `package raft

import "os"

var bug = os.Getenv("BUG")

func either(isFaulty bool, faulty, correct int) int {
	if isFaulty {
		return faulty
	}
	return correct
}
`;

const example = fileURLToPath(new URL("../../../../examples/go-lab", import.meta.url));

/** Replaces the first occurrence of a text in a file. */
export function change(path: string, from: string, to: string): void {
  const source = readFileSync(path, "utf8");
  if (!source.includes(from)) throw new Error(`${path} has no '${from}'`);
  writeFileSync(path, source.replace(from, to));
}

/** Returns the package of the lab with the faults. Tests must not write to it. */
export function labWithPlanFaults(moreFiles: Readonly<Record<string, string>> = {}): string {
  const sources = goSourcesIn(example).set("raft/faults.go", helpers);
  for (const [file, text] of Object.entries(moreFiles)) sources.set(`raft/${file}`, text);
  for (const { name, file, from, to } of planFaults)
    replaceIn(sources, `raft/${file}`, from, to.replace("BUG", `(bug == "${name}")`));
  for (const [name, file, from, to] of others)
    replaceIn(sources, `raft/${file}`, from, to.replace("BUG", `(bug == "${name}")`));
  return join(sharedFixture("plan-faults", sources), "raft");
}
