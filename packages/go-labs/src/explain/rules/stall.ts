// Finds where a cluster stalls, or sends too many requests.

import {
  frameOf,
  framesOf,
  isInGroup,
  isLeaderRequest,
  isRaftCall,
  isSameServer,
  type RecordedRun,
  type Rpc,
} from "@raft-stress/go/explain";
import type { ExecutionRecord } from "@raft-stress/go/recorder";
import { lineOf } from "@raft-stress/go-output";
import { symptomOf } from "@raft-stress/results";
import { addTo } from "@raft-stress/system/groups";
import { absence, tally } from "../run/tally.ts";
import { fieldsOf } from "../run/values.ts";
import { lastLowering, sinceBoot, writesTo } from "../run/writes.ts";
import {
  type Clues,
  fieldNamesIn,
  isStatus,
  mergeClues,
  type RunEvidence,
  show,
  showDeciding,
} from "./clues.ts";
import { labelOf } from "./raft.ts";

/**
 * Shows the last assignment to the field that has stalled. For the leader's index of a follower,
 * that is the last one that lowered it, because later ones may only repeat its value.
 */
export function stalledField(evidence: RunEvidence): Clues {
  const { run, failure, layout } = evidence;
  const { server, part, peer } = failure.findings.explanation?.stalled ?? {};
  const last = run.ofServer(labelOf(evidence, server) ?? null).at(-1);
  if (part === undefined || !last?.server) return {};
  const writes = sinceBoot(run, last)
    .filter(writesTo(part, layout))
    .filter(({ indices }) => peer === undefined || indices[0] === peer);
  const lowering = part === "nextIndex" ? lastLowering(writes) : undefined;
  if (lowering === undefined) return showDeciding(writes.at(-1));
  return mergeClues({ kind: "lowered", ...lowering }, showDeciding(lowering.after));
}

/** A follower may start an election after this long without a heartbeat. */
const silenceMs = 250;

/** Finds where a leader waited instead of sending a heartbeat, before an election in `steps`. */
export function missedHeartbeat(run: RecordedRun, steps: readonly ExecutionRecord[]): Clues {
  const campaign = steps.findLast(
    (record) => record.kind === "call" && /vote/i.test(record.method),
  );
  if (!campaign?.server) return {};
  const isEarlier = (it: ExecutionRecord) =>
    it.position < campaign.position && isInGroup(it, campaign.server);
  const last = run.all("call").findLast((it) => isEarlier(it) && isLeaderRequest(it));
  if (last === undefined || campaign.atMs - last.atMs < silenceMs) return {};
  const go = [...run.before(last)].find(({ goroutine }) => goroutine !== last.goroutine) ?? last;
  const wait = run.ofGoroutine(go).findLast((record) => record.position < campaign.position);
  if (wait?.kind !== "wait" || wait.position < go.position || !frameOf(wait)) return {};
  const isOwn = (it: ExecutionRecord) =>
    isSameServer(it.server, last.server) && isLeaderRequest(it);
  const requests = absence(run, "call", { from: last, to: campaign }, isOwn);
  return mergeClues(requests && { kind: "silentLeader", wait, requests }, showDeciding(wait));
}

/** Counts Raft's requests by the line that sent them, and finds duplicate sender loops. */
export function busiestSender(run: RecordedRun): Clues {
  const byLine = new Map<string, { call: ExecutionRecord<"call">; loop: ExecutionRecord }[]>();
  for (const call of run.all("call").filter(isRaftCall)) {
    const loop = run.pathTo(call).find((it) => it === run.goStatementOf(call)) ?? call;
    addTo(byLine, `${call.method} ${framesOf(loop).slice(0, 2).map(lineOf)}`, { call, loop });
  }
  const [sent] = [...byLine.values()].toSorted((a, b) => b.length - a.length);
  if (sent === undefined) return {};
  const { call, loop: sender } = sent.at(-1)!;
  const own = new Set(sent.map((it) => it.call));
  // The go statements before a gap were dropped, so earlier calls cannot be attributed to a line.
  const calls = tally(run, "call", { from: run.all("gap")[0] }, (it) => own.has(it));
  const count = mergeClues(!!calls?.found[0] && { kind: "busiestLine", sender, calls });
  // Look for loops that were started long ago and are still sending.
  const isRecent = (it: ExecutionRecord) =>
    isSameServer(it.server, call.server) && it.atMs > call.atMs - 500;
  const starts = sent.flatMap(({ loop }) => (isRecent(loop) && run.goStatementOf(loop)) || []);
  const old = run.all("go").filter((it) => it.atMs < call.atMs - 1000 && starts.includes(it));
  if (!old[0] || old.at(-1)!.atMs - old[0].atMs < 100) return mergeClues(count, show(call));
  return mergeClues(count, { kind: "senderLoops", starts: old }, show(old.at(-1)));
}

/**
 * Locates a Raft stall using only execution records, because the trace may lack a lab's messages.
 * Returns undefined if no request has been answered recently.
 */
export function stallFromRecords({ run, failure }: RunEvidence): Clues | undefined {
  // If a storm of service requests ended the run, Raft itself may be working correctly.
  const last = run.rpcOf(run.all("answer").at(-1));
  if (symptomOf(failure)?.kind === "eventStorm" && last?.answer && !isRaftCall(last.call))
    return mergeClues(
      show(last.call),
      showDeciding(run.conditionBefore(last.answer)),
      show(last.answer, { fields: fieldNamesIn(last.answer.message, isStatus) }),
    );
  const recent = run
    .all("answer")
    .filter(({ atMs }) => atMs > run.endMs - 2000)
    .flatMap((answer) => run.rpcOf(answer) ?? [])
    .filter((rpc) => isRaftCall(rpc.call) && rpc.return?.hasReply);
  const isRejected = ({ answer }: Rpc) =>
    fieldsOf(answer!.message).find(([, it]) => typeof it === "boolean")?.[1] === false;
  const leaderRpcs = recent.filter(({ call }) => isLeaderRequest(call));
  const rpc = leaderRpcs.length > 0 ? leaderRpcs.findLast(isRejected) : recent.at(-1);
  // A leader's requests that succeed say nothing about a stall.
  if (rpc === undefined) return recent.length > 0 ? {} : undefined;
  return mergeClues(
    show(rpc.call),
    isRejected(rpc) && showDeciding(run.conditionBefore(rpc.answer!)),
    show(rpc.answer),
    show(rpc.return),
  );
}
