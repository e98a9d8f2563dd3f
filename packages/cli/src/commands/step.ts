import { createInterface } from "node:readline/promises";
import { entryLines } from "@raft-stress/debugging";
import { createPaints } from "@raft-stress/report/outputs";
import { explainingSteps } from "@raft-stress/results";
import type { SteppedRun } from "@raft-stress/runner";
import { exitCodes } from "@raft-stress/system/exit-codes";
import type { Output } from "../terminal/output.ts";

/**
 * Prints the timeline of a run event by event, starting at `first`. In a terminal, waits for the
 * Enter key before each event. Returns the exit status.
 */
export async function printSteps(run: SteppedRun, first: number, output: Output): Promise<number> {
  const { failure, events, timeline } = run;
  const paint = createPaints(output.colour.print);
  const causes = new Set(
    explainingSteps(failure)
      .filter(({ isCause }) => isCause)
      .map(({ event }) => event),
  );
  const shown: EventText[] = [];
  // Conditions and returns would make an event several screens long; `logs --code` shows them.
  const entries = timeline.entries.filter(({ topic }) => topic !== "COND" && topic !== "LINE");
  for (const [i, line] of entryLines(timeline, entries, { paint, isWhole: false }).entries()) {
    const { event } = entries[i]!;
    if (shown.at(-1)?.event === event) shown.at(-1)!.text += `\n${line}`;
    else
      shown.push({ event, text: causes.has(event) ? `${line}  ${paint.red("<- needed")}` : line });
  }
  const start = indexOfEvent(first, shown);
  if (process.stdin.isTTY && process.stdout.isTTY) await printOnDemand(shown, start, output);
  else for (const { text } of shown.slice(start)) output.print(text);
  const end = failure === undefined ? "passed" : `failed: ${failure.reason}`;
  output.print(`The run has ${events} events and ${end}`);
  return failure === undefined ? exitCodes.passed : exitCodes.failed;
}

interface EventText {
  readonly event: number;
  text: string;
}

function indexOfEvent(event: number, shown: readonly EventText[]): number {
  const index = shown.findIndex((one) => one.event >= event);
  return index < 0 ? shown.length : index;
}

async function printOnDemand(
  shown: readonly EventText[],
  start: number,
  output: Output,
): Promise<void> {
  output.print("Enter: next event; a number: go to that event; q: quit");
  const terminal = createInterface({ input: process.stdin, output: process.stdout });
  // Ctrl-C and Ctrl-D also quit.
  const closed = new Promise<string>((resolve) => terminal.once("close", () => resolve("q")));
  for (let index = start; index < shown.length; index++) {
    output.print(shown[index]!.text);
    const answer = (await Promise.race([terminal.question(""), closed])).trim();
    if (answer.startsWith("q")) break;
    if (/^#?\d+$/.test(answer)) index = indexOfEvent(Number(answer.replace("#", "")), shown) - 1;
  }
  terminal.close();
}
