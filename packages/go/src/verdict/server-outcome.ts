// Verdicts for runs in which a server, a process that the test has started, is at fault.

import {
  causeOf,
  idAt,
  type NewFailure,
  type Verdict,
  verdict,
} from "@raft-stress/harness/failure";
import { goPanic, hasFailed } from "./failure.ts";
import { innermost, innermostText } from "./frames.ts";
import { parseGoroutines } from "./goroutines.ts";
import { excerptOf, messageLines } from "./messages.ts";
import { type ProcessStacks, processStacks } from "./processes.ts";
import { stackSites } from "./sites.ts";
import { lockDeadlock } from "./waits.ts";

/** A server that has waited for a lock for so many virtual milliseconds is in a deadlock. */
const deadlockMs = 4000;

/** The same fault has the same cause in any server, so only the reason has the name. */
export function inServer(server: string | undefined, found: Verdict): Verdict {
  const { failure } = found;
  if (server === undefined || failure === undefined) return found;
  return { ...found, failure: { ...failure, reason: `${failure.reason}, in ${server}` } };
}

/**
 * Returns the verdict for the first panic of a server or call of log.Fatal, unless the test had
 * failed before. What the test reports afterwards usually follows from it.
 */
export function crashVerdict(output: string): Verdict | undefined {
  for (const crash of processStacks(output)) {
    const found = crash.kind === "STACKS" ? undefined : causeOfCrash(crash);
    if (found === undefined) continue;
    if (hasFailed(crash.before)) break;
    const kind = crash.kind === "FATAL" ? "failed" : "panic";
    return inServer(crash.server, verdict(kind, found));
  }
  return undefined;
}

function causeOfCrash({ kind, before, text }: ProcessStacks): NewFailure | undefined {
  const [crashed] = parseGoroutines(text);
  // Later output is that of other processes.
  const [ownText] = /^[\s\S]*?\ngoroutine \d+ (?:.+\n?)+/.exec(text) ?? [""];
  if (kind === "CRASH") return goPanic(ownText);
  const { frames = [] } = crashed ?? {};
  const [headline = "", ...others] = messageLines(lastLogged(before));
  const excerpt = excerptOf(others);
  return { ...causeOf(headline, innermost(frames)), sites: stackSites(frames), excerpt };
}

const logTime = /^\d{4}\/\d\d\/\d\d \d\d:\d\d:\d\d(?:\.\d+)? /;
/** A line with a time that is further above is that of another message. */
const mostLoggedLines = 20;

/** Returns the last message of package log. Without its time, only the last line is known. */
function lastLogged(output: string): string {
  const lines = output.slice(-1_000_000).trimEnd().split("\n").slice(-mostLoggedLines);
  const start = lines.findLastIndex((line) => logTime.test(line));
  return lines.slice(start).join("\n").replace(logTime, "");
}

/** Returns the verdict for a server that was stuck when the run reached its time limit. */
export function stuckVerdict(output: string): Verdict | undefined {
  const servers = processStacks(output)
    .filter(({ kind }) => kind === "STACKS")
    .map(({ server, text }) => ({ server, all: parseGoroutines(text) }));
  // A loop comes first, because it may hold the lock that others wait for.
  for (const { server, all } of servers) {
    // Loops sleep in this function once in 20,000 rounds.
    const busy = all.find(({ frames }) =>
      frames.some(({ name }) => /\.raftStressLoop$/.test(name)),
    );
    if (busy === undefined) continue;
    const id = idAt("busy-loop", innermost(busy.frames));
    const cause = `busy loop in ${innermostText(busy.frames)}`;
    return inServer(server, verdict("spinning", { id, cause, sites: stackSites(busy.frames) }));
  }
  for (const { server, all } of servers) {
    const first = all.find(({ holders, waitedMs }) => holders.length > 0 && waitedMs >= deadlockMs);
    if (first) return inServer(server, verdict("deadlock", lockDeadlock(first, all)));
  }
  return undefined;
}
