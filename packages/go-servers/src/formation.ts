// Explains a failure by the way in which the cluster has, or has not, formed.

import type { RaftEvent } from "@raft-stress/go/raft";
import { formatSeconds, type RunFailure, runFailure, withNotes } from "@raft-stress/results";
import { type LibraryReports, reportKinds } from "./libraries/reports.ts";
import { libraryOf } from "./libraries/run-checks.ts";
import { ReportTranslation } from "./libraries/translation.ts";
import { shownLine } from "./log-lines.ts";
import type { ClusterRecord } from "./record.ts";

/** What went wrong before the first fault, in sentences. */
export interface Formation {
  /** One for each server that has exited. */
  readonly exits: readonly string[];
  /** One for each server that has bootstrapped, if they disagree about the members. */
  readonly founders: readonly string[];
  /** Undefined unless there is evidence of more than one cluster. */
  readonly separateClusters: string | undefined;
}

type Group = readonly number[];

const namesOf = (group: Group) => group.map((server) => `S${server}`).join(", ");
const listOf = (groups: readonly Group[]) => groups.map((it) => `{${namesOf(it)}}`).join(" ");
const formationEndMs = ({ formedMs = Infinity }: ClusterRecord) => formedMs;

/** `isFaultFree`: whether reads that miss writes are evidence, which a partition would explain. */
export function formationOf(
  record: ClusterRecord,
  reports: LibraryReports,
  isFaultFree: boolean,
): Formation {
  const configured = configuredClusters(record, reports);
  const observed = isFaultFree && configured.length === 0 ? observedClusters(record) : [];
  const founders = differentMembers(record, reports)?.reason.split("\n") ?? [];
  const early = { exits: earlyExits(record), founders };
  if (configured.length > 1) {
    const text = `the servers founded ${configured.length} separate clusters`;
    return { ...early, separateClusters: `${text}, with the voters ${listOf(configured)}` };
  }
  if (observed.length < 2) return { ...early, separateClusters: undefined };
  const text = `the servers act as ${observed.length} separate clusters, ${listOf(observed)}`;
  return { ...early, separateClusters: `${text}: each accepts writes that no other shows` };
}

/** The checks that end a run before its cluster has formed. */
const formationEnds = ["start", "hook", "form", "exit"];

/** Reports whether the cluster has never formed, whatever the driver has believed. */
function hasNotFormed(record: ClusterRecord, { separateClusters }: Formation): boolean {
  const hasEndedEarly =
    record.formedMs === undefined && formationEnds.includes(`${record.end?.kind}`);
  return hasEndedEarly || separateClusters !== undefined;
}

/** An early exit is harmless if the cluster forms afterwards, so it is mentioned only otherwise. */
export function withFormationNotes(
  failure: RunFailure,
  record: ClusterRecord,
  formation: Formation,
): RunFailure {
  if (!hasNotFormed(record, formation)) return failure;
  const { exits, separateClusters } = formation;
  const notes = [...(separateClusters ? [separateClusters] : []), ...exits];
  return withNotes(failure, notes, "first");
}

function earlyExits(record: ClusterRecord): readonly string[] {
  const { faults, lines, starts = [] } = record;
  // The driver kills no server before the cluster has formed.
  const exits = faults.filter(
    ({ fault, fromMs }) => fault === "down" && fromMs < formationEndMs(record),
  );
  // An exit without a restart has ended the run, and is its failure.
  const restarted = exits.filter(({ toMs }) => toMs !== undefined);
  const servers = [...new Set(restarted.map(({ server }) => server))].sort();
  return servers.map((id) => {
    const own = exits.filter(({ server }) => server === id);
    const { fromMs } = own[0]!;
    const startMs = starts.find(({ server }) => server === id)?.atMs ?? 0;
    const last = lines.findLast(
      ({ server, atMs }) => server === id && startMs <= atMs && atMs <= fromMs,
    );
    return [
      `S${id} exited at ${formatSeconds(fromMs)}, before the cluster had formed`,
      last ? `, after it had printed "${shownLine(last.text)}"` : "",
      "; it was started again with isRestart = true",
      own.length > 1 ? `, and exited ${own.length} times in all` : "",
    ].join("");
  });
}

/** Merges the groups that share a server. */
function merged(groups: readonly Group[]): readonly Group[] {
  let result: Group[] = [];
  for (const group of groups) {
    const overlaps = (other: Group) => other.some((server) => group.includes(server));
    const union = [...new Set([...group, ...result.filter(overlaps).flat()])].sort();
    result = [...result.filter((other) => !overlaps(other)), union];
  }
  return result.sort((a, b) => a[0]! - b[0]!);
}

/** Returns the translated events before the cluster had formed; none if they are unreliable. */
function earlyEvents(record: ClusterRecord, reports: LibraryReports): readonly RaftEvent[] {
  // With several groups in a process or with equal IDs, the names of the voters mean nothing.
  if (reports.all.some(({ kind }) => kind === reportKinds.unsupported)) return [];
  const early = reports.all.filter(({ atMs }) => atMs <= formationEndMs(record));
  const { events, whyIncomplete } = new ReportTranslation(early);
  return whyIncomplete === undefined ? events.map(({ event }) => event) : [];
}

/**
 * Returns a failure if servers have bootstrapped different voters. Their logs then differ at an
 * index and term that they agree on, so no leader ever repairs that.
 */
export function differentMembers(
  record: ClusterRecord,
  reports: LibraryReports,
): RunFailure | undefined {
  // etcd-io/raft applies the founding members one by one, like those that are added later.
  if (libraryOf(reports)?.traits.membersChangeWhen !== "appended") return undefined;
  const founders = new Map<number, string | undefined>();
  for (const event of earlyEvents(record, reports)) {
    const voters = event.type === "members" ? event.members.voterSets.flat() : [];
    if (founders.has(event.server)) continue;
    // What a server learns after its first request may come from a leader.
    if (event.type === "requestArrived") founders.set(event.server, undefined);
    else if (voters.length > 0) founders.set(event.server, listOf([voters.sort()]));
  }
  const lists = [...founders].filter(([, voters]) => voters !== undefined).sort();
  if (new Set(lists.map(([, voters]) => voters)).size < 2) return undefined;
  return runFailure({
    kind: "failed",
    id: { check: "initial-members" },
    cause: "the servers begin with different members",
    reason: lists.map(([id, voters]) => `S${id} bootstrapped the voters ${voters}`).join("\n"),
    notes: [
      "their logs differ at index 1, which no leader repairs; give BootstrapCluster the same " +
        "servers everywhere, or call it on one server and add the others",
    ],
  });
}

/** Returns the voters that the servers' libraries had when the driver stopped waiting for them. */
function configuredClusters(record: ClusterRecord, reports: LibraryReports): readonly Group[] {
  const votersByServer = new Map<number, Group>();
  for (const event of earlyEvents(record, reports))
    if (event.type === "members") votersByServer.set(event.server, event.members.voterSets.flat());
  // A server that waits to be added has founded nothing.
  return merged(
    [...votersByServer].flatMap(([id, voters]) => (voters.includes(id) ? [voters] : [])),
  );
}

/** Returns the groups of servers that show their own writes, but miss those of all others. */
function observedClusters({ calls }: ClusterRecord): readonly Group[] {
  const all = [...calls.values()];
  const writes = all.filter(({ value }) => value);
  const writers = new Map(writes.map(({ value, server }) => [value, server]));
  const reads = all.filter(({ value, end }) => value === undefined && end?.outcome === "done");
  const sightings = reads.flatMap(({ server, end }) => {
    const writer = writers.get(end!.text);
    return writer === undefined ? [] : [[server, writer]];
  });
  const missesOthers = (group: Group) =>
    reads.some(
      (read) =>
        group.includes(read.server) &&
        read.end!.text === "" &&
        writes.some(
          ({ key, server, end }) =>
            key === read.key &&
            !group.includes(server) &&
            end?.outcome === "done" &&
            end.atMs < read.callMs,
        ),
    );
  return merged(sightings).filter(missesOthers);
}
