// Names the goroutines of servers that have waited for long, and those that they wait for.

import { ownFrames } from "../../../verdict/frames.ts";
import type { Goroutine } from "../../../verdict/goroutines.ts";
import { siteOf } from "../../../verdict/sites.ts";
import { followWaits, holderOf, type WaitChain } from "../../../verdict/waits.ts";
import type { Frame } from "../../notes/notes.ts";
import type { Clues, Evidence, ShownEvent } from "../slice/clues.ts";
import { framesOf } from "../slice/story.ts";
import { addTo, listed, seconds } from "../slice/values.ts";
import { placeOf } from "../words/steps.ts";
import { blockedText } from "./held-locks.ts";

const longMs = 2000;
/** A leader without a majority keeps its clerks waiting for seconds in runs that pass, too. */
const longInHandlerMs = 20_000;

/** `hasOther`: whether a request is known that does not end. */
export function whoIsStuck(
  { story, failure, processes, usual }: Evidence,
  hasOther = false,
): Clues & { readonly isIdle: boolean } {
  const isLab = story.notes.length > 0 || processes.flat().some(({ server }) => server);
  const frameOf = ({ frames }: Goroutine) => ownFrames(frames, isLab)[0];
  const lineOf = (goroutine: Goroutine) => placeOf(frameOf(goroutine)!);
  // A killed server counts if it has no successor, and was stuck before: the test may wait in Kill.
  const isOver = ({ server, waitedMs }: Goroutine) => {
    if (!server?.[3]) return false;
    const later = story.of(server).filter(({ atMs }) => atMs > story.endMs - waitedMs);
    const livedMs = (later.at(-1)?.atMs ?? 0) - (story.endMs - waitedMs);
    return livedMs < longMs / 2 || later.some(({ kind }) => kind === "boot");
  };
  const hasWaited = (each: Goroutine) =>
    isWaiting(each) && (isCalledByTest(each) || !isOver(each)) && !!frameOf(each);
  const usualLines = usual && new Set(usual.filter(frameOf).map(lineOf));
  const isUnusual = (each: Goroutine) => {
    const { holders, frames, server, waitedMs } = each;
    if (holders.length > 0) return true;
    if (server === undefined || isOver(each)) return isLab && isCalledByTest(each);
    // The messages show something else, and many loops wait for work.
    if (isIdle(each) && hasOther && !usualLines) return false;
    const isNew = usualLines && !usualLines.has(lineOf(each));
    if (isIdle(each) && failure.explanation?.steps.length)
      return failure.explanation.stalled?.server === server[2] && isNew;
    if (frames.some(isDispatch)) return waitedMs >= longInHandlerMs;
    return isNew ?? isUnusualKind(each, frameOf(each)!);
  };
  const chains = processes
    .flatMap((all) => all.filter(hasWaited).map((each) => followWaits(each, all, hasWaited)))
    .filter(({ links }) => links.length > 1 || isUnusual(links[0]!))
    .toSorted(
      (a, b) => b.links.length - a.links.length || b.links[0]!.waitedMs - a.links[0]!.waitedMs,
    );
  // Many goroutines wait for the same one. The longest chain stands for them.
  const byRoot = new Map<string, WaitChain[]>();
  const rootOf = (last: Goroutine) =>
    last.holders.length > 0 ? holderOf(last).line : lineOf(last);
  for (const chain of chains) addTo(byRoot, rootOf(chain.links.at(-1)!), chain);
  const told = [...byRoot.values()]
    .slice(0, 2)
    .filter(([chain], i) => i === 0 || !chains[0]!.links.includes(chain!.links[0]!));
  const endMs = Math.max(story.endMs, ...chains.map(({ links }) => links[0]!.waitedMs));
  const stepOf = (each: Goroutine, text: string): ShownEvent => {
    const atMs = endMs - each.waitedMs;
    const { server } = each;
    return {
      event: story.notes.findLast((note) => note.atMs <= atMs + 1)?.event ?? 0,
      atMs,
      text: `${server ? story.name(server) : "a goroutine"} ${text}`,
      ...(server && { server: server[2], ...(story.hasGroups && { group: server[1] }) }),
      place: lineOf(each),
    };
  };
  const steps = told.flatMap(([chain]) =>
    chain!.links.map((each, i, links) => {
      const before = links[i - 1];
      const lock = before?.holders.length && `with the lock of ${holderOf(before).line}`;
      const role = before ? `, ${lock || "instead of receiving"}` : "";
      return stepOf(each, `began to wait ${purposeOf(each)}${role}`);
    }),
  );
  const facts = told.map((same) => {
    const { links, end, other } = same[0]!;
    const last = links.at(-1)!;
    const names = same
      .map((it) => it.links.at(-1)!.server)
      .map((it) => (it ? story.name(it) : "a goroutine"));
    const verb = new Set(names).size > 1 ? "have" : "has";
    const leastMs = Math.min(...same.map((it) => it.links.at(-1)!.waitedMs));
    const time = `${seconds(leastMs)}${same.length > 1 ? " or more" : ""}`;
    const start = `${listed(names.toSorted())} ${verb} waited ${purposeOf(last)} for ${time}`;
    if (last.holders.length === 0)
      return end === "ended" ? `${start}; its last receiver has ended` : start;
    const taken = `took it at ${holderOf(last).line}`;
    if (end === "ended") return `${start}; a goroutine ${taken}, and ended without Unlock`;
    if (end === "itself") return `${start}; the same goroutine ${taken}`;
    const blocked = other && blockedText(other);
    // Each server has its own lock. If their holders call each other, that is a deadlock.
    const servers = new Set(same.flatMap((it) => it.links.at(-1)!.server?.join() ?? []));
    const where = servers.size > 1 ? "on each server, " : "";
    if (blocked) return `${start}; ${where}a goroutine ${taken}, and ${blocked}`;
    const now = other && frameOf(other)?.name.split(".").at(-1);
    return `${start}; a goroutine ${taken}${now ? `, and is now in ${now}` : ""}`;
  });
  const exits = told.flatMap((same) => {
    const { links, end } = same.find((it) => it.links.at(-1)!.server) ?? same[0]!;
    const waiter = links.at(-1)!;
    if (end !== "ended" || waiter.holders.length === 0) return [];
    const own = waiter.server ? story.of(waiter.server) : story.notes;
    const note = own.findLast((it) => it.goroutine === holderOf(waiter).id && framesOf(it)[0]);
    return note
      ? [{ note, text: `${story.name(note.server)} got this far in that goroutine` }]
      : [];
  });
  return { facts, steps, shown: exits, isIdle: chains.every(({ links }) => links.every(isIdle)) };
}

const isDispatch = ({ name }: Frame) => name.endsWith("(*Service).dispatch");

const isIdle = ({ state, frames }: Goroutine) =>
  /receive|Cond|select/.test(state) && !frames.some(isDispatch);

/** The test has called the user's code, such as `Submit`, in a goroutine that it has started. */
function isCalledByTest({ frames }: Goroutine): boolean {
  const isOther = frames.some(({ name }) => name === "testing.tRunner" || name.includes("Clerk"));
  return !isOther && frames.some(({ file }) => /(?<!zz_raft_stress\w*)test\.go$/.test(file));
}

function isWaiting(goroutine: Goroutine): boolean {
  const { waitedMs, state, frames } = goroutine;
  if (state === "sleep" || frames.some(({ name }) => name.endsWith("(*ClientEnd).Call")))
    return false;
  // Tests give such a call a second.
  return isCalledByTest(goroutine) ? waitedMs >= longMs / 4 : waitedMs >= longMs;
}

/**
 * Guesses if no run has passed: usually a loop waits for work, and a goroutine that was started for
 * one RPC waits for ever to hand in a result that is no longer needed.
 */
function isUnusualKind({ state, creator, partner }: Goroutine, frame: Frame): boolean {
  if (!/\.(?:Make|New|Start\w*Server)\w*$/.test(creator)) return false;
  if (state !== "chan receive") return /^chan send|nil chan|WaitGroup/.test(state);
  return (
    partner === undefined && !/appl|done|kill|stop|quit|shut/i.test(siteOf("", frame).source ?? "")
  );
}

const purposes: readonly (readonly [RegExp, string])[] = [
  [/Lock/, "for a lock"],
  [/^chan send \(nil/, "to send to a nil channel"],
  [/^chan receive \(nil/, "to receive from a nil channel"],
  [/^chan send/, "to send to a channel"],
  [/^chan receive/, "to receive from a channel"],
  [/Cond/, "for a condition"],
  [/WaitGroup/, "for a WaitGroup"],
];

const purposeOf = ({ state }: Goroutine) =>
  purposes.find(([pattern]) => pattern.test(state))?.[1] ?? `in ${state}`;
