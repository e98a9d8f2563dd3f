// Words for notes. A step has one clause, and its place apart from it.
import { shownPath } from "@raft-stress/harness/results";
import { isField, isTransient, type Key, overlap, partsOf } from "../../notes/code.ts";
import type { Frame, Note, Value } from "../../notes/notes.ts";
import { originOfTransient, siteFor } from "../slice/causes.ts";
import type { ShownEvent } from "../slice/clues.ts";
import type { Assignment } from "../slice/state.ts";
import {
  covers,
  historyOf,
  isByRaft,
  isLasting,
  keysOf,
  setsUnknown,
  unsavedBefore,
} from "../slice/state.ts";
import type { Story } from "../slice/story.ts";
import { framesOf, isInGroup, isInRaftPackage, methodOf, outermostOf } from "../slice/story.ts";
import {
  contentOf,
  fieldsOf,
  indexOf,
  lengthOf,
  listed,
  shown,
  snapshotIndexOf,
  structsIn,
  structText,
} from "../slice/values.ts";

export const placeOf = ({ file, line }: Pick<Frame, "file" | "line">): string =>
  `${shownPath(file)}:${line}`;

/** `keys`: the fields that matter. `text` replaces the usual words. */
export function stepOf(story: Story, note: Note, keys: readonly Key[], text?: string): ShownEvent {
  const { event, atMs, server } = note;
  const [frame, caller] = linesOf(story, note, keys);
  return {
    event,
    atMs,
    text: text ?? `${story.name(server)} ${did(story, note, keys)}`,
    ...(server && { server: server[2] }),
    ...(server && story.hasGroups && { group: server[1] }),
    ...(frame && { place: placeOf(frame) }),
    ...(caller && { caller: placeOf(caller) }),
  };
}

/** The line of a message is that which has last filled a field that matters, not that of `Call`. */
export function linesOf(story: Story, note: Note, keys: readonly Key[]): readonly Frame[] {
  if (note.kind === "apply") {
    // A missing assignment has no line. The deepest one that was made is probably near it.
    const sets = keys.some((key) => !isTransient(key))
      ? story.wayFrom(note).filter((it) => isLasting(it) && !isInRaftPackage(it))
      : [];
    return sets.map(framesOf).toSorted((a, b) => b.length - a.length)[0] ?? [];
  }
  // These are noted within the function that was called.
  if (note.kind === "snapshot" || note.kind === "start")
    return framesOf(note).slice(framesOf(note).length > 1 ? 1 : 0);
  const [{ key, origin } = {}] = (
    "message" in note ? keys.filter((it) => isTransient(it) && !it.endsWith("*")) : []
  )
    .map((key) => ({ key, origin: originOfTransient(story, note, key) }))
    // A field that nothing has filled, such as Success, is decided by the last statement.
    .toSorted(
      (a, b) => (b.origin?.position ?? note.position) - (a.origin?.position ?? note.position),
    );
  const last = note.kind === "answer" ? outermostOf(story.wayTo(note)) : undefined;
  // A handler that begins with `reply.Success = false` decides that where it leaves.
  const isDefault = last?.kind === "leave" && origin?.kind === "set" && origin.value === false;
  if ((origin?.kind === "set" && !isDefault) || origin?.kind === "make") {
    const [frame, ...callers] = framesOf(origin);
    const line = siteFor(story, origin, key)?.line;
    if (frame) return [{ ...frame, line: line ?? frame.line }, ...callers];
  }
  return note.kind === "answer" ? framesOf(last ?? note).slice(0, last ? 1 : 0) : framesOf(note);
}

function did(story: Story, note: Note, keys: readonly Key[]): string {
  const rpc = story.rpcOf(note);
  const fields = keys.filter((key) => isField(key) && !isTransient(key));
  const butNot = (verb: string) => {
    const sets = story.wayFrom(note).filter((it) => it.kind === "set");
    const set = sets.flatMap((it) => keysOf(story, it));
    // A new value of an interface or a pointer may hold the fields of any other struct.
    const mayHold = (key: Key) =>
      sets.some((it) => setsUnknown(it) && it.indices.length === 0) &&
      !set.some((it) => partsOf(it)[0] === partsOf(key)[0]);
    const lost = fields.filter((key) => !covers(story, note, set, key) && !mayHold(key));
    const names = listed(lost.map((key) => nameOf(story, note, key)));
    return lost.length > 0 && story.isWhole(note, "lasting")
      ? `, and did not ${verb} ${names}`
      : "";
  };
  switch (note.kind) {
    case "set":
      return `${assignmentText(story, note)}${occasionText(story, note)}`;
    case "test":
      return `found ${conditionText(note)}`;
    case "pick":
      return `read ${note.field}[${shown(note.index)}]`;
    case "call": {
      const to = rpc?.handle?.server ?? null;
      const name = to && isInGroup(note, to) ? `S${to[2]}` : story.name(to);
      const peer = rpc?.handle ? ` to ${name}` : "";
      return `sent ${methodOf(rpc!)} ${messageText(note.message, keys)}${peer}`;
    }
    case "answer":
      return `answered ${rpc ? `${methodOf(rpc)} with ` : ""}${messageText(note.message, keys)}`;
    case "offer":
      return `delivered ${applyText(note)}`;
    case "apply":
      return `received ${applyText(note)}${butNot("assign")}`;
    case "start":
      return `got index ${note.index} in term ${note.term} from Start`;
    case "snapshot":
      return `made a snapshot up to index ${note.index}`;
    case "save":
      return fields.length > 0 ? "saved for the last time before its crash" : "saved its state";
    case "boot": {
      const [unsaved] = fields.flatMap((key) => unsavedBefore(story, note, key) ?? []);
      if (unsaved) return `restarted, and had not saved since it set ${targetOf(unsaved)}`;
      // Without a snapshot, a service gets its state from the commands again.
      const wasSet = fields.some((key) => historyOf(story, note, key).slice(-1).some(isByRaft));
      const mustRestore = wasSet || lengthOf(note.persister?.snapshot) !== 0;
      return `restarted${mustRestore ? butNot("restore") : ""}`;
    }
    default:
      return "reached this line";
  }
}

/** Returns a field as the code spells it: `kv.lastSeq` for `KVServer.lastSeq`. */
export function nameOf(story: Story, note: Note, key: Key): string {
  const isOwn = (each: Note): each is Assignment =>
    each.kind === "set" && keysOf(story, each).some((it) => overlap(it, key));
  const own = story.of(note.server).filter(isOwn);
  const all = own.length > 0 ? own : story.all("set").filter(isOwn);
  const like = all.find((each) => keysOf(story, each).includes(key)) ?? all[0];
  return like?.target.replace(/(?:\[[^[]*\])+$/, "") ?? key;
}

/** Returns `rf.nextIndex[2]`. */
export function targetOf({ target, indices }: Assignment): string {
  let at = 0;
  return target.replaceAll("[]", () => `[${shown(indices[at++])}]`);
}

function assignmentText(story: Story, note: Assignment): string {
  const { how, value } = note;
  if (how !== "set") return `${how}d ${targetOf(note)}`;
  const { constant } = story.siteOf(note) ?? {};
  const length = Array.isArray(value) ? undefined : lengthOf(value);
  // Notes have only the beginning of a long text, and a large struct would fill the block.
  const isUnknown = value === null || shown(value).length > (typeof value === "string" ? 22 : 30);
  const to = constant ?? (length === undefined ? !isUnknown && shown(value) : `length ${length}`);
  return `set ${targetOf(note)}${to ? ` to ${to}` : ""}`;
}

function occasionText(story: Story, note: Note): string {
  const occasion = story.occasionOf(note);
  const rpc = story.rpcOf(occasion);
  if (occasion?.kind === "boot") return " at its start";
  if (occasion?.kind === "apply") return ` for ${applyText(occasion)}`;
  if (occasion?.kind === "handle" && rpc) return ` in ${methodOf(rpc)}`;
  return rpc?.return?.hasReply ? ` after a reply to ${methodOf(rpc)}` : "";
}

/** Returns `` `a < b` true (3 and 5) ``. */
function conditionText({ text, isTrue, operands }: Note<"test">): string {
  const [left, right] = operands.map(shown);
  const values = /[<>=] -?\d+$/.test(text) ? left : `${left} and ${right}`;
  // The result of `a == b` says that.
  const isPlain = left === undefined || (left === right && /^[^<>]* [=!]= /.test(text));
  return `\`${text}\` ${isTrue}${isPlain ? "" : ` (${values})`}`;
}

export function applyText(note: Note<"apply" | "offer">): string {
  const snapshot = snapshotIndexOf(note);
  if (snapshot !== undefined) return `a snapshot up to index ${snapshot}`;
  return indexOf(note) === undefined ? "an ApplyMsg" : `index ${indexOf(note)}`;
}

/** Shows the fields that were asked for; if there are none, those that are not empty. */
export function messageText(message: Value, keys: readonly Key[]): string {
  const asked = keys.filter(isTransient).map(partsOf);
  const fields = structsIn(message).flatMap((struct) =>
    fieldsOf(struct).filter(([name]) =>
      asked.some(([type, field]) => type === struct["#type"] && field === name),
    ),
  );
  // An error changes the meaning of the other fields.
  const errors = fieldsOf(message).filter(
    ([name, value]) =>
      name === "Err" && value !== "OK" && value !== "" && !fields.some(([it]) => it === name),
  );
  if (fields.length > 0) return structText([...errors, ...fields]);
  return contentOf(message) === "" ? structText(fieldsOf(message)) : shown(message);
}
