// Follows a write from its clerk to the state of the servers, and on to a later read.
import { isTransient, type Key, overlap, partsOf } from "../../notes/code.ts";
import type { Note, Value } from "../../notes/notes.ts";
import { type Clues, from, near, skipping, together } from "../slice/clues.ts";
import { type Assignment, isDurable, isLasting, keysOf } from "../slice/state.ts";
import { groupOf, isInGroup, isSame, type Story } from "../slice/story.ts";
import { contentOf, indexOf, lastIndexOf, leavesOf, listed, shown } from "../slice/values.ts";
import { begins } from "../slice/weights.ts";
import { nameOf } from "../words/steps.ts";
import { acceptedBy, answerTo, fieldsRead } from "./answers.ts";
import { type Operation, operationText, writeOf } from "./operations.ts";
import { differenceOf } from "./raft.ts";

/** Returns where servers have received the commands of an operation. */
export function appliesOf(story: Story, write: Operation): readonly Note<"apply">[] {
  const { begin, end, attempts } = write;
  const commands = new Set(
    attempts.flatMap(({ start }) => (start ? contentOf(start.message) : [])),
  );
  // A service may call Start in a goroutine that no handler has started. Then the texts must do.
  const isUnknown = (start: Note<"start">) =>
    start.position > begin.position &&
    start.position < (end?.position ?? Infinity) &&
    story.occasionOf(start)?.kind !== "handle" &&
    begin.args.slice(0, 2).every((it) => leavesOf(start.message).includes(it));
  if (commands.size === 0)
    for (const start of story.all("start").filter(isUnknown))
      commands.add(contentOf(start.message));
  const isOwn = ({ message, server, position }: Note<"apply">) =>
    server && position > begin.position && commands.has(contentOf(message.Command));
  return story.all("apply").filter(isOwn);
}

/** Finds where a write was lost or executed twice. `read` is the operation that has shown that. */
export function lifeOf(story: Story, write: Operation | undefined, read?: Operation): Clues {
  if (write === undefined) return answerTo(story, read, 0);
  const values: readonly Value[] = write.begin.args;
  const applies = appliesOf(story, write);
  const slotOf = (note: Note<"apply">) =>
    `${indexOf(note)}${story.hasGroups ? ` of ${groupOf(note.server!)}` : ""}`;
  const name = operationText(write);
  if (applies.length === 0) {
    const facts = story.all("boot").length > 0 ? [`no server has received ${name} from Raft`] : [];
    return together({ facts, values }, answerTo(story, write, 0));
  }
  const executed = applies.filter((note) => writeOf(story, note));
  const facts = [`${name} was committed at index ${listed(applies.map(slotOf))}`];
  const reader = (read && acceptedBy(read)?.rpc.answer?.server) ?? null;
  const [first] = executed;
  const missed = first ? missedBy(story, reader, applies) : applies[0];
  if (first === undefined || missed) {
    // The write of another command shows which field this one should have written.
    const like = first ?? story.all("apply").findLast((note) => writeOf(story, note));
    const keys = like ? keysOf(story, writeOf(story, like)!) : [];
    return together(
      { facts, values },
      from(missed, keys.slice(-1), begins.related),
      skipping(story, story.wayFrom(missed!), like ? keys : fieldsRead(story, read)),
      // If other writes work but no server has executed this one, its own reply is the wrong one.
      answerTo(story, like && !first ? write : (read ?? write), begins.related),
    );
  }
  const others = executed.filter((note) => slotOf(note) !== slotOf(first));
  const second = others.find(({ server }) => isSame(server, reader)) ?? others[0];
  if (second === undefined)
    return together(
      { facts: [...facts, ...staleRead(story, read, applies)], values },
      { shown: [{ note: writeOf(story, first)! }] },
      answerTo(story, read ?? write, 0),
      lackOf(story, first, read),
    );
  const before = write.attempts.find(({ start }) => start?.index === indexOf(first))?.rpc.return;
  const got = before?.hasReply ? shown(before.message) : "no reply";
  const isResent = write.attempts.some(({ rpc }) => before && rpc.call.position > before.position);
  return together(
    { facts, values, shown: [{ note: writeOf(story, first)! }] },
    before && isResent
      ? from(before, [], begins.aside, `${story.name(before.server)} got ${got} and sent it again`)
      : {},
    from(writeOf(story, second)),
    unchecked(story, first, second),
  );
}

/** Finds why a change, such as a Join, has assigned nothing that a later operation has read. */
export function withoutEffect(story: Story, change: Operation, read?: Operation): Clues {
  const [applied] = appliesOf(story, change);
  if (applied !== undefined) {
    const way = story.wayFrom(applied);
    const assigned = way.filter(isLasting).flatMap((note) => keysOf(story, note));
    const isLeft = (key: Key) => !assigned.includes(key) && isDurable(story, applied, key);
    return skipping(story, way, fieldsRead(story, read).filter(isLeft));
  }
  const last = story.all("start").findLast((it) => it.leads && it.position < change.end!.position);
  if (last === undefined || last.position > change.begin.position) return {};
  const fact = `${operationText(change)} returned, but no leader had called Start since it began`;
  return together(fact, answerTo(story, change, 0));
}

/** Finds why the reply to `read` lacks a write that a server has executed at `first`. */
function lackOf(story: Story, first: Note<"apply">, read: Operation | undefined): Clues {
  const { rpc, applied } = (read && acceptedBy(read)) ?? {};
  const note = rpc?.answer;
  if (!note?.server) return {};
  // A reply such as ErrNoKey has no value that leads to the table, so begin at the table.
  const known = fieldsRead(story, read);
  const starts = keysOf(story, writeOf(story, first)!)
    .filter((key) => !known.includes(key))
    .map((key) => ({ note, key, distance: begins.close }));
  if (isInGroup(first, note.server)) return { starts };
  // The reader is in another group: show the check by which it owns the shard.
  const isOfShards = (key: Key) => !isTransient(key) && /\..*(?:shard|gid|group)/i.test(key);
  const checks = [...story.wayTo(note), ...(applied ? story.wayFrom(applied) : [])].filter(
    (it) => it.kind === "test" && story.siteOf(it)?.reads.some(isOfShards),
  );
  return together({ starts }, near(checks.slice(0, 2), begins.close));
}

/** Says so if a server has read its own state, without Raft, before a write had reached it. */
function staleRead(story: Story, read: Operation | undefined, applies: readonly Note<"apply">[]) {
  const { rpc, start } = (read && acceptedBy(read)) ?? {};
  const { server, position } = rpc?.handle ?? {};
  const [first] = applies;
  if (start || !server || !isInGroup(first!, server)) return [];
  const index = indexOf(first!)!;
  const isThere = (note: Note) =>
    note.kind === "apply" && note.position < position! && (lastIndexOf(note) ?? 0) >= index;
  if (story.of(server).some(isThere)) return [];
  return [`${story.name(server)} had not received index ${index} when the Get arrived`];
}

/** Returns where a server has first received a write since its start, unless it has executed it. */
function missedBy(story: Story, server: Note["server"], applies: readonly Note<"apply">[]) {
  const boot = story.last(server, "boot")?.position ?? 0;
  const own = applies.filter((note) => isSame(note.server, server) && note.position > boot);
  return own.some((note) => writeOf(story, note) || !story.isWhole(note)) ? undefined : own[0];
}

/** Says so if a service has not looked at its record of a request, or could not find it there. */
function unchecked(story: Story, first: Note<"apply">, second: Note<"apply">): Clues {
  const write = writeOf(story, second)!;
  const isRecord = (note: Note): note is Assignment =>
    isLasting(note) &&
    note.how === "set" &&
    note.indices.length > 0 &&
    note.target !== write.target;
  const record = story.wayFrom(first).find(isRecord);
  const keys = record ? keysOf(story, record) : [];
  const tests = story.wayTo(write).filter((note) => note.kind === "test");
  const reads = tests.flatMap((note) => story.siteOf(note)?.reads ?? []);
  const [path, was, is] = differenceOf(first.message.Command!, second.message.Command!);
  // Fields that no condition reads, such as a hint, may well differ from attempt to attempt.
  const key = reads.find((it) => isTransient(it) && path.endsWith(`.${partsOf(it)[1]}`));
  if (key !== undefined) {
    const facts = [`${path} was ${shown(was)} the first time, and ${shown(is)} the second`];
    return { facts, starts: [{ note: second, key, distance: 0 }] };
  }
  if (keys.length === 0 || second.position < story.detailsFrom) return {};
  if (reads.some((read) => keys.some((key) => overlap(key, read))))
    return near([record!], begins.record);
  const name = nameOf(story, write, keys.at(-1)!);
  const fact = `no condition has read ${name} between receiving it again and executing it`;
  return together(fact, near([record!], begins.record));
}
