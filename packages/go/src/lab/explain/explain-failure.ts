// Explains the failure of a lab from its trace, its notes and its stacks. The complaint of the test
// says where to begin; way-back.ts chooses the events from there.
import { basename } from "node:path";
import type { RunFailure, TimedVerdict } from "@raft-stress/harness/failure";
import type { RunEnd } from "../../engine/run/runner.ts";
import { lineOf } from "../../verdict/frames.ts";
import { crashIn, goroutinesOf } from "../../verdict/processes.ts";
import { isTesterFile } from "../../verdict/tester-files.ts";
import { isField, type Key, overlap, partsOf } from "../notes/code.ts";
import { type Note, parseNotes } from "../notes/notes.ts";
import type { LabFindings } from "../reader.ts";
import { type Complaint, complaintOf } from "./rules/complaints.ts";
import { divergence } from "./rules/damage.ts";
import { heldLocks } from "./rules/held-locks.ts";
import { explainMessages } from "./rules/messages.ts";
import { labelOf } from "./rules/raft.ts";
import { erasedSnapshot, hasNothingToApply } from "./rules/snapshots.ts";
import { cluesFor } from "./rules/starts.ts";
import { siteFor } from "./slice/causes.ts";
import { type Clues, type Evidence, together } from "./slice/clues.ts";
import { covers, isLasting, keysOf, savedBy } from "./slice/state.ts";
import { frameOf, groupOf, isSame, Story } from "./slice/story.ts";
import { lengthOf } from "./slice/values.ts";
import { goBack, type Reached, type WayBack } from "./slice/way-back.ts";
import { linesOf, nameOf, stepOf, targetOf } from "./words/steps.ts";

/** A block has room for so many lines of facts and steps. A longer step takes two. */
const mostLines = 8;
const mostSteps = 6;
const shortStep = 48;

/**
 * `run` may lack notes. `output` is all that it has printed. `usualStacks` are those of a run of
 * the same test that passes.
 */
export function explainFailure(
  verdict: TimedVerdict,
  run: Pick<RunEnd, "stacks" | "virtualMs" | "startMs"> &
    Pick<LabFindings, "notes" | "entries" | "unreadable">,
  output: string,
  usualStacks?: string,
): TimedVerdict {
  const result = explainMessages(verdict, run.entries ?? [], !run.unreadable?.length);
  const { failure } = result;
  if (failure === undefined || failure.kind === "race") return result;
  const processes = goroutinesOf(run.stacks ?? output);
  const labels = processes.flat().flatMap(({ server }) => (server ? [server] : []));
  // A run goes on for a moment after its violation.
  const last = failure.kind === "violation" ? failure.evidence?.at(-1)?.event : undefined;
  const notes = parseNotes(run.notes ?? "").filter(({ event }) => !last || event < last);
  const hangs = failure.kind === "timeout" || failure.kind === "deadlock";
  const evidence = {
    failure,
    story: new Story(notes, labels, run.entries?.at(-1)?.atMs ?? (hangs ? run.virtualMs : 0)),
    entries: run.entries ?? [],
    crash: crashIn(output, failure.kind === "panic"),
    processes,
    startMs: run.startMs,
    usual: usualStacks === undefined ? undefined : goroutinesOf(usualStacks).flat(),
  };
  const known = hasNothingToApply(evidence) ? { ...evidence, failure: verdict.failure! } : evidence;
  return { ...result, failure: explained(known, complaintOf(failure, output), output) };
}

function explained(evidence: Evidence, complaint: Complaint, output: string): RunFailure {
  const { story, failure } = evidence;
  const isStandstill = complaint.kind === "noProgress" || complaint.kind === "noAnswer";
  const follow = (clues: Clues) => goBack(story, clues, isStandstill);
  const label =
    failure.explanation || failure.kind === "violation" ? labelOf(evidence, 0) : undefined;
  story.namedGroup = label && groupOf(label);
  const seen = cluesFor(complaint, evidence);
  // These count only if the failed check depends on what they have damaged.
  const first = follow(seen);
  const isRead = (key: Key) => keysRead(story, first).some((each) => overlap(each, key));
  const isOnWay = ({ server }: Note) =>
    seen.shown?.some(({ note }) => isSame(note.server, server)) ?? false;
  const isOfState = !isStandstill && failure.kind !== "violation" && first.reached.size > 0;
  const damage = together(
    erasedSnapshot(story, isOnWay),
    isOfState ? divergence(story, isRead) : {},
  );
  const clues = together(damage, seen);
  const way = damage.starts?.length ? follow(clues) : first;
  const { steps, added } = chosen(story, clues, way);
  const complaints = [...new Set(output.match(/^labgob error: .*/gm))].filter((line) => {
    const [, field, type] = /field (\w+) of (\w+)/.exec(line) ?? [];
    return field === undefined || isRead(`${type}.${field}`);
  });
  // What a save lacks matters only for the fields that a restart has lost.
  const lost = added.flatMap(({ note, keys }) => {
    if (note.kind !== "boot") return [];
    const filled = story
      .wayFrom(note)
      .filter(isLasting)
      .filter(({ value }) => lengthOf(value) !== 0);
    const restored = filled.flatMap((each) => keysOf(story, each));
    return [...keys].filter((key) => isField(key) && !covers(story, note, restored, key));
  });
  const saves = [...way.reached.values()].filter(({ keys }) => lost.some((key) => keys.has(key)));
  const remarked = [...added.filter(({ outdates }) => outdates), ...saves];
  const remarks = remarked.flatMap((each) => remarksOn(story, each, lost));
  const told = [clues.sentence ?? "", ...(clues.facts ?? []), ...steps.map(({ text }) => text)];
  const locks = failure.kind === "failed" || isStandstill ? heldLocks(evidence, told) : [];
  const facts = [...locks, ...(clues.facts ?? []), ...remarks.slice(0, 1), ...complaints];
  if (!clues.sentence && facts.length + steps.length === 0) return failure;
  const { place: reported, ...rest } = failure;
  const [said, ...others] = failure.statements ?? [failure.reason];
  const known = failure.explanation ?? { sentence: said!, facts: others };
  const group = label && story.hasGroups ? `In ${groupOf(label)}, ` : "";
  const frame = complaint.kind === "violation" && frameOfViolation(evidence, clues, added);
  const isOwn = !isTesterFile(reported?.split(":")[0] ?? "");
  const place = frame ? `${lineOf(frame)} (${basename(frame.name)})` : isOwn && reported;
  const explanation = {
    sentence: group + (clues.sentence ?? known.sentence),
    facts: [...new Set([...facts, ...(clues.sentence && label ? [] : known.facts)])],
    steps,
  };
  const delivery = failure.plan && failure.kind === "failed" && deliveryOf(story, seen);
  return { ...rest, ...(place && { place }), ...(delivery && { delivery }), explanation };
}

/** The service of a plan is not the user's code, so a debugger stops where Raft has sent. */
function deliveryOf(story: Story, { shown = [] }: Clues): RunFailure["delivery"] {
  const note = shown.at(-1)?.note;
  const frame = note?.kind === "offer" && note.atMs > story.endMs - 1000 && frameOf(note);
  return frame ? { event: note.event, goroutine: note.goroutine, ...frame } : undefined;
}

/** A violation is found where a request is sent, which is often a wrapper of `Call`. */
function frameOfViolation({ story, failure }: Evidence, clues: Clues, added: readonly Reached[]) {
  const { note, keys = [] } = clues.shown?.at(-1) ?? {};
  if (note?.kind !== "call") return undefined;
  // A request only tells of a commit, which has happened before.
  const isCommit =
    failure.symptom?.kind === "commitRule" || failure.symptom?.kind === "durableQuorum";
  const commit = added.find((it) => it.note.kind === "set" && /commit/i.test(it.note.target));
  if (isCommit && commit) return frameOf(commit.note);
  return keys.length > 0 ? linesOf(story, note, keys)[0] : undefined;
}

function keysRead(story: Story, { reached }: WayBack): readonly Key[] {
  const all = [...reached.values()];
  return all
    .flatMap(({ note, keys }) => [...keys, ...(siteFor(story, note, undefined)?.reads ?? [])])
    .filter(isField);
}

/** Returns the steps of the clues and of the most telling notes, which are `added`, in order. */
function chosen(story: Story, clues: Clues, { reached, telling }: WayBack) {
  const shown = [...new Map(clues.shown?.map((each) => [each.note, each])).values()];
  const rows = [
    ...(clues.steps ?? []).map((step) => ({
      step,
      position: story.notes.find(({ event }) => event >= step.event)?.position ?? Infinity,
    })),
    ...shown.map(({ note, keys = [], text }) => ({
      step: stepOf(story, note, [...keys, ...(reached.get(note)?.keys ?? [])], text),
      position: note.position,
    })),
  ];
  const added: Reached[] = [];
  for (const each of telling) {
    const { note, keys } = each;
    const used = rows.reduce((sum, { step }) => sum + (step.text.length > shortStep ? 2 : 1), 0);
    // The clues must not take all the room.
    const isFull = rows.length >= mostSteps || used + (clues.facts?.length ?? 0) >= mostLines;
    if (isFull && added.length >= 2) break;
    const step = stepOf(story, note, [...keys]);
    const isTold = rows.some(
      (row) =>
        row.step.text === step.text ||
        (note.kind === "set" && note.owner === "local" && row.step.place === step.place),
    );
    if (isTold || [...shown, ...added].some((it) => repeats(note, it.note))) continue;
    // The trace has said less of the same event.
    const bare = rows.findIndex((it) => !it.step.place && step.text.startsWith(`${it.step.text},`));
    rows.splice(bare === -1 ? rows.length : bare, 1, { step, position: note.position });
    added.push(each);
  }
  // The note of a message comes before its event.
  rows.sort((a, b) => a.step.atMs - b.step.atMs || a.position - b.position);
  return { steps: rows.map(({ step }) => step), added };
}

/** Reports whether a note needs no step beside `other`. An append is noted with its element. */
function repeats(note: Note, other: Note): boolean {
  if (note === other || note.kind !== "set" || other.kind !== "set") return note === other;
  return other.position === note.position - 1 && other.target.startsWith(`${note.target}[]`);
}

/** Returns what is odd about a note on the way back. */
function remarksOn(story: Story, { note, keys, outdates }: Reached, lost: readonly Key[]) {
  const name = story.name(note.server);
  const checked = outdates && lineOf(frameOf(outdates)!);
  if (outdates?.kind === "make" && note.kind === "set")
    return [
      `${name} built the message at ${checked}, and set ${targetOf(note)} before it was sent`,
    ];
  if (outdates && note.kind === "set")
    return [`${name} checked ${targetOf(note)} at ${checked}, but it changed before ${name} acted`];
  if (note.kind !== "save" && note.kind !== "snapshot") return [];
  const saved = savedBy(story, note);
  // The fields of other structs may be saved through a pointer or an interface.
  const isBeside = (key: Key) => saved.some((it) => partsOf(it)[0] === partsOf(key)[0]);
  const key = lost.find((it) => keys.has(it) && isBeside(it) && !covers(story, note, saved, it));
  const what = note.kind === "save" ? "saves" : "puts into its snapshots";
  if (key === undefined) return [];
  return [`${nameOf(story, note, key)} is not among what ${name} ${what}`];
}
