// Guesses who holds a lock from stacks and sources. The holder is not recorded in real time.

import type { NewFailure } from "@raft-stress/results";
import { readLines } from "@raft-stress/system/files";
import { callText, isGoFrame, positionOf, type StackCall } from "./frames.ts";
import type { Goroutine } from "./goroutines.ts";
import { deadlockOf } from "./waits.ts";

/** Reports whether a goroutine has waited for a lock for a minute or longer. */
const isLongBlockedOnLock = (goroutine: Goroutine): boolean =>
  isInMutex(goroutine) && goroutine.minutes > 0;

const isInMutex = ({ state }: Goroutine) => /^sync\.(?:RW)?Mutex\.R?Lock\b/.test(state);
/** Matches the state of a goroutine that waits for others, and holds its locks meanwhile. */
const blockedState = /^(?:chan send|chan receive|sync\.WaitGroup\.Wait)\b/;

/**
 * Describes where the test's goroutine, `own`, has waited minutes for a lock, and which goroutine
 * may hold it. Returns undefined if there is no such deadlock.
 */
export function guessedDeadlock(
  own: Goroutine | undefined,
  all: readonly Goroutine[],
): NewFailure | undefined {
  const [blocked] = own !== undefined && isLongBlockedOnLock(own) ? methodsOf(own) : [];
  if (blocked === undefined) return undefined;
  const others = all.flatMap((goroutine) => {
    const calls = methodsOf(goroutine).filter((call) => receiverOf(call) === receiverOf(blocked));
    return goroutine === own || calls.length === 0 ? [] : [{ goroutine, calls }];
  });
  const deadlock = (kind: string, guess: string, holder?: StackCall) =>
    deadlockOf(
      kind,
      `the test waits for a lock in ${callText(blocked)}; ${guess}`,
      positionOf(blocked),
      holder && positionOf(holder),
    );
  const mutex = lockCall.exec(linesUpTo(blocked)?.at(-1) ?? "")?.[1];
  const takesLock = (call: StackCall) => mayAcquire(call, mutex);
  const waiting = others.find(
    ({ goroutine, calls }) => blockedState.test(goroutine.state) && calls.some(takesLock),
  );
  const reentrant = others.find(
    ({ goroutine, calls }) => isInMutex(goroutine) && calls.slice(1).some(takesLock),
  );
  if (waiting !== undefined) {
    const [operation] = blockedState.exec(waiting.goroutine.state)!;
    const holder = waiting.calls[0]!;
    const guess = `${callText(holder)} may have it, and waits in ${operation}`;
    return deadlock("holder-blocked", guess, holder);
  }
  if (reentrant === undefined)
    return deadlock("holder-ended", "a function may have returned without Unlock");
  const [inner, outer] = reentrant.calls as [StackCall, StackCall];
  const guess = `${callText(outer)} may have it, and calls ${inner.name.split(".").at(-1)}`;
  return deadlock("own-lock", guess, outer);
}

/** Returns the address of the receiver in `raft.(*Raft).Start(0x6a01c0, ...)`. */
function receiverOf({ name, args }: StackCall): string | undefined {
  return /\(\*\w+\)\.\w+$/.test(name) ? /^0x[0-9a-f]+/.exec(args)?.[0] : undefined;
}

/** Returns the calls of methods whose receiver is known, the innermost first. */
function methodsOf({ frames }: Goroutine): readonly StackCall[] {
  return frames.filter((call) => !isGoFrame(call) && receiverOf(call) !== undefined);
}

/** Matches `rf.mu.Lock()`, with the name of the mutex. */
const lockCall = /(\w+)\.R?Lock\(\)/;

/**
 * Reports whether a function may acquire a mutex before its current line, directly or through a
 * helper such as `rf.lock()`. If the name of the mutex is unknown, any mutex counts.
 */
function mayAcquire(call: StackCall, mutex: string | undefined): boolean {
  return (linesUpTo(call) ?? ["lock()"]).some(
    (text) =>
      /(?<!un|b|c)lock\(/i.test(text) &&
      (mutex === undefined || !/\.[\w[\]]+\.R?Lock\(/.test(text) || text.includes(`.${mutex}.`)),
  );
}

/**
 * Returns a function's source lines up to the current line; undefined if the file cannot be read.
 */
function linesUpTo(call: StackCall): readonly string[] | undefined {
  const all = readLines(call.file);
  if (all.length === 0) return undefined;
  const lines = all.slice(0, call.line);
  return lines.slice(lines.findLastIndex((text) => text.startsWith("func ")));
}
