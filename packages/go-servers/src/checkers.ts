// Judges a run of real servers.

import type { Checker } from "@raft-stress/go/diagnose";
import {
  awaitedSites,
  callsIn,
  innermostText,
  isDependencyFrame,
  positionOf,
  siteOf,
  stackSites,
} from "@raft-stress/go-output";
import {
  formatSeconds,
  idAt,
  type NewFailure,
  nonEmpty,
  type RunFailure,
  runFailure,
  type Site,
  withFormer,
} from "@raft-stress/results";
import { blockedLoops } from "./blocked-loops.ts";
import { divergenceFailure } from "./divergence.ts";
import { exitFailure, handlerPanic } from "./exits.ts";
import type { ClusterFailure } from "./failure.ts";
import { historyFailure } from "./history.ts";
import { briefLine, patternOf, repeatedLine, shownLine } from "./log-lines.ts";
import type { ClusterRecord, LogLine } from "./record.ts";
import { expectedLineTest, isCutOff, pileUps, type Routine } from "./routine.ts";
import { blocksOthers, type Wait, waitsIn } from "./waits.ts";
import {
  hungWorkloadFailure,
  stalledWorkloadFailure,
  workloadFailure,
} from "./workload-failures.ts";

export interface ClusterRun {
  readonly record: ClusterRecord;
  readonly output: string;
  /** The source locations at which goroutines of healthy servers wait. */
  readonly usualWaits: ReadonlySet<string>;
  readonly routine?: Routine | undefined;
  /** Whether it is the run without faults that precedes the tests. */
  readonly isTrial?: boolean;
}

/** In order of precedence. Liveness comes last, because a safety failure often causes a stall. */
export const clusterCheckers: readonly Checker<ClusterRun>[] = [
  checkerOf((run) => run.record.end && immediateFailure(run)),
  checkerOf(({ record }) => historyFailure(record)),
  ({ record: { end } }) =>
    end?.kind === "none" || end?.kind === "decided" ? { outcome: "pass" } : undefined,
  checkerOf(({ record, isTrial }) =>
    record.end?.kind === "stalled" ? stalledWorkloadFailure(record, isTrial) : undefined,
  ),
  checkerOf(({ record }) =>
    record.end?.kind === "hung" ? hungWorkloadFailure(record) : undefined,
  ),
  checkerOf(({ record }) => (record.end?.kind === "idle" ? idleFailure(record) : undefined)),
  checkerOf((run) => run.record.end && livenessFailure(run)),
];

function checkerOf(find: (run: ClusterRun) => ClusterFailure | undefined): Checker<ClusterRun> {
  return (run) => {
    const found = find(run);
    if (found === undefined) return undefined;
    const { kind = "failed", atMs, ...described } = found;
    const outcome = kind === "panic" ? "crash" : "fail";
    return { outcome, failure: runFailure({ kind, ...described }, { atMs }) };
  };
}

/** Returns the failure for an error in the user's test file. */
export function testFileError(reason: string): NewFailure {
  const cause = "a mistake in RaftStressCluster, not in the servers";
  return { id: { check: testFileCheck }, cause, reason };
}

const testFileCheck = "test-file";
export const isTestFileError = (failure: RunFailure | undefined) =>
  failure?.id?.check === testFileCheck;

/** Returns a failure that ended the run at once, such as an exit or a divergence. */
function immediateFailure(run: ClusterRun): ClusterFailure | undefined {
  const { kind, server, details } = run.record.end!;
  const [text = "", stack = ""] = details;
  if (kind === "internal") throw new Error(text);
  if (kind === "mistake") {
    // If a server does not compile, the go tool has printed the errors in its place.
    const lines = run.record.lines.filter((line) => line.server === server).slice(-4);
    const excerpt = lines.map((line) => shownLine(line.text));
    return { ...testFileError(text), excerpt: nonEmpty(excerpt) };
  }
  if (kind === "states") return divergenceFailure(run.record);
  if (kind === "workload") return workloadFailure(run.record);
  if (kind === "exit") return exitFailure(run.record, run.output);
  if (kind === "recovered") return handlerPanic(run.record, text);
  if (kind !== "panic") return undefined;
  const calls = callsIn(stack);
  const reason = `it panics in ${innermostText(calls)}: ${text}`;
  return { ...testFileError(reason), sites: stackSites(calls) };
}

function idleFailure({ end, system }: ClusterRecord): NewFailure {
  const idle = `after ${system!.recoveryMs / 1000} s without faults or clients`;
  return {
    id: { check: "liveness/idle" },
    cause: "a server stays behind its leader until the next write",
    reason: `S${end!.server} ${idle}: ${end!.details[0]}`,
    observed: { isStall: true },
  };
}

/** These are parts of stored causes. */
const symptoms: Readonly<Record<string, string>> = {
  hook: "AfterFirstStart keeps failing",
  form: "the cluster does not form",
  unwritten: 'Read must return "" and nil for a key that was never written, but it fails',
  progress: "no write succeeds while a minority is faulty",
  stop: "a server does not exit after SIGTERM",
  start: "no write succeeds after the first start",
};
const symptomsAfterFaults: Readonly<Record<string, string>> = {
  write: "no write succeeds",
  majority: "a bare majority takes no write",
  read: "no read succeeds",
  behind: "a server stays behind",
  lead: "a server cannot become the leader",
  change: "a change of members does not end",
};

function headlineOf(kind: string, isTrial = false): string {
  if (kind === "majority") return "a bare majority accepts no write in the final check";
  const text = kind === "change" ? "a membership change does not end" : symptomsAfterFaults[kind];
  return symptoms[kind] ?? `${text}${isTrial ? "" : " after the faults"}`;
}

/** The evidence that says nothing about a stall. */
interface Ignored {
  line(line: LogLine): boolean;
  wait(wait: Wait): boolean;
}

function livenessFailure(run: ClusterRun): ClusterFailure {
  const { record, output, routine, usualWaits } = run;
  const piles = pileUps(record, output, routine);
  const isInTrial = ({ place }: Wait) => usualWaits.has(place);
  // The trial may have had the same deadlock. An idle goroutine waits to receive, not to send.
  const mayBlockOthers = ({ isSend, server }: Wait) =>
    isSend &&
    routine?.hasStalled === true &&
    piles.some((it) => it.isBlocked && it.server === server);
  // A trial has no healthy run to compare with, but a wait that has outlasted a write is idle.
  const servedMs = run.isTrial ? lastServedMs(record, false) : -Infinity;
  const isIdle = (wait: Wait) => wait.sinceMs < servedMs && !blocksOthers(wait);
  const isRoutine = (wait: Wait) => isIdle(wait) || (isInTrial(wait) && !mayBlockOthers(wait));
  const wait = (each: Wait) => isCutOff(record, each.server) || isRoutine(each);
  const loops = blockedLoops(record, output).filter(({ server }) => !isCutOff(record, server));
  // If an applier or a Raft loop is stuck, what the servers keep logging is only a consequence.
  const isStuck = loops.some(({ sinceMs }) => sinceMs <= record.end!.atMs - 1000);
  const byWait = isStuck ? stallWithClue(run, { line: () => true, wait }) : undefined;
  const byLine = stallWithClue(run, { line: expectedLineTest(record, routine), wait });
  const failure = byWait?.id.location ? withFormer(byWait, "stuckLoop", byLine) : byLine;
  const former = stallWithClue(run, { line: () => false, wait: isInTrial });
  const sentences = piles.map(
    ({ count, server, place }) => `${count} goroutines of S${server} have piled up in ${place}`,
  );
  const blocked = loops[0] ?? failure.clues!.waits.find(blocksOthers);
  const path = blocked ? awaitedSites(blocked.waiter) : [];
  const isOnPath = ({ place }: Site) => path.some((it) => it.place === place);
  const ownPiles = piles.filter(({ frame }) => !isDependencyFrame(frame));
  const sites = [
    ...failure.sites!.filter((site) => !isOnPath(site)),
    ...path,
    // Goroutines that pile up behind a known path are its consequence.
    ...(path.length > 0 ? [] : ownPiles.map(({ frame }) => siteOf("waits", frame))),
  ];
  return {
    ...withFormer(failure, "routineWaits", former),
    reason: [failure.reason, ...sentences].join("\n"),
    clues: { ...failure.clues!, pileUps: sentences, loops },
    sites: sites.filter(({ place }, at) => sites.findIndex((it) => it.place === place) === at),
  };
}

/**
 * One symptom can have several causes, so the cause includes the best available clue: the leader's
 * error, or else a repeated log line, or else the location of an unusual wait.
 */
function stallWithClue(run: ClusterRun, ignored: Ignored): ClusterFailure {
  const { record } = run;
  const { kind, server, details, atMs } = record.end!;
  const hasAnswers = !["behind", "lead", "change", "hook", "stop"].includes(kind);
  const answer = hasAnswers ? details[server] : kind === "lead" ? details[0] : undefined;
  // A server that hangs in its shutdown is identified by where it is blocked.
  const repeated = kind === "stop" ? undefined : repeatedLine(record, atMs, server, ignored.line);
  // If a server stays behind without logging anything, its leader has probably stopped sending.
  const waits = unusualWaits(run, kind === "behind" && repeated === undefined, ignored);
  const message =
    answer !== undefined && answer !== noAnswer ? patternOf(answer) : repeated?.pattern;
  const wait = message === undefined ? waits.find(({ isSelect }) => !isSelect) : undefined;
  const clue = message ?? wait?.place;
  const waitedMs = Math.round((atMs - record.checkStartMs) / 100) * 100;
  const limitMs = kind === "stop" ? waitedMs : Math.min(waitedMs, record.system!.recoveryMs);
  const afterTimeout = `after ${limitMs / 1000} s`;
  const answers = details.flatMap((text, id) =>
    text === ""
      ? []
      : `S${id}${id === server ? ", which leads," : ""} answers "${shownLine(text)}"`,
  );
  const last = repeated?.lines.at(-1);
  const repeats = repeated?.lines.filter((line) => line.server === last!.server) ?? [];
  // A line is no sign that clients are stuck if one of them was still served after it.
  const servedMs = hasAnswers ? lastServedMs(record, kind === "read") : -Infinity;
  const firstLine =
    last &&
    record.lines
      .filter((line) => line.server === last.server && line.atMs > servedMs)
      .find(({ text }) => patternOf(text) === repeated!.pattern);
  const line = answer !== undefined && answer !== noAnswer ? answer : last?.text;
  const shownClue = line === undefined ? clue : briefLine(line);
  const symptom = symptoms[kind] ?? `${symptomsAfterFaults[kind]} after the faults`;
  return {
    id: {
      ...idAt(`liveness/${kind}`, wait && positionOf(wait.frame)),
      ...(message && { message }),
    },
    cause: symptom + (clue === undefined ? "" : `: ${clue}`),
    headline: headlineOf(kind, run.isTrial) + (shownClue === undefined ? "" : `: ${shownClue}`),
    reason: [
      ...(kind === "form"
        ? [`writes have left no trace on ${record.silentServers}, so minorities were isolated`]
        : []),
      hasAnswers
        ? `${afterTimeout}, ${answers.join("; ")}`
        : `S${server} ${afterTimeout}: ${details[0]}`,
      ...(last
        ? [
            `S${last.server} logged this ${repeats.length} times while the test waited: ` +
              shownLine(last.text),
          ]
        : []),
      ...waits.map(({ sentence }) => sentence),
    ].join("\n"),
    observed: { isStall: true },
    sites: waits.map(({ frame }) => siteOf("waits", frame)),
    clues: {
      repeated: last && { first: repeats[0]!, count: repeats.length },
      waits,
      pileUps: [],
      loops: [],
    },
    beganMs: waits.length > 0 ? Math.min(...waits.map(({ sinceMs }) => sinceMs)) : firstLine?.atMs,
  };
}

/** Returns when the last successful read or write began. */
function lastServedMs({ calls }: ClusterRecord, isRead: boolean): number {
  const served = [...calls.values()].filter(({ end }) => end?.outcome === "done");
  return served.findLast(({ value }) => (value === undefined) === isRead)?.callMs ?? -Infinity;
}

/** See errNoAnswer in runtime/cluster. */
export const noAnswer = "no answer in time";

/**
 * Returns up to two unusual waits, preferring those of the failing server and those outside a
 * `select`.
 */
function unusualWaits({ record, output }: ClusterRun, suspectsPeers: boolean, ignored: Ignored) {
  const { server, atMs } = record.end!;
  const rank = (wait: { server: number; isSelect: boolean }) =>
    2 * Number(wait.server !== server) + Number(wait.isSelect);
  return waitsIn(record, output)
    .filter((wait) => !ignored.wait(wait))
    .filter(({ sinceMs }) => sinceMs < (record.checkStartMs + atMs) / 2)
    .filter((wait) => suspectsPeers || wait.server === server || !wait.isSelect)
    .sort((a, b) => rank(a) - rank(b))
    .filter(({ place }, at, all) => all.findIndex((other) => other.place === place) === at)
    .slice(0, 2)
    .map((wait) => ({ ...wait, sentence: waitSentence(wait) }));
}

function waitSentence({ server, place, heldLock, sinceMs, holderSinceMs = sinceMs }: Wait): string {
  const since = formatSeconds(holderSinceMs);
  const waits = `a goroutine of S${server} has waited since ${since}, in ${place}`;
  if (!heldLock) return waits;
  const holds = `${waits}, holding the lock that it took at ${heldLock}`;
  if (holderSinceMs === sinceMs) return holds;
  return `${holds}; another has been blocked since ${formatSeconds(sinceMs)}`;
}
