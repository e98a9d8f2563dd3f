// Follows the wait-for relation between goroutines.
import {
  type CodePosition,
  idAt,
  type NewFailure,
  type Verdict,
  verdict,
  withFormer,
} from "@raft-stress/results";
import { innermost, innermostText } from "./frames.ts";
import type { Goroutine, Holder } from "./goroutines.ts";

/** A chain of goroutines, each of which waits for the next. */
export interface WaitChain {
  readonly links: readonly Goroutine[];
  /**
   * Why the chain ends: the goroutine that the last link waits for has `ended`, is that link
   * `itself`, is an earlier link (`cycle`), was rejected by `isFollowed` (`busy`), or was not
   * recorded (`unknown`).
   */
  readonly end: "ended" | "itself" | "cycle" | "busy" | "unknown";
  /** The goroutine that the last link waits for, unless it has exited or is unknown. */
  readonly other?: Goroutine;
}

/** Returns the holder of the lock that a goroutine waits for. It must have holders. */
export function holderOf({ id, holders }: Goroutine): Holder {
  // A writer that waits for readers is itself listed as a holder.
  return holders.find((holder) => holder.id !== id) ?? holders[0]!;
}

/**
 * Follows a goroutine to the holder of the lock that it waits for, or to the last receiver of the
 * channel that it sends to. A blocked receiver waits for no particular sender, so it ends the
 * chain.
 */
export function followWaits(
  first: Goroutine,
  all: readonly Goroutine[],
  isFollowed: (next: Goroutine) => boolean = () => true,
): WaitChain {
  const links = [first];
  for (let last = first; ; last = links.at(-1)!) {
    const receiver = last.state === "chan send" ? last.partner : undefined;
    const id = last.holders.length > 0 ? holderOf(last).id : receiver;
    if (id === undefined) return { links, end: "unknown" };
    const other = all.find((each) => each.id === id);
    if (other === undefined) return { links, end: "ended" };
    if (other === last) return { links, end: "itself", other };
    if (links.includes(other)) return { links, end: "cycle", other };
    if (!isFollowed(other)) return { links, end: "busy", other };
    links.push(other);
  }
}

/** Follows a goroutine through locks alone. */
export function followLocks(first: Goroutine, all: readonly Goroutine[]): WaitChain {
  return followWaits(first, all, ({ holders }) => holders.length > 0);
}

/**
 * Reports whether the waits that begin at a goroutine lead in a circle or to nobody. Any timer may
 * lead to the end of other waits, such as a receive or a select.
 */
function neverContinues(first: Goroutine, all: readonly Goroutine[]): boolean {
  const { links, end } = followWaits(first, all);
  return end !== "unknown" || /^chan send|\((?:nil chan|no cases)\)/.test(links.at(-1)!.state);
}

/**
 * Creates a deadlock failure. `kind` names the check, and `positions` are the source locations that
 * `sentence` mentions.
 */
export function deadlockOf(
  kind: string,
  sentence: string,
  ...positions: readonly (CodePosition | undefined)[]
): NewFailure {
  const cause = `deadlock: ${sentence}`;
  return { id: idAt(`deadlock/${kind}`, ...positions), cause, reason: cause };
}

/** Explains why the lock that `first` waits for is never released. `first` must have holders. */
export function lockDeadlock(first: Goroutine, all: readonly Goroutine[]): NewFailure {
  const { links, end, other } = followLocks(first, all);
  const place = ({ frames }: Goroutine) => innermostText(frames);
  const { line } = holderOf(links.at(-1)!);
  const acquiredAt = { location: line };
  if (other === undefined) {
    const sentence = `a goroutine took a lock at ${line}, and ended without Unlock`;
    return deadlockOf("holder-ended", sentence, acquiredAt);
  }
  if (end === "itself") {
    const sentence = `${place(other)} waits for a lock that it took at ${line}`;
    return deadlockOf("own-lock", sentence, innermost(other.frames), acquiredAt);
  }
  if (end === "busy") {
    const sentence = holderSentence(other, line);
    return deadlockOf("holder-blocked", sentence, innermost(other.frames), acquiredAt);
  }
  const waits = links
    .slice(links.indexOf(other))
    .map((each) => ({
      text: `${place(each)} waits for the lock of ${holderOf(each).line}`,
      positions: [innermost(each.frames), { location: holderOf(each).line }],
    }))
    .toSorted((a, b) => (a.text < b.text ? -1 : 1));
  const sentence = waits.map(({ text }) => text).join(", and ");
  return deadlockOf("cycle", sentence, ...waits.flatMap(({ positions }) => positions));
}

function holderSentence({ frames, state }: Goroutine, acquiredAt: string): string {
  return `${innermostText(frames)} waits (${state}) with the lock that it took at ${acquiredAt}`;
}

/** Judges a run that ran out of time while `first` waited for a lock. It must have holders. */
export function lockVerdict(
  first: Goroutine,
  all: readonly Goroutine[],
  isAllBlocked: boolean,
): Verdict {
  const deadlock = lockDeadlock(first, all);
  if (isAllBlocked || neverContinues(first, all)) return verdict("deadlock", deadlock);
  const { links, other } = followLocks(first, all);
  const id = { ...deadlock.id, check: "timeout/lock-held" };
  const cause = `out of time while ${holderSentence(other!, holderOf(links.at(-1)!).line)}`;
  return verdict("timeout", withFormer({ id, cause }, "provenDeadlock", deadlock));
}
