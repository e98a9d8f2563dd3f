import { createInterface } from "node:readline/promises";
import type { StateDetail, TraceEntry } from "@raft-stress/harness";
import { formatSeconds, machineName } from "@raft-stress/harness/results";
import { exitCodes } from "../terminal/exit-codes.ts";
import { createPaints, type Output } from "../terminal/output.ts";
import { type DebuggedRun, runDebugged } from "../workers/debugged-run.ts";

/**
 * Prints a run event by event, starting at `first`: the messages that arrived, the changes of the
 * server's state, and what it sent and persisted. In a terminal, waits for the Enter key before
 * each event. Returns the exit status.
 */
export async function printSteps(run: DebuggedRun, first: number, output: Output): Promise<number> {
  const { entries = [], failure, events } = (await runDebugged(run, undefined)).result;
  const paint = createPaints(output.colour.print);
  const causes = new Set(
    failure?.explanation?.steps.filter(({ isCause }) => isCause).map(({ event }) => event),
  );
  const shown = eventTexts(entries).map(({ event, lines: [head, ...rest] }) => ({
    event,
    text: [paint.bold(`${head}${causes.has(event) ? "  <- cause" : ""}`), ...rest].join("\n"),
  }));
  const start = indexOfEvent(first, shown);
  if (process.stdin.isTTY && process.stdout.isTTY) await printOnDemand(shown, start, output);
  else for (const { text } of shown.slice(start)) output.print(text);
  const end = failure === undefined ? "passed" : `failed: ${failure.reason}`;
  output.print(`The run has ${events} events and ${end}`);
  return failure === undefined ? exitCodes.passed : exitCodes.failed;
}

interface EventText {
  readonly event: number;
  readonly text: string;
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

/** Returns the events with trace entries. Each has a heading, and a line for each entry. */
function eventTexts(
  entries: readonly TraceEntry[],
): readonly { readonly event: number; readonly lines: readonly string[] }[] {
  const states = new Map<number, StateDetail>();
  const events: { event: number; lines: string[] }[] = [];
  let owner: number | undefined;
  for (const { event, atMs, server, topic, text, detail } of entries) {
    if (events.at(-1)?.event !== event) {
      const ownerName = server < 0 ? "test" : machineName(server);
      owner = server;
      events.push({ event, lines: [`#${event}  ${formatSeconds(atMs)}  ${ownerName}`] });
    }
    const before = states.get(server);
    if (detail?.kind === "state") states.set(server, detail);
    const shown = detail?.kind === "state" && before ? changesText(before, detail) : text;
    // An event of the test may change several servers.
    const serverPrefix = server >= 0 && owner !== server ? `${machineName(server)} ` : "";
    if (shown !== "") events.at(-1)!.lines.push(`    ${topic} ${serverPrefix}${shown}`);
  }
  return events;
}

const stateFields = [
  "role",
  "currentTerm",
  "votedFor",
  "commitIndex",
  "lastApplied",
  "firstIndex",
  "lastIndex",
  "lastTerm",
] as const;

/** Describes a change of state, such as `role candidate -> leader, commitIndex 3 -> 4`. */
function changesText(before: StateDetail, after: StateDetail): string {
  return stateFields
    .filter((name) => before[name] !== after[name])
    .map((name) => `${name} ${before[name] ?? "none"} -> ${after[name] ?? "none"}`)
    .join(", ");
}
