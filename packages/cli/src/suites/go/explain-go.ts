import { type Explanation, explain, type TraceEntry } from "@raft-stress/harness/explain";
import type { RunResult } from "../../results/run-result.ts";

/** Messages of the labs' tester when a cluster makes no progress. */
const noProgress = new RegExp(
  /expected one leader, got none|failed to reach agreement/.source +
    /|only \d+ decided for index|term changed too often/.source,
  "i",
);

/**
 * Adds an explanation to a failure if the messages between the servers show its cause. The logs of
 * the servers are not available. `isComplete` is false if `entries` lacks some of the messages.
 */
export function explainGo(
  result: RunResult,
  entries: readonly TraceEntry[],
  isComplete: boolean,
): RunResult {
  const { failure, outcome } = result;
  const last = entries.at(-1);
  if (failure === undefined || last === undefined) return result;
  const late = failure.kind === "violation" ? undefined : lateCommand(failure.reason, entries);
  if (late !== undefined) {
    const cause = `${failure.cause} (from the killed instance of the server)`;
    return { ...result, failure: { ...failure, cause, explanation: late } };
  }
  const hasNoProgress = isComplete && (outcome === "timeout" || noProgress.test(failure.reason));
  if (failure.kind !== "violation" && !(hasNoProgress && failure.kind !== "deadlock"))
    return result;
  const explanation = explain(
    {
      event: last.event,
      atMs: last.atMs,
      ...failure,
      ...(hasNoProgress && { aspect: "progress" }),
    },
    entries,
  );
  return explanation === undefined ? result : { ...result, failure: { ...failure, explanation } };
}

/**
 * Explains a failure by a command that a killed server delivered after the test had started its
 * successor. Testers do not tell the two apart, and report the number of the server and an index.
 */
function lateCommand(reason: string, entries: readonly TraceEntry[]): Explanation | undefined {
  const numbers = new Set(reason.match(/\d+/g)?.map(Number));
  const late = entries.findLast(
    ({ server, detail }) =>
      detail?.kind === "apply" &&
      detail.isKilled &&
      numbers.has(server) &&
      numbers.has(detail.index),
  );
  if (late?.detail?.kind !== "apply") return undefined;
  const { server } = late;
  const before = entries.filter(
    ({ event, detail }) =>
      event < late.event &&
      (detail?.kind === "crash" || detail?.kind === "start") &&
      detail.servers.includes(server),
  );
  const changes = before.slice(before.findLastIndex(({ detail }) => detail?.kind === "crash"));
  const command = `the command with index ${late.detail.index}`;
  const step = ({ event, atMs }: TraceEntry, text: string) => ({ event, atMs, server, text });
  return {
    sentence: `The message is from the killed instance of S${server}, which delivered ${command}`,
    facts: [],
    steps: [
      ...changes.map((entry) => step(entry, entry.text)),
      step(late, `the killed instance of S${server} delivers ${command}`),
    ],
  };
}
