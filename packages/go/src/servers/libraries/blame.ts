// Decides whose code is at fault for a violated invariant.
import { existsSync } from "node:fs";
import type { Site } from "@raft-stress/harness/failure";
import type { InvariantViolation } from "@raft-stress/harness/invariants";
import { siteOf } from "../../verdict/sites.ts";
import { seconds } from "../log-lines.ts";
import type { Library } from "./library.ts";
import type { LibraryReport, LibraryReports } from "./reports.ts";
import { framesOf, functionOf, innermostSite, shownFrames, startSites } from "./sites.ts";
import { storeNames } from "./storage.ts";
import type { ReportedBreach, ReportedEvent } from "./translation.ts";

export interface Context {
  readonly library: Library;
  readonly reports: LibraryReports;
  readonly breaches: readonly ReportedBreach[];
  readonly byNumber: ReadonlyMap<number, ReportedEvent>;
  /** The number of the violating event. */
  readonly number: number;
}

interface Blame {
  /** See `FailureId`. */
  readonly component: string;
  readonly culprit: string;
  /** The function of the library. */
  readonly within?: string | undefined;
  /** The server whose storage is at fault. */
  readonly storageOf?: number;
  readonly facts: readonly string[];
  readonly sites: readonly Site[];
}

/** Servers that have never had a voter in common conflict even if the library is correct. */
export function separateClusters(
  { details }: InvariantViolation,
  context: Context,
): Blame | undefined {
  const [first, second] = new Set(details.evidence.flatMap(({ server }) => server ?? []));
  if (first === undefined || second === undefined) return undefined;
  const reportsOf = (server: number) =>
    [...context.byNumber].flatMap(([number, reported]) =>
      number <= context.number && reported.event.server === server ? reported : [],
    );
  const votersOf = (server: number) =>
    reportsOf(server).flatMap(({ event }) =>
      event.type === "members" ? event.members.voterSets.flat() : [],
    );
  const [ours, theirs] = [votersOf(first), votersOf(second)];
  if (!ours.includes(first) || !theirs.includes(second) || ours.some((it) => theirs.includes(it)))
    return undefined;
  return {
    component: "bootstrap",
    culprit: "by servers that were bootstrapped separately",
    facts: [
      `the configurations of S${first} and S${second} have no voter in common: bootstrap only ` +
        "one server, or give all servers the same initial configuration",
    ],
    sites: startSites(reportsOf(second)[0]!.report, context.library),
  };
}

/** `decisive` is the report whose call stack is shown if the library is at fault. */
export function blame(
  violation: InvariantViolation,
  context: Context,
  decisive: LibraryReport,
): Blame {
  const { library, reports, byNumber, number } = context;
  const { event, report } = byNumber.get(number)!;
  const breach = library.traits.doesIo ? breachBehind(violation, context) : undefined;
  if (breach !== undefined) {
    const { server, atMs } = breach.report;
    const store = reports.storeOf(server, storeNames.indexOf(breach.store))!;
    const start = [...byNumber.values()].find((it) => it.event.server === server)!;
    return {
      component: `${breach.store} ${store.name}`,
      culprit: `by the ${breach.store} ${store.name}`,
      storageOf: server,
      facts: [`the ${breach.store} of S${server} ${breach.text} (${seconds(atMs)})`],
      // A method that comes from an embedded type has no source line.
      sites: [
        ...(existsSync(store.file) ? [siteOf("store", store)] : []),
        ...startSites(start.report, library),
      ],
    };
  }
  if (event.type === "started" && !library.traits.doesIo)
    return {
      component: `application of ${library.name}`,
      culprit: `by the state that the application restores for ${library.name}`,
      storageOf: event.server,
      facts: [
        "the HardState, entries and snapshot of a Ready must be synced before its replies are " +
          "sent, and must all be restored after a crash",
      ],
      sites: startSites(report, library),
    };
  const [own] = framesOf(decisive);
  const frames = shownFrames(decisive, library).slice(0, 2);
  return {
    component: library.name,
    culprit: `in ${library.name}`,
    within: own && functionOf(own),
    facts: [],
    sites: frames.map((frame, i) => (i === 0 ? innermostSite(frame) : siteOf("from", frame))),
  };
}

/** The invariants that a wrong term or vote can break, and a wrong log cannot. */
const aboutTerms = ["oneVote", "electionSafety", "monotoneTerm", "messageTerms", "staleRequests"];

/** Returns a breach by a server that takes part in the violation, of a store that can cause it. */
function breachBehind(violation: InvariantViolation, context: Context): ReportedBreach | undefined {
  const { evidence, symptom } = violation.details;
  const { event, report } = context.byNumber.get(context.number)!;
  const servers = [event.server, ...evidence.map(({ server }) => server)];
  const ofRestart = context.breaches.filter((breach) => breach.report === report);
  // A lost snapshot shows as lost entries too, so the stores of the log count as one.
  if (symptom?.kind === "stableStorage")
    return ofRestart.find(({ store }) => (store === "StableStore") !== lossIn(violation).isOfLog);
  const suspects: readonly string[] = aboutTerms.includes(symptom!.kind)
    ? ["StableStore"]
    : ["LogStore", ...(symptom!.kind === "writeAhead" ? ["StableStore"] : [])];
  // A lost snapshot does no harm while the log still has its entries, so it must show at once.
  return (
    ofRestart[0] ??
    context.breaches.findLast(
      ({ store, report: { atMs, server } }) =>
        atMs <= report.atMs && servers.includes(server) && suspects.includes(store),
    )
  );
}

const losses = [
  { pattern: /restarted without the snapshot/, part: "lost snapshot", isOfLog: true },
  { pattern: /restarted without entry/, part: "lost entry", isOfLog: true },
  { pattern: /it had voted/, part: "lost vote", isOfLog: false },
  { pattern: /it had sent a message of term/, part: "lost term", isOfLog: false },
];

/** Each part of the state has its own code, so accepting one loss must not accept the others. */
export function lossIn({ message }: InvariantViolation): { part?: string; isOfLog: boolean } {
  return losses.find(({ pattern }) => pattern.test(message)) ?? { isOfLog: false };
}
