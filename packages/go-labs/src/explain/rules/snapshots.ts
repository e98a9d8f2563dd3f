// Detects bugs in how a server creates, persists and restores its snapshots.

import { isInRaftPackage, isSameServer, type RecordedRun } from "@raft-stress/go/explain";
import type { ExecutionRecord } from "@raft-stress/go/recorder";
import { absence } from "../run/tally.ts";
import { indexOf, lengthOf } from "../run/values.ts";
import { isStateWrite } from "../run/writes.ts";
import { type Clues, mergeClues, type RunEvidence, show, showDeciding } from "./clues.ts";
import { labelOf } from "./raft.ts";

/** Returns the records of the server instance that begins with `boot`. */
function instanceRecords(
  run: RecordedRun,
  boot: ExecutionRecord<"boot">,
): readonly ExecutionRecord[] {
  const later = run.ofServer(boot.server).filter(({ position }) => position > boot.position);
  const end = later.findIndex(({ kind }) => kind === "boot");
  return end === -1 ? later : later.slice(0, end);
}

/** Finds a service that resumed after its snapshot without reading it. */
export function unreadSnapshot(run: RecordedRun): Clues {
  // The service may get the snapshot from a method of its Raft. It then starts with a full table.
  const isRestore = (record: ExecutionRecord) =>
    isStateWrite(record) &&
    (record.operation === "decode" ||
      (!!lengthOf(record.value) && run.triggerOf(record)?.kind !== "apply"));
  const isRead = (record: ExecutionRecord) =>
    !isInRaftPackage(record) && (record.kind === "load" || isRestore(record));
  for (const boot of run.all("boot").toReversed().slice(0, 20)) {
    if (!lengthOf(boot.persister?.snapshot) || isInRaftPackage(boot)) continue;
    const instance = instanceRecords(run, boot);
    const first = instance.find((record) => record.kind === "apply");
    const index = first && indexOf(first);
    if (!first || !index || index === 1 || instance.some(isRead)) continue;
    const isOwn = (it: ExecutionRecord) => isSameServer(it.server, boot.server) && isRead(it);
    const loads = absence(run, "load", { from: boot, to: first }, isOwn);
    const shown = [{ record: boot }, { record: first }];
    if (loads) return mergeClues({ kind: "unreadSnapshot", first, loads }, { shown });
  }
  return {};
}

/**
 * Reports whether a server that seems to apply no entries has restarted from a snapshot, which may
 * already cover all of them. The trace does not show snapshots that a server creates itself.
 */
export function hasNothingToApply(evidence: RunEvidence): boolean {
  const { server, part } = evidence.failure.findings.explanation?.stalled ?? {};
  const last = evidence.run.last(labelOf(evidence, server) ?? null, "boot", "apply");
  return part === "lastApplied" && last?.kind === "boot" && !!lengthOf(last.persister?.snapshot);
}

/** Finds a server that overwrote its snapshot with an empty one, and then restarted. */
export function erasedSnapshot(
  run: RecordedRun,
  isInvolved: (boot: ExecutionRecord) => boolean,
): Clues {
  for (const boot of run.all("boot").filter(isInvolved).toReversed()) {
    // Some labs modify Persister so that saving an empty snapshot preserves the old one.
    if (lengthOf(boot.persister?.snapshot) !== 0) continue;
    const saves = run
      .all("save")
      .filter(
        (it) => isSameServer(it.server, boot.server) && it.position < boot.position && it.snapshot,
      );
    const lastNonEmpty = saves.findLastIndex(({ snapshot }) => lengthOf(snapshot) !== 0);
    const erased = lastNonEmpty === -1 ? undefined : saves[lastNonEmpty + 1];
    if (erased === undefined) continue;
    return mergeClues({ kind: "erasedSnapshot", boot }, { shown: [{ record: erased }] });
  }
  return {};
}

/** Shows the oldest of the servers' last snapshots, and where its server decides on the next. */
export function lastCompaction(run: RecordedRun): Clues {
  const lastSnapshotOf = ({ server }: ExecutionRecord) => run.last(server, "snapshot");
  const [boot] = run
    .all("boot")
    .filter(({ server }) => !/ctrl|master/.test(server?.kind ?? ""))
    .toSorted((a, b) => (lastSnapshotOf(a)?.position ?? 0) - (lastSnapshotOf(b)?.position ?? 0));
  if (!boot?.server) return {};
  const snapshot = lastSnapshotOf(boot);
  // A service decides on a snapshot when it has executed a command.
  const applied = run.last(boot.server, "apply");
  const decision = applied && run.pathFrom(applied).findLast(({ kind }) => kind === "test");
  const hasSnapshot = (it: ExecutionRecord<"save">) =>
    isSameServer(it.server, boot.server) && !!lengthOf(it.snapshot);
  const saves = absence(run, "save", { from: snapshot ?? boot }, hasSnapshot);
  return mergeClues(saves && { kind: "noSnapshot", saves }, show(snapshot), showDeciding(decision));
}
