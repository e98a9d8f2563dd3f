// Words the findings of the rules. A sentence says only what the records in its finding show.

import {
  blockedText,
  frameOf,
  framesOf,
  heldLockText,
  methodOf,
  type RecordedRun,
  wrongValueText,
} from "@raft-stress/go/explain";
import type { ExecutionRecord } from "@raft-stress/go/recorder";
import { functionOf, lineOf } from "@raft-stress/go-output";
import { formatDuration, formatList } from "@raft-stress/results";
import type { Finding } from "../rules/finding.ts";
import { applyText, targetOf } from "./steps.ts";

export function factsOf(run: RecordedRun, it: Finding): string | readonly string[] {
  const name = ({ server }: ExecutionRecord) => run.name(server);
  switch (it.kind) {
    case "lowered": {
      const { before, after } = it;
      return `${targetOf(after)} of ${name(after)} fell from ${before.value} to ${after.value}`;
    }
    case "unsaved": {
      const fields = formatList(it.writes.map(targetOf));
      return `${name(it.saves.from!)} has not saved since it set ${fields}`;
    }
    case "duplicateIndex": {
      const { index, term } = it.start;
      return `Start of ${name(it.start)} returned index ${index} in term ${term} for two commands`;
    }
    case "silentLeader": {
      const time = formatDuration(it.requests.to!.atMs - it.requests.from!.atMs);
      const line = lineOf(frameOf(it.wait)!);
      return `${name(it.wait)} waited at ${line}, and sent no AppendEntries for ${time}`;
    }
    case "busiestLine": {
      const { found, from } = it.calls;
      const lines = framesOf(it.sender).slice(0, 2).map(lineOf).join(", called at ");
      const since = from ? `, from #${found[0]!.event} on` : "";
      const method = methodOf({ call: found[0]! });
      return `the servers sent ${found.length} ${method} from ${lines}${since}`;
    }
    case "senderLoops": {
      const times = formatList(it.starts.map(({ atMs }) => formatDuration(atMs)));
      return `goroutines of ${name(it.starts[0]!)} that started at ${times} still send them`;
    }
    case "unreadSnapshot":
      return (
        `${name(it.first)} restarted with a snapshot, and its service began with ` +
        `${applyText(it.first)}; no call of ReadSnapshot by the service is recorded in between`
      );
    case "erasedSnapshot":
      return `${name(it.boot)} saved an empty snapshot over its last, and restarted without one`;
    case "noSnapshot": {
      const from = it.saves.from!;
      const since = from.kind === "boot" ? "started" : "called Snapshot";
      return `${name(from)} has saved no snapshot since it ${since} at #${from.event}`;
    }
    case "wrongValue":
      return wrongValueText(it.wrong);
    case "contradiction": {
      const time = (ms: number) => (ms / 1000).toFixed(3);
      const operations = it.operations.map(
        ({ client, text, callMs, returnMs }) =>
          `client ${client}, from ${time(callMs)} to ${time(returnMs)} s: ${text}`,
      );
      return [it.sentence, ...operations];
    }
    case "keptFields":
      return (
        `the reply was sent with a zero value in ${formatList(it.names)}, which gob omits, ` +
        "and read with another value"
      );
    case "latency":
      return latencyTexts(it.phasesMs);
    case "blocked":
      return blockedText(run, it.chains, it.isLab);
    case "endlessLoop": {
      const time = formatDuration(it.last.atMs - it.sinceMs);
      const where = `${functionOf(frameOf(it.last)!)} has evaluated \`${it.last.text}\``;
      return `${where} with the same values for ${time}`;
    }
    case "heldLock":
      return heldLockText(run, it.waiter, it.holder);
  }
}

const phases = [
  "from the arrival of the request to the return of Start",
  "from Start to the first AppendEntries with the entry",
  "from the first AppendEntries until the leader's service receives the command",
  "from the receipt of the command until the handler returns",
  "from the return of the handler until the next request arrives at the leader",
];

function latencyTexts(phasesMs: readonly number[]): readonly string[] {
  const totalMs = phasesMs.reduce((sum, ms) => sum + ms, 0);
  const [longest, ...others] = [...phasesMs.entries()]
    .toSorted((a, b) => b[1] - a[1])
    .filter(([, ms]) => ms >= totalMs / 20)
    .map(([phase, ms]) => `${ms.toFixed(1)} ms ${phases[phase]}`);
  return [`an operation takes ${totalMs.toFixed(1)} ms on average: ${longest}`, ...others];
}
