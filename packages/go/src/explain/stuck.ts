// Finds server goroutines that have been blocked for a long time, and the goroutines they wait for.

import type { Goroutine } from "@raft-stress/go-output";
import { followWaits, type GoFrame, holderOf, ownFrames, siteOf } from "@raft-stress/go-output";
import type { RunFailure, ShownEvent } from "@raft-stress/results";
import { groupBy } from "@raft-stress/system/groups";
import type { FailureCategory } from "./categories.ts";
import type { RecordedRun } from "./recorded-run.ts";
import { waitText } from "./waits.ts";
import { placeOf } from "./wording.ts";

/** What the stacks and the records show about a failed run. */
export interface StackEvidence {
  readonly failure: RunFailure;
  readonly run: RecordedRun;
  /** The goroutines of each process at the failure. */
  readonly processes: readonly (readonly Goroutine[])[];
  /** The time of `processes`, if the records end earlier. */
  readonly stacksAtMs?: number | undefined;
}

const longWaitMs = 2000;
/** A leader without a majority keeps its clerks waiting for seconds even in passing runs. */
const longHandlerWaitMs = 20_000;

/**
 * `hasPendingRequest` is whether a request that never completes has already been found. With
 * `isCallOverdue`, the test has given up on a call, so it finds the handlers that wait, however
 * briefly, and the test's own calls, and nothing else. With `isStall`, it also finds the appliers
 * that are blocked in a send, however briefly.
 */
export function stuckGoroutines(
  { run, failure, processes, stacksAtMs = run.endMs }: StackEvidence,
  { hasPendingRequest = false, isCallOverdue = false, isStall = false } = {},
) {
  const isLab = run.records.length > 0 || processes.flat().some(({ server }) => server);
  const frameOf = ({ frames }: Goroutine) => ownFrames(frames, isLab)[0];
  const lineOf = (goroutine: Goroutine) => placeOf(frameOf(goroutine)!);
  const isApplier = ({ id, server }: Goroutine) =>
    run
      .ofServer(server ?? null)
      .some(({ kind, goroutine }) => goroutine === id && (kind === "offer" || kind === "apply"));
  const isBlockedApplier = (each: Goroutine) =>
    isStall && each.state.startsWith("chan send") && each.waitedMs > 0 && isApplier(each);
  const hasWaited = (each: Goroutine) =>
    (isWaiting(each) || isBlockedApplier(each) || (isCallOverdue && isOpenCall(each))) &&
    (isCalledByTest(each) || !each.server?.isKilled) &&
    !!frameOf(each);
  const isUnusual = (each: Goroutine) => {
    const { holders, frames, server, waitedMs } = each;
    if (holders.length > 0) return true;
    if (server === undefined || server.isKilled) return isLab && isCalledByTest(each);
    if (isBlockedApplier(each)) return true;
    // Many loops just wait for work, so prefer the evidence from the messages.
    if (isIdle(each) && (hasPendingRequest || failure.findings.explanation?.steps.length))
      return false;
    if (frames.some(isDispatch)) return waitedMs >= longHandlerWaitMs;
    return looksUnusual(each, frameOf(each)!);
  };
  // A wait that began long after the hang is a consequence of it.
  const isRecorded = ({ waitedMs }: Goroutine) => stacksAtMs - waitedMs <= run.endMs;
  const chains = processes
    .flatMap((all) => all.filter(hasWaited).map((each) => followWaits(each, all, hasWaited)))
    .filter(({ links }) => links.every(isRecorded))
    .filter(({ links }) =>
      isCallOverdue ? isOpenCall(links[0]!) : links.length > 1 || isUnusual(links[0]!),
    )
    .toSorted(
      (a, b) => b.links.length - a.links.length || b.links[0]!.waitedMs - a.links[0]!.waitedMs,
    );
  // Many goroutines wait for the same one. Only the longest chain is shown.
  const rootOf = (last: Goroutine) =>
    last.holders.length > 0 ? holderOf(last).line : lineOf(last);
  const byRoot = groupBy(chains, ({ links }) => rootOf(links.at(-1)!));
  const reported = [...byRoot.values()]
    .slice(0, 2)
    .filter(([chain], i) => i === 0 || !chains[0]!.links.includes(chain!.links[0]!));
  const endMs = Math.max(stacksAtMs, ...chains.map(({ links }) => links[0]!.waitedMs));
  const stepOf = (each: Goroutine, before: Goroutine | undefined): ShownEvent => {
    const { server, id, waitedMs } = each;
    const last = run.ofServer(server ?? null).findLast(({ goroutine }) => goroutine === id);
    const names = server && { server: server.me, ...(run.hasGroups && { group: server.group }) };
    const text = waitText(run, each, before);
    // A killed server has no records, so a call that polls in it has only its stack.
    if (server?.isKilled && !isWaiting(each))
      return {
        event: 0,
        atMs: endMs - waitedMs,
        text,
        ...names,
        place: lineOf(each),
      };
    // The nearest record stands in for a wait that has none. In the early part of a very long run,
    // that record may be dropped too, so only the time is known.
    const { event = 0, atMs = endMs - waitedMs } =
      (last?.kind === "wait" && last.position >= run.detailsFrom
        ? last
        : run.records.findLast(
            (it) => it.position > run.detailsFrom && it.atMs <= endMs - waitedMs + 1,
          )) ?? {};
    return { event, atMs, text, ...names, place: lineOf(each) };
  };
  const steps = reported.flatMap(([chain]) =>
    chain!.links.map((each, i, links) => stepOf(each, links[i - 1])),
  );
  const isPolling = (each: Goroutine) => isCalledByTest(each) && !isWaiting(each);
  const findings = reported
    .filter(([chain]) => !isPolling(chain!.links.at(-1)!))
    .map((chains) => ({ kind: "blocked", chains, isLab }) as const);
  return {
    findings,
    steps,
    isIdle: chains.every(({ links }) => links.every(isIdle)),
  };
}

/** Returns the calls that the test has given up on, unless they are among the `shown` steps. */
export function overdueCalls(
  { kind }: FailureCategory,
  evidence: StackEvidence,
  shown: readonly ShownEvent[] = [],
) {
  // At a time limit, handlers wait for many reasons. A test's own deadline is about one call.
  if (kind !== "noAnswer" || evidence.failure.kind !== "failed") return undefined;
  const calls = stuckGoroutines(evidence, { isCallOverdue: true });
  const isShown = calls.steps.every(({ place }) => shown.some((step) => step.place === place));
  return isShown ? undefined : calls;
}

const isDispatch = ({ name }: GoFrame) => name.endsWith("(*Service).dispatch");

/** A handler that sleeps is polling for its result. */
const isBlockedHandler = ({ state, frames, server }: Goroutine) =>
  frames.some(isDispatch) && !/^runn/.test(state) && !server?.isKilled;

/** A brief sleep or wait for a lock may be a delay of the schedule. */
const isOpenCall = (each: Goroutine) =>
  isBlockedHandler(each) ||
  (isCalledByTest(each) && (isWaiting(each) || /^(?:chan |select|sync\.Cond)/.test(each.state)));

const isIdle = ({ state, frames }: Goroutine) =>
  /receive|Cond|select/.test(state) && !frames.some(isDispatch);

/** Reports whether the test called the user's code, such as `Submit`, in a separate goroutine. */
function isCalledByTest({ frames }: Goroutine): boolean {
  const isOther = frames.some(({ name }) => name === "testing.tRunner" || name.includes("Clerk"));
  return !isOther && frames.some(({ file }) => /(?<!zz_raft_stress\w*)test\.go$/.test(file));
}

function isWaiting(goroutine: Goroutine): boolean {
  const { waitedMs, state, frames } = goroutine;
  if (state === "sleep" || frames.some(({ name }) => name.endsWith("(*ClientEnd).Call")))
    return false;
  if (state.includes("nil chan")) return true;
  // Tests time out such a call after only one second.
  return isCalledByTest(goroutine) ? waitedMs >= longWaitMs / 4 : waitedMs >= longWaitMs;
}

/**
 * Guesses whether a wait is abnormal. Normally a loop waits for work, and a goroutine started for
 * one RPC may block forever on a result that is no longer needed.
 */
function looksUnusual({ state, creator, partner }: Goroutine, frame: GoFrame): boolean {
  if (!/\.(?:Make|New|Start\w*Server)\w*$/.test(creator)) return false;
  if (state !== "chan receive") return /^chan send|nil chan|WaitGroup/.test(state);
  return (
    partner === undefined && !/appl|done|kill|stop|quit|shut/i.test(siteOf("", frame).source ?? "")
  );
}
