// Says what a goroutine that has crashed was doing, and who set the fields in its statements.
import type { Frame } from "../../notes/notes.ts";
import { isAddedOrGo } from "../output/stacks.ts";
import type { Goroutine } from "../output/waits.ts";
import { changesOf, lastEdits, stepsOf } from "./assignments.ts";
import { applierSteps } from "./executions.ts";
import { type Assignment, conditionsText, fieldOf, frameOf, latest, targetOf } from "./paths.ts";
import { type Findings, frameText, ownFrames, type Story, sourceOf } from "./story.ts";
import { isStruct, shown } from "./values.ts";

const mostFields = 4;

/** `message`: that of the panic. */
export function beforeCrash(
  story: Story,
  process: number,
  crashed: Goroutine,
  message: string,
): Findings {
  const own = ownFrames(crashed.frames).slice(0, 3);
  const last = story.notes.findLast(({ goroutine }) => goroutine === `${process}.${crashed.id}`);
  if (last === undefined && crashed.server === undefined) return {};
  // A goroutine of the tester works for a server only until the call returns.
  const isCurrent = ownFrames(last?.callers ?? []).some(({ name }) =>
    crashed.frames.some((frame) => frame.name === name),
  );
  const server = crashed.server ?? (isCurrent || last?.kind === "handle" ? last?.server : null);
  // The cause names the innermost function, which may be that of a logger.
  const innermost = crashed.frames.find(({ name }) => !isAddedOrGo(name));
  const callers = own.filter((frame) => frame !== innermost).map(frameText);
  const facts = callers.length === 0 ? [] : [`called from ${callers.join(", from ")}`];
  if (!server) return { facts };
  const names = new Set(
    own
      .map(statementsOf)
      .join("\n")
      .match(/(?<=\.)\w+/g),
  );
  for (const fixed of ["me", "peers", "persister"]) names.delete(fixed);
  const numbers = message.match(/-?\d+/g)?.map(Number) ?? [];
  const isNamed = (note: Assignment | undefined) =>
    numbers.some(
      (each) => typeof note?.values[3] === "number" && Math.abs(each - note.values[3]) <= 1,
    );
  const byField = new Map<string, Assignment>();
  const changes = changesOf(story, server);
  const elements = new Map(changes.map((note) => [targetOf(note), note]));
  // Of the elements of a list, the one with the number of the message was read.
  for (const note of [...elements.values()].toSorted((a, b) => a.position - b.position)) {
    const field = fieldOf(note);
    if (
      names.has(field) &&
      note.values[3] !== null &&
      (isNamed(note) || !isNamed(byField.get(field)))
    )
      byField.set(field, note);
  }
  const withCut = (note: Assignment) =>
    isStruct(note.values[3])
      ? lastEdits(changes.filter((each) => targetOf(each) === targetOf(note)))
      : [note];
  const occasion =
    last?.kind === "apply"
      ? `after it had received ${shown(last.values[0])}`
      : last && story.occasion(last);
  const { applied } =
    story
      .handlings()
      .findLast(({ request, answer }) => !answer && request.goroutine === last?.goroutine) ?? {};
  return {
    facts: [...(occasion ? [`${story.name(server)} failed ${occasion}`] : []), ...facts],
    steps: [
      ...stepsOf(story, [...byField.values()].slice(-mostFields).flatMap(withCut)),
      ...(applied ? applierSteps(story, applied) : []),
    ],
  };
}

/** A request that violates an invariant ends the run in the goroutine that sends it. */
export function beforeSend(story: Story, process: number, { id, frames }: Goroutine): Findings {
  const [own, caller] = ownFrames(frames);
  if (!own || !frames.some(({ name }) => name.endsWith("(*ClientEnd).Call"))) return {};
  // The skeleton of the lab has a function of two lines for each RPC.
  const isWrapper = /^func /.test(sourceOf({ ...own, line: own.line - 1 }));
  const last = story.notes.findLast(({ goroutine }) => goroutine === `${process}.${id}`);
  const conditions = latest(last ? [...story.wayTo(last), last] : []);
  const role = /role|state|status|leader|candidate|term/i;
  const checks = conditions.filter(
    (note) => role.test(note.values[0]) && frames.some(({ name }) => name === frameOf(note)?.name),
  );
  const found = checks.at(-1);
  const step =
    found && story.step(found, `found before that request: ${conditionsText(checks)}`, true);
  return {
    ...(isWrapper && caller && { place: frameText(caller) }),
    steps: step && last?.kind !== "return" ? [step] : [],
  };
}

/** Returns the statement of a frame, and those that have last assigned its variables. */
function statementsOf(frame: Frame): string {
  const lines = sourceOf(frame, 60).split("\n");
  const before = lines.slice(lines.findLastIndex((line) => line.startsWith("func ")) + 1);
  // The line before a call of panic has its condition.
  const own = before
    .splice(/^(?!\s*if ).*(?:panic|fatal)/i.test(lines.at(-1)!) ? -2 : -1)
    .join("\n");
  const variables = new Set(own.match(/(?<![.\w])[a-z]\w*/g));
  const sources = [...variables].flatMap(
    (name) =>
      before.findLast((line) => new RegExp(`^[\\s\\w,]*\\b${name}\\b[\\s\\w,]*:?= `).test(line)) ??
      [],
  );
  return [own, ...sources].join("\n");
}
