// Describes a server that has exited or panicked.

import { processStacks } from "@raft-stress/go/diagnose";
import {
  belowFirstPanic,
  callsIn,
  type GoFrame,
  goPanic,
  innermost,
  innermostText,
  isDependencyFrame,
  isGoFrame,
  parseGoroutines,
  siteOf,
  stackSites,
} from "@raft-stress/go-output";
import { causeOf, foundBy, type Site } from "@raft-stress/results";
import type { ClusterFailure, Ending } from "./failure.ts";
import { briefLine, patternOf, shownLine } from "./log-lines.ts";
import type { ClusterRecord, LogLine } from "./record.ts";

/** Package http has printed the stack below the message. */
export function handlerPanic({ lines, end }: ClusterRecord, message: string): ClusterFailure {
  const serverLines = lines.filter(({ server }) => server === end!.server).map(({ text }) => text);
  const stack = serverLines.slice(
    serverLines.findLastIndex((line) => line.includes(": panic serving ")),
  );
  const calls = callsIn(stack.join("\n"));
  const found = causeOf(message, innermost(calls));
  const { id, cause, reason } = foundBy("handler-panic", "panic in an HTTP handler", found);
  return {
    id,
    kind: "panic",
    cause,
    reason: `${reason}, in S${end!.server}`,
    sites: stackSites(calls),
    notes: ["net/http recovers and drops the connection, so a real server would stay up"],
  };
}

const isFramePosition = (line: LogLine | undefined) =>
  /^\s+\S+\.(?:go|s):\d+$/.test(line?.text ?? "");

export function exitFailure(record: ClusterRecord, output: string): ClusterFailure {
  const { server, details } = record.end!;
  const [process] = [...record.processes].findLast(([, id]) => id === server)!;
  const stacks = processStacks(output).find((each) => each.process === process);
  // The driver's lines follow, which begin with their time.
  const [serverOutput = ""] = stacks?.text.split(/^ *\d+\.\d{3} S\d |^=== PLAN /m, 1) ?? [];
  const panic = stacks?.kind === "CRASH" ? goPanic(serverOutput) : undefined;
  const endings = exitInOwnCode(record, serverOutput);
  if (panic !== undefined) {
    const [reason, sites] = [`${panic.reason}, in S${server}`, exitSites(serverOutput)];
    const [logger, caller] = [callsIn(serverOutput), withoutLoggers(serverOutput)].map(
      innermostText,
    );
    // Accepted failures store the cause, which names the logger or a call that panics again.
    const headline = caller && logger !== caller && panic.reason.replace(` in ${logger}`, "");
    const calls = callsIn(serverOutput);
    const isRepeated = innermostText(belowFirstPanic(calls)) !== logger;
    const through = isRepeated ? logger : "a logger";
    return {
      ...panic,
      kind: "panic",
      sites,
      endings,
      headline: headline ? `${headline} in ${caller}` : undefined,
      reason: headline ? `S${server} panicked through ${through}` : reason,
    };
  }
  const restart = record.faults.findLast(
    (each) => each.server === server && each.fault === "down" && each.toMs !== undefined,
  );
  const serverLines = record.lines.filter((line) => line.server === server);
  const tail = serverLines
    .filter(({ atMs }) => atMs > (restart?.fromMs ?? 0))
    // Loggers such as zap print a stack below a fatal message, with two lines for each call.
    .filter((line, at, lines) => !isFramePosition(line) && !isFramePosition(lines[at + 1]))
    .slice(-4)
    .map(({ text }) => text);
  const last = tail.at(-1) ?? "";
  return {
    id: {
      check: "server-exit",
      ...(tail.length > 0 && { message: patternOf(tail.at(-1)!) }),
    },
    cause: `a server exits${tail.length > 0 ? `: ${patternOf(tail.at(-1)!)}` : " without a word"}`,
    headline: tail.length > 0 ? `a server exits: ${briefLine(last)}` : undefined,
    reason: `S${server} exited unexpectedly: ${details[0]}`,
    excerpt: (briefLine(last) === shownLine(last) ? tail.slice(0, -1) : tail).map(shownLine),
    sites: exitSites(serverOutput),
    endings,
  };
}

/** The code of a dependency is not recorded, and the user's last line would be unrelated. */
function exitInOwnCode({ faults, end }: ClusterRecord, text: string): readonly Ending[] {
  const innermost = withoutLoggers(text).find((frame) => !isGoFrame(frame));
  if (innermost !== undefined && isDependencyFrame(innermost)) return [];
  return faults.filter(
    ({ server, fault, toMs }) => server === end!.server && fault === "down" && toMs === undefined,
  );
}

const loggerPackage = /(?:^|\/)(?:zap|zapcore|logrus|zerolog|glog|klog(?:\/v2)?|go-hclog)\./;
/** Methods such as `Panicf` end the process on behalf of their callers. */
const fatalMethod = /\.(?:D?Panic|Fatal)(?:f|ln|w)?$/;

/**
 * Returns the stack of the goroutine that has ended a process. If a logger has panicked or exited,
 * the stack begins at its caller. A logger further out is only middleware around the culprit.
 */
function withoutLoggers(text: string): readonly GoFrame[] {
  const frames = belowFirstPanic(parseGoroutines(text)[0]?.frames ?? callsIn(text));
  // A runtime error in the user's own logger is a bug there. In a dependency, it is a nil logger.
  const isDeliberate = !/^panic: runtime error/m.test(text);
  const isLogger = (frame: GoFrame) =>
    (loggerPackage.test(frame.name) || fatalMethod.test(frame.name)) &&
    (isDeliberate || isDependencyFrame(frame));
  const fatalCall = isDeliberate ? frames.findLastIndex(({ name }) => fatalMethod.test(name)) : -1;
  const caller = frames.findIndex((it, i) => i > fatalCall && !isGoFrame(it) && !isLogger(it));
  return frames.slice(Math.max(caller, 0));
}

/** A server may consist of dependencies only, so the innermost line is shown wherever it is. */
function exitSites(text: string): readonly Site[] {
  const frames = withoutLoggers(text);
  const innermost = frames.find((frame) => !isGoFrame(frame));
  if (innermost === undefined || !isDependencyFrame(innermost)) return stackSites(frames);
  return [siteOf("at", innermost), ...stackSites(frames, "from").slice(0, 2)];
}
