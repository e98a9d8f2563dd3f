// Follows a test that hangs to the goroutines that it waits for, and chooses their lines.
import type { Site } from "@raft-stress/results";
import { readLines } from "@raft-stress/system/files";
import { groupBy } from "@raft-stress/system/groups";
import { type GoFrame, moduleFrames, ownFrames } from "./frames.ts";
import { type Goroutine, hasFrame } from "./goroutines.ts";
import { isNetwork, siteOf } from "./sites.ts";
import { holderOf } from "./waits.ts";

/** A goroutine that another one may be waiting for. `link` states what connects them. */
export interface Awaited {
  readonly goroutine: Goroutine;
  readonly link: string;
  /** Whether it waits in turn for the goroutine at which the search began. */
  readonly closesCycle?: boolean;
}

/** A goroutine without work waits in one of these ways, often since the program began. */
export const mayBeIdle = (wait: string) => /^(?:chan receive|select|IO wait|sync\.Cond)/.test(wait);

/** A run in real time has only Go's whole minutes. */
const blockedMs = ({ state, waitedMs, minutes }: Goroutine) =>
  state.startsWith("sleep") ? 0 : waitedMs || minutes * 60_000;

export const isInHashicorp = ({ frames }: Goroutine, method: string) =>
  frames.some(({ name }) => name.endsWith(`/raft.${method}`));

/**
 * The runtime knows who holds a lock, and who last used a channel. A result, a future or a
 * WaitGroup is usually completed by a goroutine that one of the waiter's open calls has started.
 * The futures of hashicorp/raft are completed by its own goroutines, which matter only while the
 * user's code holds them up.
 */
function directlyAwaited(waiter: Goroutine, all: readonly Goroutine[]): readonly Awaited[] {
  const linked = (link: string, matches: (other: Goroutine) => boolean) =>
    all.filter(matches).map((goroutine) => ({ goroutine, link }));
  if (waiter.holders.length > 0) {
    const holder = holderOf(waiter);
    return linked(`has held the lock since ${holder.line}`, ({ id }) => id === holder.id);
  }
  if (!/^(?:chan |select|sync\.(?:Cond|WaitGroup)|semacquire)/.test(waiter.state)) return [];
  if (/no cases|nil chan/.test(waiter.state)) return [];
  if (isInHashicorp(waiter, "(*deferError).Error"))
    return linked(
      "completes the futures of hashicorp/raft",
      (it) => isInHashicorp(it, "(*Raft).runFSM") && moduleFrames(it.frames).length > 0,
    );
  const user = linked(
    "last used the awaited channel",
    (it) => it.id === waiter.partner && it !== waiter,
  );
  if (user.length > 0) return user;
  const children = linked("started by a waiting goroutine", ({ parent }) => parent === waiter.id);
  const ofOpenCalls = children.filter(({ goroutine }) => hasFrame(waiter, goroutine.creator));
  // A helper such as errgroup's Go returns at once.
  const isOfGroup = ({ goroutine }: Awaited) => /Group\)\.Go$/.test(goroutine.creator);
  return [...ofOpenCalls, ...children.filter(isOfGroup)];
}

/** Returns the goroutines that `first` waits for, directly or not, each after its waiter. */
export function awaitedBy(first: Goroutine, all: readonly Goroutine[]): readonly Awaited[] {
  const found = new Map<Goroutine, Awaited>();
  const visit = (waiter: Goroutine) => {
    for (const each of directlyAwaited(waiter, all)) {
      if (each.goroutine === first || found.has(each.goroutine)) continue;
      // The last user of a channel need not be the only goroutine that could end a wait for it.
      const closesCycle =
        each.goroutine.partner !== first.id &&
        directlyAwaited(each.goroutine, all).some((it) => it.goroutine === first);
      found.set(each.goroutine, { ...each, closesCycle });
      visit(each.goroutine);
    }
  };
  visit(first);
  return [...found.values()];
}

const maxLines = 4;

/**
 * Returns the lines of the goroutines that a test waits for. Others are listed only if they have
 * been blocked for `longMs`, and idle ones only if the test's waits lead nowhere.
 */
export function hangSites(
  test: Goroutine | undefined,
  all: readonly Goroutine[],
  longMs: number,
): readonly Site[] {
  const isLab = all.some(({ server, frames }) => server !== undefined || frames.some(isNetwork));
  const framesOf = ({ frames }: Goroutine) => (isLab ? ownFrames(frames) : moduleFrames(frames));
  const isLong = (goroutine: Goroutine) => blockedMs(goroutine) >= longMs;
  const path = test ? awaitedBy(test, all).filter(({ goroutine }) => framesOf(goroutine)[0]) : [];
  const isOther = (each: Goroutine) =>
    !hasFrame(each, "testing.tRunner") && !path.some(({ goroutine }) => goroutine === each);
  const isIdle = ({ state }: Goroutine) => mayBeIdle(state);
  // The goroutines that a test starts may be idle as well.
  const hasEnd = path.some(({ goroutine }) => !isIdle(goroutine) || !isLong(goroutine));
  const others = all
    .filter((each) => each !== test && isOther(each) && isLong(each) && framesOf(each)[0])
    .filter((each) => !hasEnd || !isIdle(each))
    .toSorted((a, b) => Number(isIdle(a)) - Number(isIdle(b)) || blockedMs(b) - blockedMs(a));
  const listed = [...path, ...others.map((goroutine) => ({ goroutine, link: "" }))];
  return waitSites(listed, framesOf, isLong);
}

/** A goroutine of a real server that is blocked, with all goroutines of its process. */
export interface Waiter {
  readonly goroutine: Goroutine;
  readonly all: readonly Goroutine[];
}

/** Returns the lines of the goroutines that a goroutine of a real server waits for. */
export function awaitedSites({ goroutine, all }: Waiter): readonly Site[] {
  const framesOf = ({ frames }: Goroutine) => moduleFrames(frames);
  const path = awaitedBy(goroutine, all).filter((each) => framesOf(each.goroutine)[0]);
  return waitSites(path, framesOf, (each) => blockedMs(each) >= 1000);
}

/** A goroutine that has not been blocked for long may be polling, so its loop is shown too. */
function waitSites(
  listed: readonly Awaited[],
  framesOf: (goroutine: Goroutine) => readonly GoFrame[],
  isLong: (goroutine: Goroutine) => boolean,
): readonly Site[] {
  const byLine = groupBy(listed, ({ goroutine }) => siteOf("", framesOf(goroutine)[0]!).place);
  return [...byLine.values()].slice(0, maxLines).flatMap(([first, ...more]) => {
    const { goroutine, link, closesCycle } = first!;
    const frames = framesOf(goroutine);
    const seconds = isLong(goroutine) ? blockedMs(goroutine) / 1000 : 0;
    const time = seconds > 0 ? ` for ${seconds.toFixed(1)} s` : "";
    const count = more.length > 0 ? `, one of ${more.length + 1} goroutines` : "";
    const cycle = closesCycle && seconds > 0 ? "; this closes a cycle" : "";
    const wait = `${link && `${link}; `}${goroutine.state}${time}${count}${cycle}`;
    const loops = isLong(goroutine) || link === "" ? [] : frames.flatMap(loopAround).slice(0, 2);
    return [{ ...siteOf("waits", frames[0]!), wait }, ...loops];
  });
}

/** Returns the outermost `for` around a line of a function, by the indentation of gofmt. */
function loopAround({ file, line }: GoFrame): readonly Site[] {
  const lines = readLines(file).slice(0, line);
  let depth = lines.at(-1)?.search(/\S/) ?? 0;
  let found: number | undefined;
  for (let index = lines.length - 2; index >= 0 && depth > 0; index--) {
    const text = lines[index]!;
    const indentation = text.search(/\S/);
    if (indentation === -1 || indentation >= depth || !text.trimEnd().endsWith("{")) continue;
    if (/\bfunc\b/.test(text)) break;
    depth = indentation;
    if (/^\s*for\b/.test(text)) found = index + 1;
  }
  return found === undefined ? [] : [siteOf("loop", { file, line: found })];
}
