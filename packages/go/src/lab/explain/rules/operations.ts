// What clerks have asked for, and what became of their requests at the servers.
import type { Note } from "../../notes/notes.ts";
import { type Assignment, isLasting } from "../slice/state.ts";
import { frameOf, goroutineOf, idOf, isOfRaft, type Rpc, type Story } from "../slice/story.ts";
import { addTo, indexOf, leavesOf, shown } from "../slice/values.ts";

/** A call of a clerk's method. All requests that it sends belong to it, however they differ. */
export interface Operation {
  readonly begin: Note<"begin">;
  end?: Note<"end">;
  readonly attempts: Attempt[];
}

/** A request to a service. */
export interface Attempt {
  readonly rpc: Rpc;
  /** Only if `Start` has accepted a command. */
  start?: Note<"start">;
  /** What that server has applied at the index of `start`. */
  applied?: Note<"apply">;
}

export interface Requests {
  readonly operations: readonly Operation[];
  readonly attempts: readonly Attempt[];
}

export function requestsIn(story: Story): Requests {
  const operations: Operation[] = [];
  const attempts = new Map<Rpc | undefined, Attempt>();
  // By goroutine: the operations of the clerks' methods that it is in, and its request.
  const open = new Map<string, Operation[]>();
  const handled = new Map<string, Attempt | undefined>();
  const applies = new Map<string, Note<"apply">[]>();
  for (const note of story.notes) {
    if (note.kind === "test" || note.kind === "set") continue;
    const id = goroutineOf(note);
    if (note.kind === "go") {
      const child = goroutineOf({ ...note, goroutine: note.child });
      open.set(child, open.get(id)?.slice(-1) ?? []);
      handled.set(child, handled.get(id));
    } else if (note.kind === "begin") {
      // Put calls PutAppend, but also Query of the controller's clerk, which is another operation.
      const outer = open.get(id)?.at(-1);
      const isPart = outer && frameOf(outer.begin)?.file === frameOf(note)?.file;
      if (!isPart) operations.push({ begin: note, attempts: [] });
      addTo(open, id, isPart ? outer : operations.at(-1)!);
    } else if (note.kind === "end") {
      const operation = open.get(id)?.pop();
      if (operation && operation !== open.get(id)!.at(-1)) operation.end = note;
    } else if (note.kind === "call" && !isOfRaft(note)) {
      const attempt = { rpc: story.rpcOf(note)! };
      attempts.set(attempt.rpc, attempt);
      // A clerk may hand its operations to a goroutine of its own.
      const texts = leavesOf(note.message);
      const isFor = ({ begin, end }: Operation) =>
        !end &&
        !note.server &&
        begin.args.length > 0 &&
        begin.args.slice(0, 2).every((it) => texts.includes(it));
      (open.get(id)?.at(-1) ?? operations.slice(-50).findLast(isFor))?.attempts.push(attempt);
    } else if (note.kind === "handle") handled.set(id, attempts.get(story.rpcOf(note)));
    else if (note.kind === "start" && note.leads && handled.get(id)) handled.get(id)!.start = note;
    else if (note.kind === "apply") addTo(applies, `${idOf(note.server)} ${indexOf(note)}`, note);
  }
  for (const attempt of attempts.values()) {
    const { start, rpc } = attempt;
    // The command may be applied before Start has returned.
    const applied = applies
      .get(`${idOf(start?.server ?? null)} ${start?.index}`)
      ?.find(({ position }) => position > rpc.handle!.position);
    if (applied) attempt.applied = applied;
  }
  return { operations, attempts: [...attempts.values()] };
}

export const operationText = ({ begin }: Operation): string =>
  `${begin.method}(${begin.args.map(shown).join(", ")})`;

/** Returns the assignment that has stored a command's value: it has the key or the value. */
export function writeOf(story: Story, applied: Note<"apply">): Assignment | undefined {
  const texts = leavesOf(applied.message.Command ?? null)
    .flat()
    .filter((it) => typeof it === "string" && it);
  const way = story.wayFrom(applied);
  // A service may copy its keys when it makes a snapshot.
  const isOfSnapshot = ({ callers }: Note) =>
    callers
      .filter(({ name }) => !applied.callers.some((it) => it.name === name))
      .some(({ name }) => /snapshot|persist|encode/i.test(name.split(".").at(-1)!));
  const writes = way.filter(
    (note): note is Assignment =>
      note.kind === "set" &&
      note.how === "set" &&
      (note.owner === "object" || note.owner === "local") &&
      !isOfSnapshot(note) &&
      (texts.includes(note.indices.at(-1)!) ||
        // An index with a call, as in `kv.data[shardOf(op.Key)][op.Key]`, is not noted.
        /\.key\]$/i.test(note.target) ||
        (isLasting(note) && /\.val/i.test(note.target) && texts.includes(note.value))),
  );
  // The id of a clerk may be a text, too.
  return writes.find(({ value }) => typeof value !== "number" && typeof value !== "boolean");
}
