// Finds the notes of what a check of Raft has seen: messages, commands and saves.
import type { Symptom } from "@raft-stress/harness/explain";
import { overlap } from "../../notes/code.ts";
import type { Note, ServerLabel, Value } from "../../notes/notes.ts";
import { ofReads } from "../slice/causes.ts";
import type { Clues, Evidence, ShownEvent } from "../slice/clues.ts";
import { from, keysIn, near, skipping, together } from "../slice/clues.ts";
import { type Assignment, isLasting, keysOf, lately, savedBy, writersOf } from "../slice/state.ts";
import { isInGroup, isSame, outermostOf, type Story } from "../slice/story.ts";
import { contentOf, indexOf, isEqual, isStruct, listed, shown } from "../slice/values.ts";
import { begins } from "../slice/weights.ts";
import { targetOf } from "../words/steps.ts";

/** The fields of a request that an invariant has read. Others concern its being sent at all. */
const readByCheck: Partial<Record<Symptom["kind"], RegExp>> = {
  commitRule: /commit/i,
  electionSafety: /^term$/i,
  durableQuorum: /commit/i,
  logMatching: /entr|^logs?$|^prev?/i,
  logTerms: /entr|^logs?$|^term$|^last.*term/i,
  monotoneTerm: /^term$/i,
  stableStorage: /^term$|^last/i,
};
const ofTwo: readonly string[] = ["electionSafety", "logMatching", "stateMachineSafety"];
/** The fields that the progress of Raft depends on. */
export const aboutLogs = /^(?:prev?|last).*(?:index|idx)|^last.*term/i;

/** Returns the label of a server in the cluster whose trace was recorded. */
export function labelOf(
  { story, entries }: Evidence,
  me: number | undefined,
): ServerLabel | undefined {
  const { detail } = entries.find((entry) => entry.detail?.kind === "request") ?? {};
  const call =
    detail?.kind === "request" && story.all("call").find((it) => it.call === detail.call);
  const like = call ? call.server : story.hasGroups ? null : story.all("boot")[0]?.server;
  return like && me !== undefined ? [like[0], like[1], me, false] : undefined;
}

/**
 * Finds the notes of the steps that the trace has given, and goes back from them unless the
 * fault `isKnown`.
 */
export function ofTrace(evidence: Evidence, isKnown = false): Clues {
  const { story, entries, failure } = evidence;
  const { explanation, symptom } = failure;
  const all: readonly ShownEvent[] = explanation?.steps ?? failure.evidence ?? [];
  // Of the steps that are alike, the last one stands for the others.
  const kindOf = ({ text }: ShownEvent) => (symptom ? text : text.replace(/^S\d+/, ""));
  const isLast = (step: ShownEvent) => all.findLast((it) => kindOf(it) === kindOf(step)) === step;
  const steps = all.filter(isLast).slice(-4);
  return together(
    ...steps.map((step, i) => {
      const { event, server } = step;
      const { detail } = entries.findLast((it) => it.event === event && it.server === server) ?? {};
      const label = labelOf(evidence, server);
      // Other servers only set the scene, unless two of them contradict each other.
      const isBystander =
        symptom && server !== steps.at(-1)!.server && !ofTwo.includes(symptom.kind);
      const distance =
        isBystander || isKnown ? begins.settled : i === steps.length - 1 ? 0 : begins.earlier;
      const id = detail && "call" in detail ? detail.call : undefined;
      const rpc = story.rpcOf(story.all("call").find(({ call }) => call === id));
      if (rpc && detail?.kind === "request") {
        const wanted = symptom ? readByCheck[symptom.kind] : aboutLogs;
        const keys = keysIn(rpc.call.message, (name) => wanted?.test(name) ?? false);
        // If the fault is that it was sent at all, the outermost condition has decided that.
        const tests = story.wayTo(rpc.call).filter(({ kind }) => kind === "test");
        const note = symptom && !keys.length && !distance && outermostOf(tests);
        const shown = from(rpc.call, keys, note ? begins.settled : distance, step.text);
        return together(shown, note ? from(note) : {});
      }
      if (rpc?.answer && (detail?.kind === "answer" || detail?.kind === "arrival")) {
        const isWanted = (name: string, value: Value) =>
          typeof value === "boolean" || (symptom?.kind === "stableStorage" && name === "Term");
        const replied = symptom || !rpc.return ? [] : story.wayFrom(rpc.return);
        return together(
          from(rpc.answer, keysIn(rpc.answer.message, isWanted), distance, step.text),
          near(replied.filter(isLasting).slice(-1), begins.close),
          symptom?.kind === "oneVote" ? overwritten(story, rpc.answer, distance) : {},
        );
      }
      const counted = detail?.kind === "reply" && rpc?.return && story.wayFrom(rpc.return);
      const decision =
        counted && outermostOf(counted.filter(({ kind }) => kind === "test").toReversed());
      if (decision) return from(decision, [], distance, step.text);
      const own = label ? story.of(label) : [];
      const applied =
        detail?.kind === "apply"
          ? own.findLast((it) => it.kind === "apply" && it.event < event)
          : undefined;
      if (applied?.kind === "apply" && !(detail?.kind === "apply" && detail.isKilled)) {
        const wanted = symptom?.kind === "stateMachineSafety" ? /^Command$/ : /Index$/;
        const isGap = symptom?.kind === "appliedOutOfOrder" && distance === 0;
        return ofDelivery(story, applied, wanted, distance, step.text, isGap);
      }
      const group = label && story.hasGroups && { group: label[1] };
      const last = own.findLast((it) => it.event <= event);
      // A violation without a message has come from GetState.
      const reads = symptom && last && distance === 0 ? story.code.readsFor("GetState()") : [];
      const question = { story, hints: new Set<string>(), isStandstill: false };
      const starts = last
        ? ofReads(question, { ...last, position: last.position + 1 }, reads, 0)
        : [];
      return { steps: [{ ...step, ...group }], starts };
    }),
  );
}

/** A handler that votes for a second time overwrites the field that has kept its first vote. */
function overwritten(story: Story, answer: Note, distance: number): Clues {
  const isKnown = (it: Note): it is Assignment => isLasting(it) && it.value !== null;
  const last = story.wayTo(answer).find(isKnown);
  const [key] = last ? keysOf(story, last).slice(-1) : [];
  const before = last && key ? writersOf(story, last, key, new Set()).slice(0, 1) : [];
  return near(last ? [last, ...before] : [], distance + begins.close);
}

/** Shows the statement that has sent an ApplyMsg, and goes back from its `wanted` fields. */
export function ofDelivery(
  story: Story,
  applied: Note<"apply">,
  wanted: RegExp,
  distance: number,
  text?: string,
  isGap = false,
): Clues {
  const isOffer = (note: Note) =>
    note.kind === "offer" &&
    indexOf(note) === indexOf(applied) &&
    isEqual(note.message.SnapshotIndex, applied.message.SnapshotIndex);
  const keys = keysIn(applied.message, (name, value) => wanted.test(name) && !!contentOf(value));
  const recent = lately(story, applied);
  const offer = recent.findLast(isOffer);
  // Between the last delivery and this one, the server has left one out.
  const since = recent.slice(recent.findLastIndex((it) => it.kind === "offer" && it !== offer) + 1);
  const skips = isGap ? skipping(story, since, ["apply()"], begins.close) : {};
  const hasWaited = offer && applied.atMs > offer.atMs + 1;
  const said = hasWaited ? text?.replace("delivered", "began to deliver") : text;
  return together(from(offer ?? applied, keys, distance, said), skips);
}

/** Says how two commands with one index differ, and if `Start` gave one of them another index. */
export function otherCommand(story: Story, server: ServerLabel, index: number): Clues {
  const applies = story.all("apply").filter((it) => isInGroup(it, server) && indexOf(it) === index);
  const later = applies.at(-1);
  const first = applies.find(({ message }) => !isEqual(message.Command, later?.message.Command));
  if (first === undefined || later === undefined) return {};
  const [path, a, b] = differenceOf(first.message.Command!, later.message.Command!);
  const [before, after] = isSame(first.server, later.server)
    ? ["at first", "later"]
    : [first, later].map((note) => `at ${story.name(note.server)}`);
  const isTable = (value: Value) => typeof value === "object" && !isStruct(value);
  const isShared = isTable(a) && isTable(b) && path !== "Command";
  const difference = isShared
    ? `${path} has different elements ${after} than it had ${before}`
    : `${path} is ${shown(a)} ${before}, but ${shown(b)} ${after}`;
  const moved = [later, first].flatMap(({ message, server }) => {
    const given = story
      .all("start")
      .filter((it) => it.leads && isInGroup(it, server) && isEqual(it.message, message.Command));
    if (given.length !== 1 || given[0]!.index === index) return [];
    return [
      `Start had given index ${given[0]!.index} to the command that ${story.name(server)} applied`,
    ];
  });
  // A service that keeps a map of a command changes the entry in the log with its next write.
  const kept = story
    .wayFrom(first)
    .filter((note) => isShared && isLasting(note) && typeof note.value === "object" && note.value);
  return together(isStruct(first.message.Command) && difference, ...moved, near(kept));
}

/** Returns the innermost field in which two values differ, and its values. */
export function differenceOf(a: Value, b: Value, path = "Command"): [string, Value, Value] {
  if (!isStruct(a) || !isStruct(b)) return [path, a, b];
  const differs = (it: string) => /^\p{Lu}/u.test(it) && it in b && !isEqual(a[it], b[it]);
  const name = Object.keys(a).find(differs);
  return name ? differenceOf(a[name]!, b[name]!, `${path}.${name}`) : [path, a, b];
}

/** Names what a server has assigned of its persistent state since its last save. */
export function unsaved(evidence: Evidence, me: number | undefined): Clues {
  const { story, entries, failure } = evidence;
  const own = story.of(labelOf(evidence, me) ?? null);
  const save = own.findLast((note) => note.kind === "save");
  const answer = own.findLast((note) => note.kind === "answer");
  if (save === undefined || answer === undefined || answer.server === null) return {};
  const persistent = savedBy(story, save);
  const isPersistent = (note: Note): note is Assignment =>
    isLasting(note) && keysOf(story, note).some((key) => persistent.some((it) => overlap(it, key)));
  const since = own.slice(own.findLastIndex(({ kind }) => kind === "save" || kind === "boot"));
  const changes = since
    .filter(isPersistent)
    .filter((note) => story.occasionOf(note)?.kind !== "boot");
  const last = [...new Map(changes.map((note) => [keysOf(story, note).join(), note])).values()];
  const name = story.name(answer.server);
  const requests = entries.flatMap(({ detail }) => (detail?.kind === "request" ? detail : []));
  const { fields } = requests.find(({ call }) => call === answer.call) ?? {};
  if (last.length > 0)
    return together(
      `${name} has not saved since it set ${listed(last.map(targetOf))}`,
      ...last.map((note) => from(note, [], begins.settled)),
    );
  if (persistent.length === 0 || fields?.prevLogIndex === undefined) return {};
  const index = failure.symptom?.index ?? Number(fields.prevLogIndex) + Number(fields.entries);
  return { sentence: `${name} acknowledged entry ${index}, but did not add it to its log.` };
}
