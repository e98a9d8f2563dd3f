// Explains a liveness failure of real servers: who stopped doing what, and what it logged then.
import { linesLoggedAt, loggedStep } from "@raft-stress/checks/explain";
import { type EventNumbering, eventAt as numberOf } from "@raft-stress/go/recorder";
import { functionOf, siteOf } from "@raft-stress/go-output";
import {
  type LeadBasis,
  leadAt,
  type RunFailure,
  type ShownEvent,
  shownPath,
  withFindings,
  withLeads,
  withNotes,
  withObserved,
} from "@raft-stress/results";
import type { TraceEntry } from "@raft-stress/timeline";
import type { BlockedLoop } from "../blocked-loops.ts";
import type { EventSequence } from "../event-sequence.ts";
import type { FailureHints, StallClues } from "../failure.ts";
import { briefLine, patternOf } from "../log-lines.ts";
import type { OwnPrints } from "../prints.ts";
import type { ClusterRecord, LogLine } from "../record.ts";
import { blocksOthers, type Wait } from "../waits.ts";
import { failingLeader } from "./failing-leader.ts";
import { RaftStalls } from "./raft-stalls.ts";
import { changeStep, lastChange, type RaftStates, type ServerStall } from "./states.ts";

export interface PrintedLine extends LogLine {
  readonly event: number;
  readonly place: string;
}

export interface StalledRun {
  readonly record: ClusterRecord;
  /** It must be finished. */
  readonly sequence: EventSequence;
  readonly states: RaftStates | undefined;
  /** What the user's own code has printed, apart from the routine of healthy servers. */
  readonly prints: readonly PrintedLine[];
  readonly isTrial?: boolean;
}

/** A run without a numbering is not recorded, or only for its timeline. */
export function printedLines(
  prints: OwnPrints,
  numbering: EventNumbering | undefined,
  isRoutine: (text: string) => boolean,
): readonly PrintedLine[] {
  if (numbering === undefined) return [];
  return prints.all.flatMap(({ process, event, atMs, text, frame }) => {
    const server = numbering.servers.get(process);
    if (server === undefined || atMs > numbering.endMs || isRoutine(text)) return [];
    const place = `${shownPath(frame.file)}:${frame.line}`;
    return { server, event: numberOf(numbering, event), atMs, text, place };
  });
}

/** The checks that need a leader which serves clients. */
const clientChecks: readonly string[] = ["start", "write", "majority", "progress", "read"];

/** Only a recorded run has the events that an explanation needs. */
export function withLostProgress(
  { clues, ...failure }: RunFailure & FailureHints,
  run: StalledRun,
): RunFailure & FailureHints {
  const entries = run.sequence.recording?.entries;
  // The story of an operation that was applied, but not answered, is more exact.
  if (clues === undefined || entries === undefined || failure.findings.story) return failure;
  const stall = stallOf(run, entries);
  const loop = clues.loops.find(({ server }) => server === stall?.server) ?? clues.loops[0];
  const inLoop = loop && loopStep(loop, entries);
  // A trial does not know yet where the goroutines of a healthy server wait.
  const mayBeIdle = loop !== undefined || (run.isTrial && stall?.isResponsive);
  const waits = clues.waits
    .filter((wait) => !mayBeIdle || blocksOthers(wait))
    .filter((wait) => wait.heldLock !== undefined || placeOf(wait) !== inLoop?.place);
  const waitSteps = waits.map((wait) => waitStep(wait, entries));
  const repeated = clues.repeated && repeatedStep(clues.repeated, failure, entries);
  const pattern = clues.repeated && patternOf(clues.repeated.first.text);
  const prints = run.prints.filter(({ text }) => patternOf(text) !== pattern);
  const last = lastLineOf(loop?.server ?? stall?.server ?? run.record.end!.server, prints, entries);
  if (stall === undefined) return withoutStall(failure, inLoop, last, repeated ?? waitSteps[0]);

  const isAtFault = (wait: Wait) => blocksOthers(wait) && wait.server === stall.server;
  const blocked = waitSteps[waits.findIndex(isAtFault)];
  const near = loop ? [] : linesNear(stall, prints);
  const hasLast = last !== undefined && near.every(({ place }) => place !== last.place);
  const lines = hasLast ? [...near.slice(0, 1), last] : near;
  // Without states, a write may fail because of any server, such as one that repeats an error.
  const suspect = run.states === undefined && !stall.isResponsive ? repeated : undefined;
  const inCode = suspect ?? (stall.isLostAtLine ? near[0] : undefined) ?? stall.lostAt;
  // A loop that waits for a lock only follows the goroutine that holds it.
  const first = blocked ?? inLoop ?? inCode ?? repeated ?? waitSteps[0];
  const steps = [stall.steps, lines, waitSteps, inLoop, repeated].flatMap((it) => it ?? []);
  const idlePlaces = clues.waits.filter((it) => !waits.includes(it)).map(placeOf);
  // Other waits are known only to the millisecond, so their code may be in another event.
  const hasCode =
    blocked === undefined &&
    (inLoop !== undefined || (stall.hasCode ?? inCode?.place !== undefined));
  const explanation = { sentence: stall.sentence, facts: [], steps: steps.sort(byTime) };
  const explained = withNotes(withFindings(failure, { explanation }), clues.pileUps, "first");
  return {
    ...withLeadsAt(withObserved(explained, { hasCode }), "progress", [first, inLoop]),
    // A site with a `wait` is on the path from a blocked goroutine.
    sites: (failure.sites ?? []).filter(({ place, wait }) => wait || !idlePlaces.includes(place)),
  };
}

/** A report without an explanation shows the leads on which its failure depends as events. */
function withoutStall(
  failure: RunFailure,
  inLoop: ShownEvent | undefined,
  last: ShownEvent | undefined,
  clue: ShownEvent | undefined,
): RunFailure {
  const shown = withLeadsAt(failure, "dependence", [inLoop, last]);
  if (inLoop === undefined) return withLeadsAt(shown, "progress", [clue]);
  return withObserved(shown, { hasCode: true });
}

function withLeadsAt(
  failure: RunFailure,
  basis: LeadBasis,
  steps: readonly (ShownEvent | undefined)[],
): RunFailure {
  const leads = [...new Set(steps)].flatMap((step) => (step ? leadAt(basis, step) : []));
  return withLeads(failure, leads);
}

const byTime = (a: ShownEvent, b: ShownEvent) => a.event - b.event || a.atMs - b.atMs;

function stallOf(run: StalledRun, entries: readonly TraceEntry[]): ServerStall | undefined {
  const { record, sequence, states } = run;
  const { kind, server } = record.end!;
  const raft = states && new RaftStalls(states, record, entries);
  if (kind === "behind")
    return raft?.ofServer(server) ?? (raft?.hasCaughtUp(server) ? unapplied(run) : undefined);
  // The headline of a transfer has its error. The other checks need their own sentences for that.
  if (kind === "lead") return raft?.ofCluster();
  if (!clientChecks.includes(kind)) return undefined;
  const leader = raft?.leader?.server;
  const elected =
    leader === undefined
      ? firstClaim(server, entries)
      : changeStep(lastChange(states!, leader, "role"));
  const failing = elected && failingLeader(elected, record, sequence);
  return raft?.ofCluster() ?? failing;
}

/** Without hooks, only the user's method Leads shows who leads, whenever the driver calls it. */
function firstClaim(server: number, entries: readonly TraceEntry[]): ShownEvent | undefined {
  const endsClaim = ({ detail, server: other }: TraceEntry) =>
    (detail?.kind === "leads" && other !== server) ||
    (detail?.kind === "crash" && other === server);
  const claim = entries
    .slice(entries.findLastIndex(endsClaim) + 1)
    .find(({ detail }) => detail?.kind === "leads");
  const text = `S${server} said that it leads`;
  return claim && { event: claim.event, atMs: claim.atMs, server, text };
}

/** Only hashicorp/raft shows when an application is given an entry. */
function unapplied({ record, sequence }: StalledRun): ServerStall {
  const { server, details } = record.end!;
  const sentence = `S${server} has committed as much as its leader, but ${details[0]}`;
  const last = sequence.service.findLast((it) => it.server === server && it.kind !== "proposal");
  const event = last && sequence.eventOf(last);
  if (last === undefined || last.kind === "proposal" || event === undefined)
    return { sentence, server, steps: [] };
  const what = last.kind === "apply" ? "entry" : "the snapshot up to entry";
  const text = `S${server} began to apply ${what} ${last.index}`;
  const lostAt = { event, atMs: last.atMs, server, text };
  return { sentence, server, steps: [lostAt], lostAt, hasCode: true };
}

const maxLineLength = 160;

/** Returns what a server printed when it lost progress. */
function linesNear({ lostAt, linesAround }: ServerStall, prints: readonly PrintedLine[]) {
  if (lostAt === undefined) return [];
  const lines = prints.map((it) => ({ ...it, text: briefLine(it.text, maxLineLength) }));
  return linesLoggedAt(lines, { ...(linesAround ?? lostAt), server: lostAt.server });
}

/** What a server prints in its first second is routine. */
function lastLineOf(
  server: number | undefined,
  prints: readonly PrintedLine[],
  entries: readonly TraceEntry[],
) {
  const start = entries.findLast(
    ({ detail }) => detail?.kind === "start" && detail.servers.includes(server!),
  );
  const last = prints.findLast((it) => it.server === server && it.atMs > (start?.atMs ?? 0) + 1000);
  return last && loggedStep({ ...last, text: briefLine(last.text, maxLineLength) });
}

function loopStep(loop: BlockedLoop, entries: readonly TraceEntry[]): ShownEvent {
  const { server, role, frames, sinceMs: atMs } = loop;
  const path = [...new Set(frames.toReversed().map(functionOf))].join(" > ");
  const text = `the ${role} of S${server} has been blocked since then, in ${path}`;
  return {
    event: eventAt(entries, atMs, server),
    atMs,
    server,
    text,
    place: siteOf("", frames[0]!).place,
  };
}

const placeOf = ({ frame }: Wait) => siteOf("waits", frame).place;

/** Other servers may have later events at the same time. */
function eventAt(entries: readonly TraceEntry[], atMs: number, server: number): number {
  const before = entries.filter((it) => it.atMs <= atMs);
  const own = before.findLast((it) => it.server === server && it.atMs > atMs - 1);
  return (own ?? before.at(-1))?.event ?? 0;
}

function waitStep(wait: Wait, entries: readonly TraceEntry[]): ShownEvent {
  const { server, place, heldLock, sinceMs, holderSinceMs: atMs = sinceMs } = wait;
  const lock = heldLock ? `, holding the lock that it took at ${heldLock}` : "";
  const text = `a goroutine of S${server} has waited since then, in ${place}${lock}`;
  // The failure's sites show its line with the source.
  return { event: eventAt(entries, atMs, server), atMs, server, text };
}

function repeatedStep(
  { first, count }: NonNullable<StallClues["repeated"]>,
  { headline = "", id }: RunFailure,
  entries: readonly TraceEntry[],
): ShownEvent {
  const { server, atMs } = first;
  const line = briefLine(first.text);
  const times = `${count} times from here on`;
  const above = headline.endsWith(line) ? "the headline's line" : "a line like the headline's";
  const text =
    id?.message === patternOf(first.text)
      ? `S${server} logged ${above} ${times}`
      : `S${server} logged ${times}: ${line}`;
  return { event: eventAt(entries, atMs, server), atMs, server, text, isLogged: true };
}
