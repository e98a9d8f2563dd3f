// Parses the goroutine stacks that Go prints at a panic or a signal. The simulated runtime adds
// which goroutine each one waits for; see waits.go in runtime/library/runtime.
import { callsIn, decodeLabel, type GoFrame, type ServerLabel, type StackCall } from "./frames.ts";

export interface Goroutine {
  readonly id: number;
  /** As Go prints it, such as `chan send`. */
  readonly state: string;
  /** The wait time that Go prints, in whole minutes. */
  readonly minutes: number;
  /** Whether it belongs to a bubble of `testing/synctest`. */
  readonly isInBubble: boolean;
  /** The innermost first. */
  readonly frames: readonly StackCall[];
  /** The function that started it; empty for the main goroutine. */
  readonly creator: string;
  /** The goroutine that started it. Go prints this since version 1.21. */
  readonly parent?: number | undefined;
  /**
   * The lab server that it belongs to. This and the following fields are known only in native runs.
   */
  readonly server: ServerLabel | undefined;
  readonly waitedMs: number;
  /** The goroutine that last used the other end of the channel that this one waits on. */
  readonly partner: number | undefined;
  /** The goroutines that hold the lock that this one waits for. */
  readonly holders: readonly Holder[];
  /** Where the channel was closed, if the goroutine's last panic was caused by a closed channel. */
  readonly closedAt?: Pick<GoFrame, "file" | "line">;
}

export interface Holder {
  readonly id: number;
  /** Where it took the lock: `raft.go:27`. */
  readonly line: string;
}

/** Matches `goroutine 7 [chan send, 2 minutes]:`. After a signal, Go adds `gp=0x1 m=nil`. */
const heading = /^goroutine (\d+) (?:\w+=\S+ )*\[([^\n]*?)\](?: \{.*\})?:\r?$/gm;

/** Returns the goroutines in the output of one process, in the order in which Go printed them. */
export function parseGoroutines(text: string): readonly Goroutine[] {
  const headings = [...text.matchAll(heading)];
  return headings.map(({ 1: id, 2: status, index }, i) => {
    const [stack] = text.slice(index, headings[i + 1]?.index).split(/\n\r?\n/, 1) as [string];
    const label = /^server: (\["\w+",-?\d+,-?\d+,(?:true|false)\])$/m.exec(stack)?.[1];
    const holders = stack.matchAll(/^lock: taken by goroutine (\d+) at .*?([^/]+:\d+)$/gm);
    const closer = /^channel: closed by goroutine \d+ at (.*):(\d+)$/m.exec(stack);
    return {
      id: Number(id),
      state: status!.split(/,| labels:/)[0]!,
      minutes: Number(/, (\d+) minutes/.exec(status!)?.[1] ?? 0),
      isInBubble: /, synctest (?:bubble|group) /.test(status!),
      frames: callsIn(stack),
      creator: /^created by (\S+)/m.exec(stack)?.[1] ?? "",
      parent: Number(/^created by \S+ in goroutine (\d+)/m.exec(stack)?.[1]) || undefined,
      server: label === undefined ? undefined : decodeLabel(JSON.parse(label)),
      waitedMs: Number(/^waited: (\d+) ms$/m.exec(stack)?.[1] ?? 0),
      partner: Number(/^channel: last used by goroutine (\d+)$/m.exec(stack)?.[1]) || undefined,
      holders: Array.from(holders, ([, id, line]) => ({ id: Number(id), line: line! })),
      ...(closer && { closedAt: { file: closer[1]!, line: Number(closer[2]) } }),
    };
  });
}

/** The simulation lets a busy loop sleep now and then, so that time passes. */
export function isPausedInLoop({ frames }: Goroutine): boolean {
  return frames.some(({ name }) => /\.(?:[rR]aftStressLoop|RaftStressPauseLoop)$/.test(name));
}

/** Reports whether a function of this name, such as `testing.tRunner`, is on the stack. */
export function hasFrame({ frames }: Goroutine, name: string): boolean {
  return frames.some((frame) => frame.name === name);
}
