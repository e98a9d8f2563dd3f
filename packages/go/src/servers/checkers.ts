// Judges a run of real servers.

import {
  causeOf,
  foundBy,
  idAt,
  type NewFailure,
  type RunFailure,
} from "@raft-stress/harness/failure";
import type { TakenStep } from "../plans/taken.ts";
import type { Checker } from "../verdict/checker.ts";
import { goPanic } from "../verdict/failure.ts";
import { callsIn, innermost, innermostText, positionOf } from "../verdict/frames.ts";
import { processStacks } from "../verdict/processes.ts";
import { siteOf, stackSites } from "../verdict/sites.ts";
import { divergence } from "./divergence.ts";
import { historyFailure } from "./history.ts";
import { patternOf, repeatedLine, seconds, shownLine } from "./log-lines.ts";
import type { ClusterRecord, LogLine } from "./record.ts";
import { waitsIn } from "./waits.ts";

export interface ClusterRun {
  readonly record: ClusterRecord;
  readonly steps: readonly TakenStep[];
  readonly output: string;
  /** The places at which goroutines of healthy servers wait. */
  readonly usualWaits: ReadonlySet<string>;
}

/** In order of precedence. Liveness comes last, because a safety failure often causes a stall. */
export const clusterCheckers: readonly Checker<ClusterRun>[] = [
  failing((run) => run.record.end && certainFailure(run)),
  failing(({ record }) => historyFailure(record)),
  ({ record }) => (record.end?.kind === "none" ? { outcome: "pass" } : undefined),
  failing((run) => run.record.end && livenessFailure(run)),
];

function failing(find: (run: ClusterRun) => NewFailure | undefined): Checker<ClusterRun> {
  return (run) => {
    const failure = find(run);
    if (failure === undefined) return undefined;
    const notes = [...(failure.notes ?? []), ...lossNotes(run.record, failure)];
    const outcome = failure.kind === "panic" ? "crash" : "fail";
    return { outcome, failure: { kind: "failed", ...failure, notes } };
  };
}

/** Returns the failure for a mistake in the user's test file. */
export function mistake(reason: string): NewFailure {
  const cause = "a mistake in RaftStressCluster, not in the servers";
  return { id: { check: mistakeCheck }, cause, reason };
}

const mistakeCheck = "test-file";
export const isMistake = (failure: RunFailure | undefined) => failure?.id?.check === mistakeCheck;

/** Returns a failure that needs no history and no waiting. */
function certainFailure(run: ClusterRun): NewFailure | undefined {
  const { kind, details } = run.record.end!;
  const [text = "", stack = ""] = details;
  if (kind === "internal") throw new Error(text);
  if (kind === "mistake") return mistake(text);
  if (kind === "states") return divergence(run.record);
  if (kind === "exit") return exitFailure(run);
  if (kind === "recovered") return handlerPanic(run.record, text);
  if (kind !== "panic") return undefined;
  const calls = callsIn(stack);
  const reason = `it panics in ${innermostText(calls)}: ${text}`;
  return { ...mistake(reason), sites: stackSites(calls) };
}

/** Package http has printed the stack below the message. */
function handlerPanic({ lines, end }: ClusterRecord, message: string): NewFailure {
  const own = lines.filter(({ server }) => server === end!.server).map(({ text }) => text);
  const stack = own.slice(own.findLastIndex((line) => line.includes(": panic serving ")));
  const calls = callsIn(stack.join("\n"));
  const { id, cause, reason } = foundBy(
    "handler-panic",
    "panic in an HTTP handler",
    causeOf(message, innermost(calls)),
  );
  return {
    kind: "panic",
    id,
    cause,
    reason: `${reason}, in S${end!.server}`,
    sites: stackSites(calls),
  };
}

const isFramePosition = (line: LogLine | undefined) =>
  /^\s+\S+\.(?:go|s):\d+$/.test(line?.text ?? "");

function exitFailure({ record, output }: ClusterRun): NewFailure {
  const { server, details } = record.end!;
  const [process] = [...record.processes].findLast(([, id]) => id === server)!;
  const stacks = processStacks(output).find((each) => each.process === process);
  // The driver's lines follow, which begin with their time.
  const [ownText = ""] = stacks?.text.split(/^ *\d+\.\d{3} S\d |^=== PLAN /m, 1) ?? [];
  const panic = stacks?.kind === "CRASH" ? goPanic(ownText) : undefined;
  if (panic !== undefined)
    return { ...panic, kind: "panic", reason: `${panic.reason}, in S${server}` };
  const restart = record.faults.findLast(
    (each) => each.server === server && each.fault === "down" && each.toMs !== undefined,
  );
  const all = record.lines.filter((line) => line.server === server);
  const last = all
    .filter(({ atMs }) => atMs > (restart?.fromMs ?? 0))
    // Loggers such as zap print a stack below a fatal message, with two lines for each call.
    .filter((line, at, lines) => !isFramePosition(line) && !isFramePosition(lines[at + 1]))
    .slice(-4)
    .map(({ text }) => text);
  return {
    id: { check: "server-exit", ...(last.length > 0 && { message: patternOf(last.at(-1)!) }) },
    cause: `a server exits${last.length > 0 ? `: ${patternOf(last.at(-1)!)}` : " without a word"}`,
    ...(last.length > 0 && { headline: `a server exits: ${shownLine(last.at(-1)!)}` }),
    reason: `S${server} exited unexpectedly: ${details[0]}`,
    excerpt: last.slice(0, -1).map(shownLine),
    sites: stackSites(callsIn(ownText)),
  };
}

const stricterThanExt4 =
  "real disks lose unsynced writes too; the simulation is stricter than ext4 (auto_da_alloc) " +
  "only if this file replaced another by rename or truncation";

/** Returns a few things that power losses have undone, preferring those related to the failure. */
export function lossNotes({ losses, end }: ClusterRecord, failure: RunFailure): readonly string[] {
  const said = [failure.headline, failure.reason, ...(failure.excerpt ?? [])].join(" ");
  const words = new Set(said.split(/[^\w.-]+/));
  const rank = ({ server, text }: LogLine) =>
    4 * Number(server === end?.server) +
    2 * Number(words.has(text.split(/[ /]/).at(-1)!)) +
    Number(text.includes("unsynced writes"));
  const notes = losses
    .toSorted((a, b) => rank(b) - rank(a) || b.atMs - a.atMs)
    .map(
      ({ server, atMs, text }) =>
        `S${server} ${text.replace(/^lost:/, "lost")} (restart at ${seconds(atMs)})`,
    );
  const all = [...new Set(notes)];
  const shown =
    all.length > 3
      ? [...all.slice(0, 2), `the log lists ${all.length - 2} more lost disk changes`]
      : all;
  const isAllLost = shown.some((text) => /lost (\d+) of \1 unsynced writes/.test(text));
  return isAllLost ? [...shown, stricterThanExt4] : shown;
}

const symptoms: Readonly<Record<string, string>> = {
  hook: "AfterFirstStart keeps failing",
  form: "the cluster does not form",
  unwritten: 'Read must return "" and nil for a key that was never written, but it fails',
  progress: "no write succeeds while a minority is faulty",
  start: "no write succeeds after the first start",
  write: "no write succeeds after the faults",
  majority: "a bare majority takes no write after the faults",
  read: "no read succeeds after the faults",
  behind: "a server stays behind after the faults",
  lead: "a server cannot become the leader after the faults",
  change: "a change of members does not end after the faults",
};

/**
 * One symptom has several causes. So the cause also has the best clue: the leader's answer, else
 * the line that repeats, else the place of an unusual wait.
 */
function livenessFailure(run: ClusterRun): NewFailure {
  const { record } = run;
  const { kind, server, details, atMs } = record.end!;
  const hasAnswers = !["behind", "lead", "change", "hook"].includes(kind);
  const answer = hasAnswers ? details[server] : kind === "lead" ? details[0] : undefined;
  const repeated = repeatedLine(record, atMs, server);
  // If a server stays behind without any complaint, its leader has probably stopped sending.
  const waits = unusualWaits(run, kind === "behind" && repeated === undefined);
  const message =
    answer !== undefined && answer !== noAnswer ? patternOf(answer) : repeated?.pattern;
  const wait = message === undefined ? waits.find(({ isSelect }) => !isSelect) : undefined;
  const clue = message ?? wait?.place;
  const after = `after ${record.system!.recoveryMs / 1000} s`;
  const answers = details.flatMap((text, id) =>
    text === ""
      ? []
      : `S${id}${id === server ? ", which leads," : ""} answers "${shownLine(text)}"`,
  );
  const last = repeated?.lines.at(-1);
  const line = answer !== undefined && answer !== noAnswer ? answer : last?.text;
  const shownClue = line === undefined ? clue : shownLine(line);
  const shownSymptom = symptoms[kind]!.replace("change of members", "membership change").replace(
    "takes no write after the faults",
    "accepts no write in the final check",
  );
  return {
    id: {
      ...idAt(`liveness/${kind}`, wait && positionOf(wait.frame)),
      ...(message && { message }),
    },
    cause: symptoms[kind] + (clue === undefined ? "" : `: ${clue}`),
    headline: shownSymptom + (shownClue === undefined ? "" : `: ${shownClue}`),
    reason: [
      ...(kind === "form"
        ? [`no write has reached ${record.silent}, so not all servers take part`]
        : []),
      hasAnswers ? `${after}, ${answers.join("; ")}` : `S${server} ${after}: ${details[0]}`,
      ...(last
        ? [
            `S${last.server} logged this ${repeated!.lines.length} times while the test waited: ` +
              shownLine(last.text),
          ]
        : []),
      ...waits.map(({ sentence }) => sentence),
    ].join("\n"),
    sites: waits.map(({ frame }) => siteOf("waits", frame)),
  };
}

/** See errNoAnswer in runtime/cluster. */
const noAnswer = "no answer in time";

/** Returns two waits: rather those of the server at fault, and those without another way out. */
function unusualWaits({ record, output, usualWaits }: ClusterRun, suspectsPeers: boolean) {
  const { server, atMs } = record.end!;
  const rank = (wait: { server: number; isSelect: boolean }) =>
    2 * Number(wait.server !== server) + Number(wait.isSelect);
  return waitsIn(record, output)
    .filter(
      ({ place, sinceMs }) => !usualWaits.has(place) && sinceMs < (record.demandMs + atMs) / 2,
    )
    .filter((wait) => suspectsPeers || wait.server === server || !wait.isSelect)
    .sort((a, b) => rank(a) - rank(b))
    .filter(({ place }, at, all) => all.findIndex((other) => other.place === place) === at)
    .slice(0, 2)
    .map((wait) => {
      const holds = wait.heldLock && `, holding the lock that it took at ${wait.heldLock}`;
      const since = `has waited since ${seconds(wait.sinceMs)}, in ${wait.place}`;
      return { ...wait, sentence: `a goroutine of S${wait.server} ${since}${holds ?? ""}` };
    });
}
