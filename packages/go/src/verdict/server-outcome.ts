// Verdicts for runs in which a server, i.e. a process that the test started, is at fault.

import {
  anyCause,
  excerptOf,
  type GoFrame,
  goPanic,
  hasFailed,
  innermost,
  innermostText,
  isPausedInLoop,
  lastWords,
  lockVerdict,
  messageLines,
  parseGoroutines,
  stackSites,
} from "@raft-stress/go-output";
import {
  causeOf,
  idAt,
  type NewFailure,
  type Verdict,
  verdict,
  withFormer,
} from "@raft-stress/results";
import { type ProcessStacks, processStacks } from "./processes.ts";

/** A shorter wait for a lock, in virtual time, does not explain why a run is out of time. */
const longLockWaitMs = 4000;

/**
 * Adds the server's name to the reason. The cause omits the name, so that the same bug has the same
 * cause on every server.
 */
export function withServerName(server: string | undefined, found: Verdict): Verdict {
  const { failure } = found;
  if (server === undefined || failure === undefined) return found;
  return { ...found, failure: { ...failure, reason: `${failure.reason}, in ${server}` } };
}

/**
 * Returns the verdict for a server's first panic or call of log.Fatal or os.Exit, unless the test
 * had already failed. What the test reports afterwards is usually a consequence.
 */
export function crashVerdict(output: string): Verdict | undefined {
  for (const crash of processStacks(output)) {
    const found = crash.kind === "STACKS" ? undefined : causeOfCrash(crash);
    if (found === undefined) continue;
    if (hasFailed(crash.before)) break;
    const kind = crash.kind === "CRASH" ? "panic" : "failed";
    return withServerName(crash.server, verdict(kind, found));
  }
  return undefined;
}

function causeOfCrash({ kind, before, text }: ProcessStacks): NewFailure | undefined {
  const [crashed] = parseGoroutines(text);
  // Cut off the output of other processes. A stack overflow on WebAssembly has no goroutine line.
  const [ownText] =
    /^fatal error: stack overflow(?=\n\nRangeError)|^[\s\S]*?\ngoroutine \d+ (?:.+\n?)+/.exec(
      text,
    ) ?? [""];
  if (kind === "CRASH") return goPanic(ownText);
  const { frames = [] } = crashed ?? {};
  if (kind === "EXIT") return causeOfExit(before, frames);
  const [headline = "", ...others] = messageLines(lastLogged(before));
  const excerpt = excerptOf(others);
  return { ...causeOf(headline, innermost(frames)), sites: stackSites(frames), excerpt };
}

/** What a program prints before it exits varies with the run, so only the line is the cause. */
function causeOfExit(before: string, frames: readonly GoFrame[]): NewFailure {
  return {
    ...withFormer(causeOf("os.Exit was called", innermost(frames)), "exitCall", anyCause(before)),
    sites: stackSites(frames),
    excerpt: excerptOf(lastWords(before)),
  };
}

const logTime = /^\d{4}\/\d\d\/\d\d \d\d:\d\d:\d\d(?:\.\d+)? /;
/**
 * The maximum number of lines in a log message. An earlier timestamp belongs to another message.
 */
const maxLoggedLines = 20;

/** Returns the last message of package log. Without a timestamp, only its last line is known. */
function lastLogged(output: string): string {
  const lines = output.slice(-1_000_000).trimEnd().split("\n").slice(-maxLoggedLines);
  const start = lines.findLastIndex((line) => logTime.test(line));
  return lines.slice(start).join("\n").replace(logTime, "");
}

/** Returns the verdict for a server that was stuck when the run reached its time limit. */
export function stuckVerdict(output: string, isAllBlocked = false): Verdict | undefined {
  const servers = processStacks(output)
    .filter(({ kind }) => kind === "STACKS")
    .map(({ server, text }) => ({ server, all: parseGoroutines(text) }));
  // Busy loops come first, because a loop may hold the lock that others wait for.
  for (const { server, all } of servers) {
    const busy = all.find(isPausedInLoop);
    if (busy === undefined) continue;
    const id = idAt("busy-loop", innermost(busy.frames));
    const cause = `busy loop in ${innermostText(busy.frames)}`;
    return withServerName(
      server,
      verdict("spinning", { id, cause, sites: stackSites(busy.frames) }),
    );
  }
  for (const { server, all } of servers) {
    const first = all.find(
      ({ holders, waitedMs }) => holders.length > 0 && waitedMs >= longLockWaitMs,
    );
    if (first) return withServerName(server, lockVerdict(first, all, isAllBlocked));
  }
  return undefined;
}
