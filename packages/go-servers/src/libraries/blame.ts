// Decides whose code is at fault for a violated invariant.

import { existsSync } from "node:fs";
import type { InvariantViolation } from "@raft-stress/checks/invariants";
import { functionOf, siteOf } from "@raft-stress/go-output";
import { formatSeconds, type Site } from "@raft-stress/results";
import type { Library } from "./library.ts";
import type { LibraryReport, LibraryReports } from "./reports.ts";
import { framesOf, innermostSite, shownFrames, startSites } from "./sites.ts";
import { storeNames } from "./storage.ts";
import type { ReportedEvent, ReportedStoreFault } from "./translation.ts";

export interface BlameContext {
  readonly library: Library;
  readonly reports: LibraryReports;
  readonly storeFaults: readonly ReportedStoreFault[];
  readonly byNumber: ReadonlyMap<number, ReportedEvent>;
  /** The number of the violating event. */
  readonly eventNumber: number;
}

interface Blame {
  /** See `FailureId`. */
  readonly component: string;
  readonly culprit: string;
  /** The library function in which the violation occurred. */
  readonly functionName?: string | undefined;
  /** The server whose storage is at fault. */
  readonly faultyStorageServer?: number;
  readonly facts: readonly string[];
  readonly sites: readonly Site[];
}

/** Servers that have never had a voter in common conflict even if the library is correct. */
export function blameSeparateBootstrap(
  { details }: InvariantViolation,
  context: BlameContext,
): Blame | undefined {
  const [first, second] = new Set(details.evidence.flatMap(({ server }) => server ?? []));
  if (first === undefined || second === undefined) return undefined;
  const reportsOf = (server: number) =>
    [...context.byNumber].flatMap(([number, reported]) =>
      number <= context.eventNumber && reported.event.server === server ? reported : [],
    );
  const votersOf = (server: number) =>
    reportsOf(server).flatMap(({ event }) =>
      event.type === "members" ? event.members.voterSets.flat() : [],
    );
  const [firstVoters, secondVoters] = [votersOf(first), votersOf(second)];
  if (
    !firstVoters.includes(first) ||
    !secondVoters.includes(second) ||
    firstVoters.some((it) => secondVoters.includes(it))
  )
    return undefined;
  return {
    component: "bootstrap",
    culprit: "by servers that were bootstrapped separately",
    facts: [
      `the configurations of S${first} and S${second} have had no voter in common, as after ` +
        "separate bootstraps: bootstrap only one server, or give all the same configuration",
    ],
    sites: startSites(reportsOf(second)[0]!.report, context.library),
  };
}

/** `decisive` is the report whose call stack is shown if the library is at fault. */
export function blame(
  violation: InvariantViolation,
  context: BlameContext,
  decisive: LibraryReport,
): Blame {
  const { library, reports, byNumber } = context;
  const storeFault = library.traits.doesIo ? findStoreFault(violation, context) : undefined;
  if (storeFault !== undefined) {
    const { server, atMs } = storeFault.report;
    const store = reports.storeOf(server, storeNames.indexOf(storeFault.store))!;
    const start = [...byNumber.values()].find((it) => it.event.server === server)!;
    return {
      component: `${storeFault.store} ${store.name}`,
      culprit: `by the ${storeFault.store} ${store.name}`,
      faultyStorageServer: server,
      facts: [`the ${storeFault.store} of S${server} ${storeFault.text} (${formatSeconds(atMs)})`],
      // A method that comes from an embedded type has no source line.
      sites: [
        ...(existsSync(store.file) ? [siteOf("store", store)] : []),
        ...startSites(start.report, library),
      ],
    };
  }
  const restart = restartOf(violation, context);
  if (restart !== undefined && !library.traits.doesIo)
    return {
      component: `application of ${library.name}`,
      culprit: `by the state that the application restores for ${library.name}`,
      faultyStorageServer: restart.server,
      facts: [
        `the violation is in the state that S${restart.server} restarted with; its writes ` +
          "to disk are not recorded",
        "the HardState, entries and snapshot of a Ready must be synced before its replies are " +
          "sent, and must all be restored after a crash",
      ],
      sites: startSites(restart, library),
    };
  const [innermostFrame] = framesOf(decisive);
  const frames = shownFrames(decisive, library).slice(0, 2);
  return {
    component: library.name,
    culprit: `in ${library.name}`,
    functionName: innermostFrame && functionOf(innermostFrame),
    facts: [
      `${library.name} is named because no other culprit was found; your storage, your ` +
        "transport or your use of the library may be at fault instead",
    ],
    sites: frames.map((frame, i) => (i === 0 ? innermostSite(frame) : siteOf("from", frame))),
  };
}

/** Returns the report of the restart that a violation is about. A late reply may reveal it. */
export function restartOf(
  { details }: InvariantViolation,
  { byNumber, eventNumber }: BlameContext,
) {
  const isLoss = details.symptom?.kind === "stableStorage";
  const found = byNumber.get(isLoss ? details.evidence.at(-1)!.event : eventNumber);
  return found?.event.type === "started" ? found.report : undefined;
}

/** The invariants that a wrong term or vote can break, and a wrong log cannot. */
const termInvariants = [
  "oneVote",
  "electionSafety",
  "monotoneTerm",
  "messageTerms",
  "staleRequests",
];

/** Returns a store fault that can have caused the violation, on a server that is involved in it. */
function findStoreFault(
  violation: InvariantViolation,
  context: BlameContext,
): ReportedStoreFault | undefined {
  const { evidence, symptom } = violation.details;
  const { event, report } = context.byNumber.get(context.eventNumber)!;
  const servers = [event.server, ...evidence.map(({ server }) => server)];
  const faultsAtRestart = context.storeFaults.filter((storeFault) => storeFault.report === report);
  // A lost snapshot also looks like lost entries, so treat the log and snapshot stores as one.
  const isOfLog = symptom?.lost === "entry" || symptom?.lost === "snapshot";
  if (symptom?.kind === "stableStorage")
    return faultsAtRestart.find(({ store }) => (store === "StableStore") !== isOfLog);
  const suspects: readonly string[] = termInvariants.includes(symptom!.kind)
    ? ["StableStore"]
    : ["LogStore", ...(symptom!.kind === "writeAhead" ? ["StableStore"] : [])];
  // A lost snapshot is harmless while the log has its entries, so it counts only at the restart.
  return (
    faultsAtRestart[0] ??
    context.storeFaults.findLast(
      ({ store, report: { atMs, server } }) =>
        atMs <= report.atMs && servers.includes(server) && suspects.includes(store),
    )
  );
}
