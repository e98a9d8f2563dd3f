// Finds the user's lines for the steps of an explanation that was made from Raft's messages.

import type { Symptom, TraceEntry } from "@raft-stress/harness/explain";
import type { Note } from "../../notes/notes.ts";
import { campaignBehind } from "./assignments.ts";
import {
  assignmentText,
  conditionsText,
  type Decision,
  decisionIn,
  frameOf,
  isLasting,
  latest,
  withDecision,
} from "./paths.ts";
import {
  type Findings,
  isOfRaft,
  lineOf,
  listed,
  placeOf,
  type Step,
  type Story,
} from "./story.ts";
import { shown } from "./values.ts";

const aboutLogs = /log|index|idx/i;

/** The conditions with which a handler should have refused a request. */
const guards: Partial<Record<Symptom["kind"], RegExp>> = {
  oneVote: /vote/i,
  staleRequests: /\.Term\b/,
  logMatching: aboutLogs,
  stateMachineSafety: aboutLogs,
  commitBeforeApply: aboutLogs,
};

/** Without a symptom, the run has made no progress: then the treatment of a reply is added. */
export function withLines(
  story: Story,
  entries: readonly TraceEntry[],
  steps: readonly Step[],
  symptom: Symptom | undefined,
): readonly Step[] {
  const hasReplies = symptom === undefined;
  const guard = symptom && guards[symptom.kind];
  const entryOf = ({ event, server }: Step) =>
    entries.findLast((entry) => entry.event === event && entry.server === server)?.detail;
  /** Returns the note of a stage of a step's call. */
  const noteOf = (step: Step, stage: "request" | "arrival") => {
    const own = entryOf(step);
    if (own === undefined || !("call" in own)) return undefined;
    const { event, server } =
      entries.findLast(({ detail }) => detail?.kind === stage && detail.call === own.call) ?? {};
    return story
      .all(stage === "request" ? "call" : "handle")
      .find((note) => note.event === event && note.server?.[2] === server && isOfRaft(note));
  };
  // Of the steps that are alike, the last one stands for the others.
  const shownSteps = steps.filter((step, i) => !steps.slice(i + 1).some(isLike(step)));
  const lined = shownSteps.map((step) => {
    const kind = entryOf(step)?.kind;
    const call = kind === "request" ? noteOf(step, "request") : undefined;
    if (call) return { ...step, place: placeOf(call) };
    const request = kind === "answer" ? noteOf(step, "arrival") : undefined;
    if (request) {
      const decision = decisionIn(story, story.wayFrom(request));
      const isUnguarded = guard && decision?.conditions.length === 0;
      return withDecision(step, isUnguarded ? withGuards(story, decision.note, guard) : decision);
    }
    const offer = kind === "apply" ? offerOf(story, step) : undefined;
    return offer ? { ...step, place: placeOf(offer) } : step;
  });
  const answered = steps.filter((step) => hasReplies && entryOf(step)?.kind === "answer");
  const replies = answered.slice(-2).flatMap((step) => afterReply(story, noteOf(step, "request")));
  // A RequestVote after the last answered step may be what deposed the leader.
  const campaign = steps
    .filter((step) => hasReplies && answered.every(({ event }) => event < step.event))
    .map((step) => noteOf(step, "request"))
    .findLast((call) => call && /vote/i.test(call.values[0]));
  return [
    ...lined,
    ...(campaign?.kind === "call" ? campaignBehind(story, campaign) : replies.slice(-1)),
  ].toSorted((a, b) => a.event - b.event);
}

/** Counts the requests of Raft by the line that has sent them. */
export function senders(story: Story): Findings {
  const counts = new Map<string, number>();
  for (const call of story.all("call").filter(isOfRaft)) {
    const key = `${call.values[0].replace("Raft.", "")} from ${placeOf(call)}`;
    counts.set(key, (counts.get(key) ?? 0) + 1);
  }
  const [most] = [...counts].toSorted((a, b) => b[1] - a[1]);
  return { facts: most ? [`the servers sent ${most[1]} ${most[0]}`] : [] };
}

/** Returns a statement with some of the conditions that it has got past. */
function withGuards(story: Story, note: Note, guard: RegExp): Decision {
  return {
    note,
    conditions: latest(story.wayTo(note)).filter(({ values }) => guard.test(values[0])),
  };
}

const isLike = (step: Step) => (other: Step) => other.text === step.text;

/** Returns the statement that has sent the ApplyMsg of a step. */
function offerOf(story: Story, { event, server }: Step): Note | undefined {
  // The note of a message comes before its report.
  const applied = story.all("apply").findLast((note) => note.event < event);
  if (applied === undefined || applied.server?.[2] !== server) return undefined;
  const indices = ({ values: [message] }: Note<"apply" | "offer">) =>
    [message.CommandIndex, message.Index, message.SnapshotIndex].join();
  return story
    .all("offer", applied.server)
    .findLast((note) => note.position < applied.position && indices(note) === indices(applied));
}

/** Says what the goroutine of a call did when the reply had arrived. */
function afterReply(story: Story, call: Note | undefined): readonly Step[] {
  const reply = call && story.around(call)[1][0];
  if (reply?.kind !== "return" || !reply.values[1]) return [];
  // A candidate need not do anything about a refusal in its term.
  if (/Granted:false/.test(shown(reply.values[2]))) return [];
  const way = story.wayFrom(reply);
  // Conditions such as `ok` only test whether the RPC has returned a reply.
  const conditions = latest(way).filter(({ values }) => !/^ok$|\(.*reply\)$/i.test(values[0]));
  const changes = way.filter(isLasting).slice(-3);
  const last = changes.at(-1) ?? conditions.at(-1);
  const isHandedOver =
    changes.length === 0 &&
    story
      .all("set", reply.server)
      .some(
        (note) => isLasting(note) && note.position > reply.position && note.atMs < reply.atMs + 1,
      );
  if (last === undefined || frameOf(last) === undefined || isHandedOver) return [];
  const did = changes.length > 0 ? listed(changes.map(assignmentText)) : "assigned no field";
  const before = conditions.filter(({ position }) => position <= last.position);
  const why = before.length === 0 ? "" : `; ${conditionsText(before, last)}`;
  const step = story.step(last, `got the reply ${shown(reply.values[2])} and ${did}${why}`);
  return [{ ...step, place: lineOf(frameOf(last)!) }];
}
