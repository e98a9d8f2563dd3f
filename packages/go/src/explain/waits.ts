// Words what blocked goroutines wait for, from their stacks at the failure.

import type { Goroutine } from "@raft-stress/go-output";
import { holderOf, lineOf, ownFrames, siteOf, type WaitChain } from "@raft-stress/go-output";
import { formatDuration, formatList, formatLowerBound } from "@raft-stress/results";
import type { RecordedRun } from "./recorded-run.ts";
import { placeOf } from "./wording.ts";

const purposes: readonly (readonly [RegExp, string])[] = [
  [/Lock/, "for a lock"],
  [/^chan send \(nil/, "to send to a nil channel"],
  [/^chan receive \(nil/, "to receive from a nil channel"],
  [/^chan send/, "to send to a channel"],
  [/^chan receive/, "to receive from a channel"],
  [/^sleep/, "in time.Sleep"],
  [/Cond/, "for a condition"],
  [/WaitGroup/, "for a WaitGroup"],
];

const purposeOf = ({ state }: Goroutine) =>
  purposes.find(([pattern]) => pattern.test(state))?.[1] ?? `in ${state}`;

const nameOf = (run: RecordedRun, { server }: Goroutine) =>
  server ? run.name(server) : "a goroutine";

/** Describes a link of a chain. The link `before` it waits for it. */
export function waitText(run: RecordedRun, link: Goroutine, before?: Goroutine): string {
  const text = `${nameOf(run, link)} began to wait ${purposeOf(link)}`;
  if (before === undefined) return text;
  if (before.holders.length > 0) return `${text}, with the lock of ${holderOf(before).line}`;
  const line = lineOf(ownFrames(before.frames, false)[0]!);
  return `${text}, as the last receiver from the channel of ${line}`;
}

export function blockedText(
  run: RecordedRun,
  chains: readonly WaitChain[],
  isLab: boolean,
): string {
  const { end, other } = chains[0]!;
  const roots = chains.map(({ links }) => links.at(-1)!);
  const [last, names] = [roots[0]!, new Set(roots.map((root) => nameOf(run, root)))];
  const minMs = Math.min(...roots.map(({ waitedMs }) => waitedMs));
  const time = new Set(roots).size > 1 ? formatLowerBound(minMs) : formatDuration(minMs);
  const who = `${formatList([...names].toSorted())} ${names.size > 1 ? "have" : "has"}`;
  const start = `${who} waited ${purposeOf(last)} for ${time}`;
  if (last.holders.length === 0)
    return end === "ended" ? `${start}; its last receiver has ended` : start;
  const acquired = `took it at ${holderOf(last).line}`;
  if (end === "ended") return `${start}; a goroutine ${acquired}, and ended without Unlock`;
  if (end === "itself") return `${start}; the same goroutine ${acquired}`;
  const activity = other && activityOf(other);
  // Each server has its own lock. If their holders call each other, that is a deadlock.
  const where =
    new Set(roots.flatMap(({ server }) => (server ? JSON.stringify(server) : []))).size > 1;
  if (activity)
    return `${start}; ${where ? "on each server, " : ""}a goroutine ${acquired}, and ${activity}`;
  const current = other && ownFrames(other.frames, isLab)[0]?.name.split(".").at(-1);
  return `${start}; a goroutine ${acquired}${current ? `, and is now in ${current}` : ""}`;
}

export const heldLockText = (run: RecordedRun, waiter: Goroutine, holder: Goroutine): string =>
  `${nameOf(run, waiter)} waits for a lock at ${placeOf(ownFrames(waiter.frames)[0]!)}; a ` +
  `goroutine took it at ${holderOf(waiter).line}, and ${activityOf(holder)}`;

/** Says where a lock holder sleeps or blocks; undefined if it is only delayed by the schedule. */
export function activityOf({ state, frames, holders }: Goroutine): string | undefined {
  const [frame] = ownFrames(frames);
  if (frame === undefined || holders.length > 0) return undefined;
  const location = `at ${placeOf(frame)}`;
  if (frames.some(({ name }) => name.endsWith("(*ClientEnd).Call")))
    return `calls an RPC ${location}`;
  // Injected delays are sleeps too, so check that the source line calls Sleep.
  if (state === "sleep")
    return siteOf("", frame).source?.includes("Sleep(") ? `sleeps ${location}` : undefined;
  return /^(?:chan|select|sync\.(?:Cond|WaitGroup))/.test(state) ? `waits ${location}` : undefined;
}
