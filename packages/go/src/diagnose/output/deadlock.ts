import { readFileSync } from "node:fs";

/** Matches a method with the address of its receiver: `raft.(*Raft).Start(0x6a01c0, ...)`. */
const method = /^(\S*\(\*\w+\)\.\w+)\((0x[0-9a-f]+)[^\n]*\n\s+(\S+\.go:\d+)/gm;

const inMutex = /^goroutine \d+ \[sync\.(?:RW)?Mutex\.R?Lock\b/;
/** Matches a goroutine that waits for others, and holds its locks meanwhile. */
const inWait = /^goroutine \d+ \[(chan send|chan receive|sync\.WaitGroup\.Wait)\b/;

interface Frame {
  readonly name: string;
  readonly receiver: string;
  readonly place: string;
}

/**
 * Describes where the goroutine of a test has waited for a lock for minutes, and which goroutine
 * may hold that lock. `output` has the stacks that Go prints when a test reaches its time limit.
 * Returns undefined if there is no such deadlock.
 */
export function goDeadlock(output: string, test: string): string | undefined {
  const stacks = output.split("\n\n").filter((stack) => stack.startsWith("goroutine "));
  const own = stacks.find((stack) => stack.includes(`.${test}(`));
  if (own === undefined || !inMutex.test(own) || !/^.*, \d+ minutes/.test(own)) return undefined;
  const [blocked] = framesOf(own);
  if (blocked === undefined) return undefined;
  const others = stacks.flatMap((stack) => {
    const frames = framesOf(stack).filter(({ receiver }) => receiver === blocked.receiver);
    return stack === own || frames.length === 0 ? [] : [{ stack, frames }];
  });
  const sentence = `deadlock: the test waits for a lock in ${show(blocked)}`;
  const mutex = lockCall.exec(linesUpTo(blocked)?.at(-1) ?? "")?.[1];
  const takesLock = (frame: Frame) => takes(frame, mutex);
  const waiting = others.find(({ stack, frames }) => inWait.test(stack) && frames.some(takesLock));
  const twice = others.find(
    ({ stack, frames }) => inMutex.test(stack) && frames.slice(1).some(takesLock),
  );
  if (waiting !== undefined) {
    const operation = inWait.exec(waiting.stack)![1];
    return `${sentence}; ${show(waiting.frames[0]!)} may have it, and waits in ${operation}`;
  }
  if (twice === undefined) return `${sentence}; a function may have returned without Unlock`;
  const [inner, outer] = twice.frames;
  return `${sentence}; ${show(outer!)} may have it, and calls ${inner!.name.split(".").at(-1)}`;
}

/** Returns the user's methods in a stack, the innermost first. */
function framesOf(stack: string): readonly Frame[] {
  return [...stack.matchAll(method)].flatMap(([, name, receiver, place]) =>
    /^(?:internal\/)?(?:sync|reflect|testing|time)\./.test(name!)
      ? []
      : [{ name: name!.split("/").at(-1)!, receiver: receiver!, place: place! }],
  );
}

/** Matches `rf.mu.Lock()`, with the name of the mutex. */
const lockCall = /(\w+)\.R?Lock\(\)/;

/**
 * Reports whether a function may take a mutex above the line that it executes, itself or with a
 * helper such as `rf.lock()`. Without the name of the mutex, any one counts.
 */
function takes(frame: Frame, mutex: string | undefined): boolean {
  return (linesUpTo(frame) ?? ["lock()"]).some(
    (text) =>
      /(?<!un|b|c)lock\(/i.test(text) &&
      (mutex === undefined || !/\.[\w[\]]+\.R?Lock\(/.test(text) || text.includes(`.${mutex}.`)),
  );
}

/** Returns the source of a function up to the line that it executes; undefined if it is missing. */
function linesUpTo({ place }: Frame): readonly string[] | undefined {
  const [, file, line] = /^(.*):(\d+)$/.exec(place)!;
  try {
    const lines = readFileSync(file!, "utf8").split("\n").slice(0, Number(line));
    return lines.slice(lines.findLastIndex((text) => text.startsWith("func ")));
  } catch {
    return undefined;
  }
}

function show({ name, place }: Frame): string {
  return `${name} (${place.split("/").at(-1)})`;
}
