// Names the goroutines of servers that have waited for long, and those that they wait for.
import { type Goroutine, holderOf } from "../output/waits.ts";
import {
  type Findings,
  frameText,
  listed,
  ownFrames,
  type Story,
  seconds,
  sourceOf,
} from "./story.ts";

const longMs = 2000;
/** A leader without a majority keeps its clerks waiting for seconds in runs that pass, too. */
const longInHandlerMs = 20_000;
const mostFacts = 3;

/** A goroutine, the one that it waits for, and so on. */
interface Chain {
  readonly links: readonly Goroutine[];
  /** What is known of the one that the last link waits for. */
  readonly end: string;
}

/** `processes`: the goroutines of each process. `usual`: those of a run that passes. */
export function whoIsStuck(
  story: Story,
  processes: readonly (readonly Goroutine[])[],
  usual: readonly Goroutine[] | undefined,
): Findings {
  const usualPlaces = usual && new Set(usual.filter(frameOf).map(placeOf));
  const chains = processes
    .flatMap((all) => {
      const byId = new Map(all.map((each) => [each.id, each]));
      return all.filter(hasWaited).map((each) => chainFrom(each, byId));
    })
    .filter(({ links }) => links.length > 1 || isUnusual(links[0]!, usualPlaces))
    .toSorted((a, b) => b.links.length - a.links.length);
  // Many goroutines wait for the same one. The longest chain stands for them.
  const byRoot = new Map<string, Chain[]>();
  for (const chain of chains) {
    const isPart = ({ links }: Chain) => links.slice(1).includes(chain.links[0]!);
    if ([...byRoot.values()].some(([longest]) => isPart(longest!))) continue;
    const root = chain.links.at(-1)!.holders.length > 0 ? chain.end : placeOf(chain.links.at(-1)!);
    byRoot.set(root, [...(byRoot.get(root) ?? []), chain]);
  }
  const facts = [...byRoot.values()].map((same) => describe(story, same));
  return { facts: facts.slice(0, mostFacts) };
}

const frameOf = ({ frames }: Goroutine) => ownFrames(frames)[0];
const placeOf = (goroutine: Goroutine) => frameText(frameOf(goroutine)!);

/** Reports whether a test has called the code in which a goroutine waits. */
function isOfTest({ frames }: Goroutine): boolean {
  return frames.some(({ file }) => file.endsWith("test.go"));
}

function hasWaited(goroutine: Goroutine): boolean {
  const { waitedMs, server, state, frames } = goroutine;
  const isInCall = frames.some(({ name }) => name.endsWith("(*ClientEnd).Call"));
  return (
    waitedMs >= longMs &&
    (!server?.[3] || isOfTest(goroutine)) &&
    state !== "sleep" &&
    !isInCall &&
    !!frameOf(goroutine)
  );
}

/** Leaves out the waits that runs have which pass, too. */
function isUnusual(goroutine: Goroutine, usualPlaces: ReadonlySet<string> | undefined): boolean {
  const { holders, frames, server, waitedMs } = goroutine;
  if (holders.length > 0) return true;
  if (server === undefined || server[3])
    return isOfTest(goroutine) && !frames.some(({ name }) => name.includes("Clerk"));
  if (frames.some(({ name }) => name.endsWith("(*Service).dispatch")))
    return waitedMs >= longInHandlerMs;
  return usualPlaces ? !usualPlaces.has(placeOf(goroutine)) : isUnusualKind(goroutine);
}

/**
 * Guesses if no run has passed: usually a loop waits for work, and a goroutine that was started for
 * one RPC waits for ever to hand in a result that is no longer needed.
 */
function isUnusualKind(goroutine: Goroutine): boolean {
  const { state, creator, partner } = goroutine;
  if (!/\.(?:Make|New|Start\w*Server)\w*$/.test(creator)) return false;
  if (state === "chan receive")
    return (
      partner === undefined && !/appl|done|kill|stop|quit|shut/i.test(sourceOf(frameOf(goroutine)!))
    );
  return /^chan send|nil chan|WaitGroup/.test(state);
}

function chainFrom(first: Goroutine, byId: ReadonlyMap<number, Goroutine>): Chain {
  const links = [first];
  for (let last = first; ; last = links.at(-1)!) {
    const holder = last.holders.length > 0 ? holderOf(last) : undefined;
    // A receiver waits for whoever has work.
    const id = holder?.id ?? (last.state === "chan send" ? last.partner : undefined);
    const next = id === undefined ? undefined : byId.get(id);
    if (next && hasWaited(next) && !links.includes(next)) links.push(next);
    else if (holder) return { links, end: lockText(holder.line, next, links) };
    else return { links, end: id !== undefined && !next ? receiverHasEnded : "" };
  }
}

const receiverHasEnded = "the last receiver of that channel has ended";

function lockText(
  line: string,
  holder: Goroutine | undefined,
  links: readonly Goroutine[],
): string {
  if (holder === undefined)
    return `a goroutine took that lock at ${line}, and ended without Unlock`;
  if (holder === links.at(-1)) return `it has itself taken that lock at ${line}`;
  if (links.includes(holder))
    return `the goroutine at ${placeOf(holder)} took that lock at ${line}`;
  const now = frameOf(holder) ? `, and is now at ${placeOf(holder)}` : "";
  return `a goroutine took that lock at ${line}${now}`;
}

function describe(story: Story, chains: readonly Chain[]): string {
  const { links, end } = chains[0]!;
  const [first, ...others] = links as [Goroutine, ...Goroutine[]];
  const alike = chains
    .map(({ links }) => links[0]!)
    .filter((each) => placeOf(each) === placeOf(first));
  const names = alike.map(({ server }) => (server ? story.name(server) : "the test")).toSorted();
  const waited = seconds(Math.min(...alike.map(({ waitedMs }) => waitedMs)));
  const verb = new Set(names).size > 1 ? "have" : "has";
  const parts = others.map((next, i) => {
    const before = links[i]!;
    const who =
      before.holders.length > 0
        ? `the goroutine that took that lock at ${holderOf(before).line}`
        : "the last receiver of that channel";
    return `${who} waits ${waitText(next)}`;
  });
  const start = `${listed(names)} ${verb} waited for ${waited} ${waitText(first)}`;
  return [start, ...parts, ...(end === "" ? [] : [end])].join("; ");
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

function waitText(goroutine: Goroutine): string {
  const purpose = purposes.find(([state]) => state.test(goroutine.state))?.[1];
  return `at ${placeOf(goroutine)} ${purpose ?? `in ${goroutine.state}`}`;
}
