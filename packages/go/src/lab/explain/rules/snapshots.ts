// Detects bugs in how a server creates, persists and restores its snapshots.
import { pluralise } from "@raft-stress/harness/results";
import type { ExecutionRecord } from "../../records/records.ts";
import {
  type Clues,
  mergeClues,
  type RunEvidence,
  showAndSlice,
  sliceFrom,
  sliceFromSkips,
} from "../slice/clues.ts";
import { frameOf, isInRaftPackage, isSameServer, type RecordedRun } from "../slice/recorded-run.ts";
import {
  type AssignmentRecord,
  covers,
  isStateWrite,
  keysOf,
  recentRecords,
  savedFields,
} from "../slice/state.ts";
import { indexOf, lastIndexOf, lengthOf, snapshotIndexOf } from "../slice/values.ts";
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
  // The service may get the snapshot from a method of its Raft.
  const isRead = (record: ExecutionRecord) =>
    !isInRaftPackage(record) &&
    (record.kind === "load" ||
      (record.kind === "set" && run.siteOf(record)?.reads.includes("saved")));
  for (const boot of run.all("boot").toReversed().slice(0, 20)) {
    if (!lengthOf(boot.persister?.snapshot) || isInRaftPackage(boot)) continue;
    const instance = instanceRecords(run, boot);
    const first = instance.find((record) => record.kind === "apply");
    const index = first && indexOf(first);
    if (!first || !index || index === 1 || instance.some(isRead)) continue;
    const name = run.name(boot.server);
    const hasOwnSnapshot = run
      .ofServer(boot.server)
      .some((it) => it.kind === "snapshot" && it.index === index - 1);
    const what = hasOwnSnapshot ? `a snapshot up to index ${index - 1}` : "a snapshot";
    const text = `${name} began with index ${index}`;
    return {
      facts: [`${name} restarted with ${what}, but its service neither read nor received it`],
      shown: [{ record: boot }, { record: first, text }],
    };
  }
  return {};
}

/**
 * Reports whether a server that seems to apply no entries has restarted from a snapshot, which may
 * already cover all of them. The trace does not show snapshots that a server creates itself.
 */
export function hasNothingToApply(evidence: RunEvidence): boolean {
  const { server, part } = evidence.failure.explanation?.stalled ?? {};
  const last = evidence.run.last(labelOf(evidence, server) ?? null, "boot", "apply");
  return part === "lastApplied" && last?.kind === "boot" && !!lengthOf(last.persister?.snapshot);
}

/** Finds a service that restored an old snapshot, and so lost later commands. */
export function snapshotRollback(run: RecordedRun): Clues {
  const restores = (it: AssignmentRecord) =>
    it.indices.length === 0 && run.siteOf(it)?.reads.includes("saved") && !isInRaftPackage(it);
  for (const boot of run.all("boot")) {
    const applies = instanceRecords(run, boot).filter(
      (it): it is ExecutionRecord<"apply"> => it.kind === "apply" && lastIndexOf(it) !== undefined,
    );
    for (const [i, record] of applies.entries()) {
      const [index, before, next] = [snapshotIndexOf(record), applies[i - 1], applies[i + 1]];
      if (index === undefined || !before || !next || lastIndexOf(before)! <= index) continue;
      const restore = run.pathFrom(record).filter(isStateWrite).find(restores);
      if (restore === undefined || (indexOf(next) ?? 0) <= index + 1) continue;
      const order = `after index ${lastIndexOf(before)}, and continued with ${indexOf(next)}`;
      const fact = `${run.name(record.server)} restored a snapshot up to index ${index} ${order}`;
      return mergeClues(fact, { shown: [{ record: restore }] });
    }
  }
  return {};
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
    const name = run.name(boot.server);
    const argument = run.code
      .at(frameOf(erased))
      .flatMap(({ writes = [] }) => writes)
      .filter((key) => key.endsWith("$1"));
    return mergeClues(
      `${name} saved an empty snapshot over its last one, and restarted without one`,
      showAndSlice(erased, argument, 0, `${name} saved an empty snapshot`),
    );
  }
  return {};
}

/** Shows when the server with the oldest snapshot created it, and what prevented the next one. */
export function lastCompaction(run: RecordedRun): Clues {
  const lastSnapshotOf = ({ server }: ExecutionRecord) => run.last(server, "snapshot");
  const [boot] = run
    .all("boot")
    .filter(({ server }) => !/ctrl|master/.test(server?.[0] ?? ""))
    .toSorted((a, b) => (lastSnapshotOf(a)?.position ?? 0) - (lastSnapshotOf(b)?.position ?? 0));
  if (!boot?.server) return {};
  const snapshot = lastSnapshotOf(boot);
  const recent = recentRecords(run, run.last(boot.server, "apply") ?? boot);
  const inRaft = snapshot ? run.pathFrom(snapshot) : [];
  const save = inRaft.find(({ kind }) => kind === "save");
  const name = run.name(boot.server);
  const unsavedText = `${name} called Snapshot, and has saved no snapshot since`;
  return mergeClues(
    !snapshot && !isSaved(run, boot) && `${name} has never saved a snapshot`,
    snapshot && {
      shown: [{ record: snapshot, ...(!isSaved(run, snapshot) && { text: unsavedText }) }],
    },
    sliceFromSkips(run, recent.concat(run.pathFrom(recent.at(-1) ?? boot)), ["Snapshot()"]),
    save
      ? sliceFrom(inRaft.filter((it) => it.kind === "set" && it.owner === "raft"))
      : sliceFromSkips(run, inRaft, ["Save()"]),
  );
}

function isSaved(run: RecordedRun, since: ExecutionRecord): boolean {
  const isLaterSave = (record: ExecutionRecord) =>
    record.kind === "save" &&
    record.position > since.position &&
    !!lengthOf(record.snapshot ?? null);
  return run.ofServer(since.server).some(isLaterSave);
}

/** Finds the largest map or slice that a server includes in its snapshots. */
export function largestField(run: RecordedRun): Clues {
  const snapshot = run.all("snapshot").at(-1);
  if (snapshot === undefined) return {};
  const saved = savedFields(run, snapshot);
  const tables = new Map<string, Map<string, AssignmentRecord>>();
  for (const record of run.ofServer(snapshot.server).filter(isStateWrite)) {
    const name = record.target.split("[")[0]!;
    // A server that restores a table assigns it as a whole.
    if (record.indices.length === 0 || !tables.has(name)) tables.set(name, new Map());
    const elements = tables.get(name)!;
    if (record.operation === "delete") elements.delete(JSON.stringify(record.indices));
    else if (record.indices.length > 0) elements.set(JSON.stringify(record.indices), record);
  }
  const [[name, elements] = []] = [...tables]
    .map(([name, elements]) => [name, [...elements.values()]] as const)
    .filter(
      ([, [record]]) =>
        record && keysOf(run, record).some((it) => covers(run, snapshot, saved, it)),
    )
    .toSorted((a, b) => b[1].length - a[1].length);
  if (elements === undefined) return showAndSlice(snapshot);
  const table = `${name}, of which it has assigned ${pluralise(elements.length, "element")}`;
  const fact = `the snapshots of ${run.name(snapshot.server)} contain ${table}`;
  return { facts: [fact], shown: [{ record: elements.at(-1)! }, { record: snapshot }] };
}
