// One step back from a note: to the assignments, messages, saves and restarts that gave it the
// values that it has read, and to the conditions that let it happen.
import type { Key, Site } from "../../notes/code.ts";
import { isField, isTransient, overlap, partsOf } from "../../notes/code.ts";
import type { Frame, Note } from "../../notes/notes.ts";
import type { Hints } from "./state.ts";
import {
  changes,
  historyOf,
  keysOf,
  lately,
  picksBefore,
  skipsAmong,
  snapshotWithout,
  writersOf,
} from "./state.ts";
import type { Story } from "./story.ts";
import { countBefore, frameOf, framesOf, isInGroup, isReceipt, outermostOf } from "./story.ts";
import { fieldsOf, indexOf, isEqual, lengthOf, snapshotIndexOf, structsIn } from "./values.ts";
import { far } from "./weights.ts";

/** A note, or the part of it that `key` names, such as a field of its message. */
export interface Dependence {
  readonly note: Note;
  readonly key?: Key | undefined;
  /** How far it is from its effect; see weights.ts. */
  readonly distance: number;
  /** The condition or message that this assignment has outdated before its goroutine went on. */
  readonly outdates?: Note<"test" | "make">;
  /** Whether it is a condition that has kept something from happening. */
  readonly isSkip?: boolean;
}

type Dependences = readonly Dependence[];

export interface Question {
  readonly story: Story;
  readonly hints: Hints;
  /** Whether something has failed to happen, so that it matters why a field has stayed as it is. */
  readonly isStandstill: boolean;
}

export function dependencesOf(question: Question, { note, key }: Dependence): Dependences {
  const { story } = question;
  const across = (other: Note | undefined, distance: number = far.sender) =>
    other ? [{ note: other, key, distance }] : [];
  switch (note.kind) {
    case "handle":
      return across(story.rpcOf(note)?.call);
    case "return":
      return across(story.rpcOf(note)?.answer);
    case "apply": {
      if (!key || !isTransient(key)) return skipped(story, note, key);
      const sender = senderOf(story, note, key);
      return across(sender, sender?.kind === "offer" ? far.onRaft : far.sender);
    }
    case "pick":
      return key ? ofReads(question, note, [key]) : [];
    case "boot":
      return key ? beforeCrash(question, note, key) : [];
    case "start":
      return key
        ? ofReads(question, note, [key], 0)
        : ofReads(question, note, story.code.readsFor("Start()"));
    case "call":
    case "offer":
      return [
        ...ofReads(question, note, key ? [key] : [], 0),
        ...conditionsOf(story, note, far.sending),
        ...(key ? sharedWrites(question, note, key) : []),
      ];
    case "answer":
      return [...ofReads(question, note, key ? [key] : [], 0), ...lastDecision(question, note)];
    default: {
      const reads = siteFor(story, note, key)?.reads ?? [];
      // Of course `x += y` depends on x.
      const own = note.kind === "set" ? keysOf(story, note) : [];
      const old = reads.filter((it) => own.includes(it));
      const others = reads.filter((it) => !own.includes(it));
      return [
        ...ofReads(question, note, old, far.ownValue),
        ...ofReads(question, note, others),
        ...conditionsOf(story, note, 1),
      ];
    }
  }
}

/** A list in a message may share its array with a field, up to the moment when it is sent. */
function sharedWrites({ story, hints }: Question, note: Note<"call" | "offer">, key: Key) {
  const made = originOfTransient(story, note, key);
  const value = fieldsOf(note.message).find(([name]) => name === partsOf(key)[1])?.[1];
  if (made?.kind !== "make" || !lengthOf(value)) return [];
  return (siteFor(story, made, key)?.reads ?? [])
    .flatMap((read) => writersOf(story, note, read, hints))
    .filter((it) => it.kind === "set" && it.position > made.position && lengthOf(it.value))
    .map((it) => ({ note: it, distance: far.outdating, outdates: made }));
}

/** Returns the part of a note's statement that it stands for, or that gives `key` its value. */
export function siteFor(story: Story, note: Note, key: Key | undefined): Site | undefined {
  if (note.kind === "set" || note.kind === "test") return story.siteOf(note);
  const sites = story.code.at(frameOf(note));
  if (key === undefined || key.endsWith("*"))
    return sites.find(({ text, writes }) => !text && !writes);
  const whole = `~${partsOf(key)[0]}.*`;
  const giving = (it: Key) => sites.find(({ writes }) => writes?.includes(it));
  return giving(key) ?? giving(whole);
}

/** Returns where the values of some keys at a note have come from. */
export function ofReads(
  question: Question,
  note: Note,
  keys: readonly Key[],
  distance = 1,
): Dependence[] {
  // Each of many values says less.
  const each = distance + Math.log2(Math.max(1, keys.length)) / 4;
  return keys
    .flatMap((key) => originsOf(question, note, key))
    .map((cause) => ({ ...cause, distance: cause.distance + each }));
}

function originsOf(question: Question, note: Note, key: Key): Dependences {
  const { story } = question;
  if (key === "Start()") {
    const start = story.wayTo(note).find(({ kind }) => kind === "start");
    return start ? [{ note: start, distance: far.onRaft }] : [];
  }
  if (key.includes("$")) return argumentFor(question, note, key);
  if (!isField(key)) return [];
  // A pointer such as `*Entry` may also lead to a transient value.
  const isState =
    !isTransient(key) && historyOf(story, note, key).some(({ kind }) => kind === "set");
  if (isState) return ofState(question, note, key);
  // The literal in a case of select has no note of its own.
  const sites = note.kind === "offer" ? story.code.at(frameOf(note)) : [];
  const writerOf = (written: Key) => sites.find(({ writes }) => writes?.includes(written));
  // A literal may copy a field from another value of its own type, which would lead back here.
  const inPlace = writerOf(key)?.reads.filter((read) => !writerOf(read));
  if (inPlace) return ofReads(question, note, inPlace, far.literal);
  const origin = originOfTransient(story, note, `~${key.replace("~", "")}`);
  return origin ? [{ note: origin, key: `~${key.replace("~", "")}`, distance: 0 }] : [];
}

function ofState(question: Question, note: Note, key: Key): Dependences {
  const { story, hints, isStandstill } = question;
  const writers = writersOf(story, note, key, hints);
  const [last] = writers;
  const pick = last?.kind === "set" && picksBefore(story, note)(last);
  // A local variable holds what an element was before another goroutine assigned it.
  if (pick && pick.position < last.position && last.goroutine !== pick.goroutine) {
    const [read, used] = [frameOf(pick), frameOf(note)];
    if (read?.name === used?.name && read?.line !== used?.line)
      return [pick, last].map((each) => ({ note: each, key, distance: 0 }));
  }
  const snapshot = snapshotWithout(story, note, key);
  // A field that has just been assigned does not stand still.
  const since = isStandstill && !(last && last.atMs > note.atMs - 250) ? lately(story, note) : [];
  const unassigned = since.slice(countBefore(since, last ?? note));
  const [skip] = skipsAmong(story, unassigned, (it) => it === key);
  const changing = changes(story, note, key) ? writers : [];
  return [
    ...changing.map((each, i) => ({ note: each, key, distance: far.earlierWriter * i })),
    ...(snapshot ? [{ note: snapshot, key, distance: 0 }] : []),
    ...(skip && skip !== note ? [{ note: skip, distance: far.skip, isSkip: true }] : []),
  ];
}

/** Follows a parameter to the argument in the caller, or in the go statement. */
function argumentFor(question: Question, note: Note, key: Key): Dependences {
  const { story } = question;
  const go = story.wayTo(note).find((each) => each.kind === "go" && each.child === note.goroutine);
  for (const at of go ? [note, go] : [note]) {
    const frames = framesOf(at);
    for (const [depth, frame] of frames.entries()) {
      const site = story.code.at(frame).find(({ writes }) => writes?.includes(key));
      if (site === undefined || (at === note && depth === 0)) continue;
      return ofReads(question, { ...at, callers: frames.slice(depth) }, site.reads, 0);
    }
  }
  return [];
}

/** Returns the message, literal or assignment that has given a transient struct a field. */
export function originOfTransient(story: Story, note: Note, key: Key): Note | undefined {
  const [type, field] = partsOf(key);
  const gives = (each: Note) => {
    if (each.kind === "make")
      return story.code.at(frameOf(each)).some(({ writes }) => writes?.includes(`~${type}.*`));
    if (each.kind === "set")
      return keysOf(story, each).some(
        (it) => overlap(it, key) && (field === "*" || !it.endsWith("*")),
      );
    const received = isReceipt(each) && "message" in each ? structsIn(each.message) : [];
    return received.some((struct) => struct["#type"] === type);
  };
  let isCopied = false;
  let index: number | undefined;
  for (const each of story.before(note)) {
    if (gives(each)) return each;
    isCopied ||= each.kind === "set" && keysOf(story, each).includes(`~${type}.*`);
    if (each.kind === "start") index ??= each.index;
    // A reply that its handler has neither filled nor copied comes from nowhere else.
    if (each.kind === "handle" && note.kind === "answer" && !isCopied) return undefined;
  }
  // Another goroutine has handed it over, as an applier does with the result of a command.
  const given = lately(story, note)
    .filter((each) => each.position < note.position && gives(each))
    .slice(-50)
    .map((each) => ({ each, occasion: story.occasionOf(each) }))
    .filter(({ occasion }) => occasion?.kind !== "handle");
  const own = given.findLast(
    ({ occasion }) => occasion?.kind === "apply" && indexOf(occasion) === index,
  );
  return (own ?? given.at(-1))?.each;
}

/** The fields of an ApplyMsg come from the Raft of its server, those of a command from `Start`. */
function senderOf(story: Story, note: Note<"apply">, key: Key): Note | undefined {
  if (partsOf(key)[0] === note.message["#type"])
    return lately(story, note).findLast(
      (each) =>
        each.kind === "offer" &&
        indexOf(each) === indexOf(note) &&
        snapshotIndexOf(each) === snapshotIndexOf(note),
    );
  const starts = story.all("start").filter(({ index }) => index === indexOf(note));
  const { server, message } = note;
  return starts.findLast((it) => isInGroup(it, server) && isEqual(it.message, message.Command));
}

/** Returns the conditions that kept a service from assigning a field for a message. */
function skipped(story: Story, note: Note<"apply">, key: Key | undefined): Dependences {
  const skips = skipsAmong(story, story.wayFrom(note), (it) => it === key);
  return skips
    .slice(0, 2)
    .map((each, i) => ({ note: each, distance: far.skipInService + i, isSkip: true }));
}

/** Returns the last save before a restart, and the assignment that it should have saved. */
function beforeCrash(question: Question, boot: Note<"boot">, key: Key): Dependences {
  const { story, hints } = question;
  const own = story.of(boot.server).slice(0, countBefore(story.of(boot.server), boot));
  const [last] = writersOf(story, boot, key, hints);
  if (last?.kind !== "set") return [];
  // A service gets the commands after its snapshot again.
  const isOfRaft = last.owner === "raft";
  const save = own.findLast(({ kind }) => kind === (isOfRaft ? "save" : "snapshot"));
  const [saved] = isOfRaft || !save ? [last] : writersOf(story, save, key, hints);
  return [save, saved].flatMap((note) => (note ? [{ note, key, distance: far.beforeCrash }] : []));
}

/** Returns the last condition or early exit of a handler. */
function lastDecision({ story, isStandstill }: Question, answer: Note<"answer">): Dependences {
  const way = story.wayTo(answer).filter(({ kind }) => kind === "test" || kind === "leave");
  const last = outermostOf(way);
  if (last?.kind !== "leave") return last ? [{ note: last, distance: 1 }] : [];
  // A handler that refuses again and again does so for the same reason.
  const reason = isStandstill && outermostOf(way.filter(({ kind }) => kind === "test"));
  return [
    { note: last, distance: 0 },
    ...(reason ? [{ note: reason, distance: far.refusal, isSkip: true }] : []),
  ];
}

const isIn = (frame: Frame | undefined, frames: readonly Frame[]) =>
  frames.some(({ name, line }) => name === frame?.name && line === frame.line);

/**
 * Returns the conditions around a note and its callers, those that it has got past, and those of
 * the helpers that its statement has called. The latest is the closest.
 */
function conditionsOf(story: Story, note: Note, distance: number): Dependences {
  const way = story.wayTo(note);
  const causes: Dependence[] = [];
  const seen = new Set<unknown>([note.kind === "test" && story.siteOf(note)]);
  const checked = new Set<Key>();
  // A message of values that were copied along with the check is as good as it was then.
  const isState = (key: Key) => isField(key) && !isTransient(key) && changes(story, note, key);
  const sites = note.kind === "make" ? story.code.at(frameOf(note)) : [];
  const acts = note.kind === "set" || sites.some(({ reads }) => reads.some(isState));
  let [frames, goroutine, around, past] = [framesOf(note), note.goroutine, 0, 0];
  for (const each of way) {
    if (each.goroutine !== goroutine) [frames, goroutine] = [framesOf(each), each.goroutine];
    if (each.kind !== "test" || seen.has(story.siteOf(each) ?? each.text)) continue;
    seen.add(story.siteOf(each) ?? each.text);
    const { name, line } = frameOf(each) ?? { name: "", line: 0 };
    const frame = frames.find((it) => it.name === name && it.line >= line);
    if (frame === undefined) {
      if (isIn(frameOf(note), framesOf(each).slice(1)) && past++ < 2)
        causes.push({ note: each, distance: distance * (each.lastLine === 0 ? 0 : far.inHelper) });
      continue;
    }
    const isAround = frame.line <= each.lastLine;
    const more = isAround ? far.outer * around++ : far.passed + far.earlierPassed * past++;
    const reads = story.siteOf(each)?.reads.filter((key) => !checked.has(key)) ?? [];
    for (const key of reads) checked.add(key);
    const change = acts && changeSince(story, each, note, reads);
    causes.push({ note: each, distance: change ? far.outdated : distance + more });
    if (change) causes.push({ note: change, distance: far.outdating, outdates: each });
  }
  return causes;
}

/** Returns an assignment by which another goroutine has changed what a condition had read. */
function changeSince(story: Story, test: Note<"test">, use: Note, reads: readonly Key[]) {
  const isNamed = (key: Key) =>
    isField(key) && !isTransient(key) && test.text.includes(`.${partsOf(key)[1]}`);
  // Values that differed probably still do after a change, so the check still holds.
  if (test.text.includes(test.isTrue ? " != " : " == ")) return undefined;
  if (story.occasionOf(test)?.kind === "boot") return undefined;
  // The goroutines between the check and the use have done what the check allowed.
  const own = new Set([use, test, ...story.before(use)].map(({ goroutine }) => goroutine));
  for (const key of reads.filter(isNamed)) {
    const history = historyOf(story, use, key);
    const from = countBefore(history, test);
    const then = history[from - 1];
    const change = history.slice(from).find((note) => {
      if (note.kind !== "set" || then?.kind !== "set" || note.indices.length > 0) return false;
      const isOwn = own.has(note.goroutine);
      return !isOwn && typeof note.value !== "object" && !isEqual(note.value, then.value);
    });
    if (change) return change;
  }
  return undefined;
}
