// Parses the headings that the simulated runtime prints before each process's stacks; see
// stacks_linux.go in packages/engine/runtime/library/runtime.
import { type Goroutine, goPanicOffset, hasFailed, parseGoroutines } from "@raft-stress/go-output";

/** What a process printed when it crashed or called log.Fatal or os.Exit, or when the run ended. */
export interface ProcessStacks {
  readonly kind: "CRASH" | "FATAL" | "EXIT" | "STACKS";
  readonly process: number;
  /** For example `S1 (raft1d)` or `counterd (process 2)`; undefined for the test's own process. */
  readonly server: string | undefined;
  /** The run's output before this heading, and the output from it to the next heading. */
  readonly before: string;
  readonly text: string;
}

const heading = /\n--- (CRASH|FATAL|EXIT|STACKS): process (\d+)(?: \((\S+)\))?: (\S*).*\n/g;

export function processStacks(output: string): readonly ProcessStacks[] {
  const found = [...output.matchAll(heading)];
  return found.map(({ 0: line, 1: kind, 2: number, 3: name, 4: path, index }, i) => {
    const program = path!.split("/").at(-1)!;
    const server = name === undefined ? `${program} (process ${number})` : `${name} (${program})`;
    return {
      kind: kind as ProcessStacks["kind"],
      process: Number(number),
      server: number === "0" ? undefined : server,
      before: output.slice(0, index),
      text: output.slice(index + line.length, found[i + 1]?.index),
    };
  });
}

/** Returns the output without the stacks that servers print at the end of a run. */
export function withoutServerStacks(output: string): string {
  const first = processStacks(output).find(({ kind, server }) => kind === "STACKS" && server);
  return first?.before ?? output;
}

/** On WebAssembly, a stopped test's own stacks have a heading, which Go's time limit lacks. */
export function withoutOwnHeading(output: string): string {
  return output.replace(/\n--- STACKS: process 0\b.*\n/, "\n\n");
}

/** Returns the goroutines of each process whose stacks are in a text. */
export function goroutinesOf(text: string): readonly (readonly Goroutine[])[] {
  const all = processStacks(text).filter(({ kind }) => kind === "STACKS");
  return [all[0]?.before ?? text, ...all.map((each) => each.text)].map(parseGoroutines);
}

/** Returns the process and the goroutine that panicked, or called log.Fatal or os.Exit. */
export function crashIn(
  output: string,
  hasPanicked: boolean,
): readonly [number, Goroutine] | undefined {
  const crash = processStacks(output).find(
    ({ kind, before }) => kind !== "STACKS" && !hasFailed(before),
  );
  const text = crash?.text ?? (hasPanicked ? output.slice(goPanicOffset(output)) : "");
  const [goroutine] = parseGoroutines(text);
  return goroutine && [crash?.process ?? 0, goroutine];
}
