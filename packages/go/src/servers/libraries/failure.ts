// Describes a violated invariant: what happened, at which lines, and whose code is at fault.
import { existsSync } from "node:fs";
import { basename } from "node:path";
import type { RunFailure, Site } from "@raft-stress/harness/failure";
import type { InvariantViolation } from "@raft-stress/harness/invariants";
import type { RaftEvent } from "../../raft/event.ts";
import { type Frame, isOfGo } from "../../verdict/frames.ts";
import { siteOf, sourceLines } from "../../verdict/sites.ts";
import { seconds } from "../log-lines.ts";
import type { Library } from "./library.ts";
import type { LibraryReport, LibraryReports } from "./reports.ts";
import { storeNames } from "./storage.ts";
import { isVoteWrite, type ReportedBreach, type ReportedEvent } from "./translation.ts";

interface Context {
  readonly library: Library;
  readonly reports: LibraryReports;
  readonly breaches: readonly ReportedBreach[];
  readonly byNumber: ReadonlyMap<number, ReportedEvent>;
  /** The number of the violating event. */
  readonly number: number;
}

/** A restart that contradicts no message has found a vote that was saved only in part. */
export function isTornVote({ details }: InvariantViolation): boolean {
  return details.symptom?.kind === "stableStorage" && details.evidence.length === 1;
}

export function failureOf(violation: InvariantViolation, context: Context): RunFailure {
  const { details, message } = violation;
  const { byNumber, number } = context;
  const reason = message.slice(`${details.property}: `.length);
  const { event, report } = byNumber.get(number)!;
  const isTorn = isTornVote(violation);
  const lead = isTorn ? lastVoteWrite(event.server, context) : lastRoleChange(event, context);
  const { component, culprit, within, facts, sites } =
    separateClusters(violation, context) ??
    blame(context, isTorn && lead ? byNumber.get(lead.event)!.report : report);
  const detail = within ?? (event.type === "started" ? lostPart(reason) : undefined);
  // Neither has a line number, so that an accepted failure survives an upgrade of the library.
  const id = { ...details.id, component: detail ? `${component} (${detail})` : component };
  const cause = `${details.cause} ${culprit}${detail ? ` (${detail})` : ""}`;
  const isNew = lead !== undefined && details.evidence.every((step) => step.event !== lead.event);
  const shown = [...details.evidence, ...(isNew ? [lead] : [])].sort((a, b) => a.event - b.event);
  const steps = shown.map((step) => {
    const [frame] = framesOf(byNumber.get(step.event)?.report);
    // Only a Raft in TypeScript has that method.
    const text = step.text.replace(" (inspect())", "");
    return { ...step, text, ...(frame && { place: `${basename(frame.file)}:${frame.line}` }) };
  });
  return {
    ...details,
    kind: "violation",
    id,
    cause,
    headline: cause,
    reason,
    event: number,
    atMs: report.atMs,
    explanation: { sentence: reason, facts, steps },
    sites,
  };
}

const losses = [
  [/restarted without the snapshot/, "lost snapshot"],
  [/restarted without entry/, "lost entry"],
  [/it had voted/, "lost vote"],
  [/it had sent a message of term/, "lost term"],
] as const;

/** Each part of the state has its own code, so accepting one loss must not accept the others. */
function lostPart(reason: string): string | undefined {
  return losses.find(([pattern]) => pattern.test(reason))?.[1];
}

function lastVoteWrite(server: number, { byNumber }: Context) {
  const found = [...byNumber].findLast(
    ([, { report }]) => report.server === server && isVoteWrite(report),
  );
  const text = `S${server} persisted part of a vote`;
  return found && { event: found[0], atMs: found[1].report.atMs, server, text };
}

function lastRoleChange({ type, server }: RaftEvent, { byNumber }: Context) {
  if (type === "started") return undefined;
  for (const [number, { event, report }] of [...byNumber].reverse()) {
    if (event.server !== server) continue;
    if (event.type === "started") break;
    if (event.type !== "role") continue;
    const text = `S${server} is ${event.role} in term ${event.term}`;
    return { event: number, atMs: report.atMs, server, text };
  }
  return undefined;
}

interface Blame {
  /** See `FailureId`. */
  readonly component: string;
  readonly culprit: string;
  /** The function of the library. */
  readonly within?: string | undefined;
  readonly facts: readonly string[];
  readonly sites: readonly Site[];
}

/** Servers that have never had a voter in common conflict even if the library is correct. */
function separateClusters({ details }: InvariantViolation, context: Context): Blame | undefined {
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
function blame(context: Context, decisive: LibraryReport): Blame {
  const { library, reports, byNumber, number } = context;
  const { event, report } = byNumber.get(number)!;
  const breach = library.traits.doesIo ? breachBefore(report, context.breaches) : undefined;
  if (breach !== undefined) {
    const { server, atMs } = breach.report;
    const store = reports.storeOf(server, storeNames.indexOf(breach.store))!;
    const start = [...byNumber.values()].find((it) => it.event.server === server)!;
    return {
      component: `${breach.store} ${store.name}`,
      culprit: `by the ${breach.store} ${store.name}`,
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
      facts: [
        "the HardState, entries and snapshot of a Ready must be synced before its replies are " +
          "sent, and must all be restored after a crash",
      ],
      sites: startSites(report, library),
    };
  const frames = framesOf(decisive).slice(0, 2);
  return {
    component: library.name,
    culprit: `in ${library.name}`,
    within: frames[0] && functionOf(frames[0]),
    facts: [],
    sites: frames.map((frame, i) => (i === 0 ? innermostSite(frame) : siteOf("from", frame))),
  };
}

/** A deferred reply is sent at a closing brace. The head of that function says more. */
function innermostSite(frame: Frame) {
  const lines = sourceLines(frame).slice(0, frame.line);
  if (lines.at(-1) !== "}") return siteOf("at", frame);
  return siteOf("in", { ...frame, line: 1 + lines.findLastIndex((it) => it.startsWith("func ")) });
}

/** A lost snapshot does no harm while the log still has its entries, so it must show at once. */
function breachBefore(report: LibraryReport, breaches: readonly ReportedBreach[]) {
  return (
    breaches.find((breach) => breach.report === report) ??
    breaches.findLast((it) => it.report.atMs <= report.atMs && it.store !== "SnapshotStore")
  );
}

/** Returns the line at which the application starts the library. */
function startSites(boot: LibraryReport, { importPath }: Library) {
  const caller = framesOf(boot).find(({ name }) => !name.startsWith(`${importPath}.`));
  return caller ? [siteOf("start", caller)] : [];
}

/** The hooks are in these small functions. The decision was made by their callers. */
const helpers = /^(?:set[A-Z]\w*|become[A-Z]\w*|Respond|send|append|appendEntry|commitTo)$/;

function framesOf(report: LibraryReport | undefined): readonly Frame[] {
  const frames = report?.stack.filter((it) => !isOfGo(it) && !helpers.test(functionOf(it))) ?? [];
  // Instead of a deferred closure, show the line at which its function returns.
  return frames.filter(({ name }, i) => !name.startsWith(`${frames[i + 1]?.name}.`));
}

function functionOf({ name }: Frame): string {
  return name.split(".").findLast((part) => !/^(?:func|deferwrap|gowrap)?\d+$/.test(part))!;
}
