// Summarises the requests to a service that have not succeeded at the end of a run.
import type { Note, ServerLabel } from "../../notes/notes.ts";
import { applierSteps, isAboutState } from "./executions.ts";
import {
  assignmentStep,
  conditionsStep,
  decisionIn,
  isCondition,
  latest,
  lifeUntil,
  withDecision,
  writersOf,
} from "./paths.ts";
import {
  type Findings,
  groupOf,
  type Handling,
  indexOf,
  isOfRaft,
  isSame,
  listed,
  placeOf,
  requestText,
  type Step,
  type Story,
  seconds,
} from "./story.ts";
import { isRefusal, keyOf, shown } from "./values.ts";

/** Fewer calls, or calls for a shorter time, also occur during an election. */
const leastCalls = 10;
const leastMs = 3000;
const mostMethods = 2;

/** The calls with the same arguments since the last one that has succeeded. */
interface Repeated {
  readonly first: Note<"call">;
  last: Note<"call">;
  readonly replies: string[];
}

const requestKey = ({ values: [method, args] }: Note<"call" | "handle">) =>
  `${method.split(".").at(-1)} ${keyOf(args)}`;

export function endlessRetries(story: Story): Findings {
  const endMs = story.notes.at(-1)?.atMs ?? 0;
  const byMethod = new Map<string, Repeated[]>();
  for (const each of repeatedCalls(story)) {
    const { first, last, replies } = each;
    if (replies.length < leastCalls || last.atMs - first.atMs < leastMs) continue;
    if (last.atMs < endMs - leastMs) continue;
    byMethod.set(first.values[0], [...(byMethod.get(first.values[0]) ?? []), each]);
  }
  // A clerk that waits for a server that waits is the less telling one.
  const groups = [...byMethod.values()].toSorted(
    ([a], [b]) => Number(a!.first.server === null) - Number(b!.first.server === null),
  );
  const told = groups.slice(0, mostMethods);
  return {
    facts: told.flatMap((same) => describe(story, same)),
    steps:
      told.map(([each]) => refusalSteps(story, each!.first)).find(({ length }) => length > 0) ?? [],
  };
}

/** A handler that polls or wakes up now and then never waits for long in one place. */
export function unanswered(story: Story): Findings {
  const endMs = story.notes.at(-1)?.atMs ?? 0;
  const recent = story.notes.filter(({ atMs }) => atMs > endMs - 1000);
  const active = new Map(recent.filter(isCondition).map((note) => [note.goroutine, note]));
  const { request, start } =
    story
      .handlings()
      .find(
        ({ request, answer }) =>
          !answer && request.atMs < endMs - 1000 && active.has(request.goroutine),
      ) ?? {};
  if (request === undefined) return {};
  const began =
    start &&
    story.step(
      start,
      `got index ${start.values[1]} in term ${start.values[2]} for it from Start`,
      true,
    );
  return {
    facts: [
      `${story.name(request.server)} has not answered ${requestText(request)} ` +
        `for ${seconds(endMs - request.atMs)}`,
    ],
    steps: [...(began ? [began] : []), conditionsStep(story, active.get(request.goroutine)!)],
  };
}

function handlingsOf(story: Story, first: Note<"call">): readonly Handling[] {
  const key = requestKey(first);
  return story
    .handlings()
    .filter(({ request }) => request.atMs >= first.atMs && requestKey(request) === key);
}

/** Shows where a request was last refused by the server that got furthest with it. */
function refusalSteps(story: Story, first: Note<"call">): readonly Step[] {
  const endMs = story.notes.at(-1)!.atMs;
  const answered = handlingsOf(story, first).filter(
    ({ answer }) => answer && answer.atMs > endMs - 2 * leastMs,
  );
  const leaderOf = ({ server }: Note) =>
    story
      .all("call")
      .findLast(
        (call) =>
          /^Raft\.(?!.*vote)/i.test(call.values[0]) &&
          groupOf(call.server ?? server!) === groupOf(server!),
      )?.server;
  const leader = answered.at(-1)?.request.server ? leaderOf(answered.at(-1)!.request) : undefined;
  const leads = ({ request }: Handling) => isSame(request.server, leader ?? null);
  const recent = answered.slice(-20);
  const { request, start, answer, applied } =
    recent.findLast(({ start }) => start) ?? recent.findLast(leads) ?? recent.at(-1) ?? {};
  if (request === undefined || answer === undefined) return [];
  const decision = decisionIn(story, story.wayFrom(request));
  const refusal = `answered ${request.values[0]} with ${shown(answer.values[1])}`;
  // A condition may call a function that compares the fields.
  const read = latest(decision ? story.wayTo(decision.note) : []).slice(-3);
  return [
    ...writersOf(story, read)
      .slice(-3)
      .map((note) => assignmentStep(story, note)),
    ...(applied ? applierSteps(story, applied) : []),
    withDecision(story.step(answer, refusal), decision),
    ...(start || !leader ? [] : pollingSteps(story, leader, answer.atMs)),
  ];
}

/**
 * A server that refuses at once waits for a change that one of its loops should make. Shows the
 * condition of such a loop whose field has changed last.
 */
function pollingSteps(story: Story, server: ServerLabel, atMs: number): readonly Step[] {
  const recent = lifeUntil(story, server).filter((note) => note.atMs > atMs - 1000);
  const serving = new Set(
    recent
      .filter(({ kind }) => kind === "handle" || kind === "apply")
      .map((note) => note.goroutine),
  );
  const polled = recent
    .filter(isCondition)
    .filter((note) => !serving.has(note.goroutine) && !story.isInRaft(note) && isAboutState(note));
  // A loop over shards finds most of them in order.
  const byText = new Map(
    polled
      .toSorted((a, b) => Number(a.kind === "true") - Number(b.kind === "true"))
      .map((note) => [note.values[0], note]),
  );
  const [found] = [...byText.values()]
    .flatMap((note) => writersOf(story, [note]).map((writer) => ({ note, writer })))
    .toSorted(
      (a, b) =>
        b.writer.position - a.writer.position ||
        Number(b.note.kind === "true") - Number(a.note.kind === "true"),
    );
  return found ? [assignmentStep(story, found.writer), conditionsStep(story, found.note)] : [];
}

function repeatedCalls(story: Story): Iterable<Repeated> {
  const repeated = new Map<string, Repeated>();
  const pending = new Map<string, string>();
  for (const note of story.notes) {
    if (note.kind === "call" && !isOfRaft(note)) {
      const key = `${note.server} ${requestKey(note)}`;
      if (!repeated.has(key)) repeated.set(key, { first: note, last: note, replies: [] });
      repeated.get(key)!.last = note;
      pending.set(note.goroutine, key);
    } else if (note.kind === "return" && pending.has(note.goroutine)) {
      const key = pending.get(note.goroutine)!;
      const [, hasReply, reply] = note.values;
      pending.delete(note.goroutine);
      if (hasReply && !isRefusal(reply)) repeated.delete(key);
      else repeated.get(key)?.replies.push(hasReply ? shown(reply) : "no reply");
    }
  }
  return repeated.values();
}

function describe(story: Story, all: readonly Repeated[]): readonly string[] {
  const { first, last, replies } = all[0]!;
  const counts = new Map<string, number>();
  for (const reply of replies) counts.set(reply, (counts.get(reply) ?? 0) + 1);
  const results = [...counts].toSorted((a, b) => b[1] - a[1]);
  const others = all.length > 1 ? ` (and ${counted(all.length - 1, "other request")} like it)` : "";
  return [
    `${story.name(first.server)} has repeated ${requestText(first)} for ` +
      `${seconds(last.atMs - first.atMs)}${others} at ${placeOf(first)}: ` +
      listed(results.map(([reply, count]) => `${counted(count, "time")} ${reply}`)),
    ...atTheLeader(story, first),
  ];
}

/** Says what became of the commands that a request has made. */
function atTheLeader(story: Story, first: Note<"call">): readonly string[] {
  const started = handlingsOf(story, first).filter(({ start }) => start !== undefined);
  const { start, answer, applied } =
    started.findLast((each) => each.answer) ?? started.at(-1) ?? {};
  if (start === undefined) return [];
  const name = story.name(start.server);
  const times = started.filter(
    (each) =>
      each.applied && keyOf(each.applied.values[0].Command) === keyOf(each.start!.values[0]),
  ).length;
  const top = story
    .all("apply", start.server)
    .map(indexOf)
    .findLast((each) => each !== undefined);
  const index = start.values[1];
  const fate =
    applied === undefined
      ? `has not received that index (its last is ${top ?? "none"})`
      : `received that index ${Math.max(0, Math.round(applied.atMs - start.atMs))} ms later`;
  const reply = answer
    ? `answered ${shown(answer.values[1])} after ${Math.round(answer.atMs - start.atMs)} ms`
    : "has not answered";
  return [
    `Start has accepted this request ${counted(started.length, "time")} (${placeOf(start)}), and ` +
      `Raft has delivered it to that server ${counted(times, "time")}. ` +
      `With index ${index}, ${name} ${fate}, and ${reply}`,
  ];
}

function counted(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? "" : "s"}`;
}
