// Finds the statements that have given a field of a server its value, or could have.
import { isField, isTransient, type Key, overlap } from "../../notes/code.ts";
import type { Note } from "../../notes/notes.ts";
import { countBefore, frameOf, framesOf, isSame, type Story } from "./story.ts";
import { contentOf, indexOf, isEqual, lastIndexOf, lengthOf, snapshotIndexOf } from "./values.ts";

export type Assignment = Note<"set">;

/** The contents of the values that may select an element, such as a key or a peer. */
export type Hints = ReadonlySet<string>;

/** Reports whether a note is of a field that outlasts the call that assigns it. */
export const isLasting = (note: Note): note is Assignment =>
  note.kind === "set" && (note.owner === "raft" || note.owner === "object");

/** A service assigns the fields of Raft, too, but only all at once: `kv.rf = raft.Make()`. */
export const isByRaft = (note: Note): boolean => note.kind === "set" && note.owner === "raft";

/** Notes lack the values of channels, pointers and interfaces. */
export const setsUnknown = (note: Note): boolean =>
  note.kind === "set" && note.how === "set" && note.value === null;

export const keysOf = (story: Story, note: Assignment): readonly Key[] =>
  story.siteOf(note)?.writes ?? [];

const writers = new WeakMap<readonly Note[], Map<Key, readonly Note[]>>();

/** Returns the starts of a server and its assignments to a lasting field before a note. */
export function historyOf(story: Story, before: Note, key: Key): readonly Note[] {
  const own = story.of(before.server);
  const byKey = writers.get(own) ?? writers.set(own, new Map()).get(own)!;
  const mayWrite = ({ kind }: Note) => kind === "set" || kind === "boot";
  if (!byKey.has("")) byKey.set("", own.filter(mayWrite));
  // `kv.configs = []Config{}` assigns no field of a Config.
  const writes = (note: Note) =>
    note.kind !== "set" ||
    keysOf(story, note).some(
      (it) =>
        !isTransient(it) && overlap(it, key) && !(it.endsWith("*") && lengthOf(note.value) === 0),
    );
  if (!byKey.has(key)) byKey.set(key, byKey.get("")!.filter(writes));
  return byKey.get(key)!.slice(0, countBefore(byKey.get(key)!, before));
}

/** Reports whether a field is more than a constant of the constructor, such as `me`. */
export function changes(story: Story, at: Note, key: Key): boolean {
  const isChange = (note: Note) =>
    note.kind === "set" &&
    (story.occasionOf(note)?.kind !== "boot" || story.siteOf(note)?.reads.includes("saved"));
  return historyOf(story, at, key).findLast(isChange) !== undefined;
}

/**
 * Reports whether a field should survive a restart: the persistent state of Figure 2, and what the
 * commands of a service assign. Its handlers assign tables such as that of waiting requests.
 */
export function isDurable(story: Story, at: Note, key: Key): boolean {
  const sets = historyOf(story, at, key).slice(-50).filter(isLasting);
  if (sets[0]?.owner === "raft") return /term|vote\w*for|log|entries|includ|snap|base/i.test(key);
  const occasions = sets.map((note) => story.occasionOf(note)?.kind);
  return occasions.includes("apply") && !occasions.includes("handle");
}

/**
 * Reports whether some keys name a field, a part of it or what holds it. `Server.shards` holds
 * `Shard.seen` if an assignment to the former has also written `Shard.*`.
 */
export function covers(story: Story, at: Note, keys: readonly Key[], key: Key): boolean {
  const names = new Set([key]);
  // The loop visits what it adds.
  for (const name of names) {
    if (keys.some((each) => overlap(each, name))) return true;
    const sets = name.endsWith("*")
      ? []
      : historyOf(story, story.of(at.server).at(-1)!, name).filter(isLasting);
    for (const note of sets)
      for (const each of keysOf(story, note))
        if (name === key || !each.endsWith("*")) names.add(each);
  }
  return false;
}

const mostWriters = 3;

/**
 * Returns the assignments whose values a field has at a note, the latest first and one for each
 * statement. A log has that of its last append, and that of its last cut. If the value does not
 * come from this instance of the server alone, the start of the instance follows.
 */
export function writersOf(story: Story, at: Note, key: Key, hints: Hints): readonly Note[] {
  const pickOf = picksBefore(story, at);
  const isPicked = (note: Note) =>
    note.kind === "set" && pickOf(note) ? isEqual(pickOf(note)!.index, note.indices[0]) : undefined;
  // Notes do not identify clerks, so an assignment in another goroutine may be another clerk's.
  const history = historyOf(story, at, key).filter(
    (note) => (at.server || note.goroutine === at.goroutine) && isPicked(note) !== false,
  );
  const found: Note[] = [];
  const isHinted = (note: Note) =>
    note.kind === "set" &&
    ((note.indices.length === 1 && isPicked(note)) ||
      note.indices.some((index) => hints.has(contentOf(index))));
  const canSelect = history.some(isHinted);
  for (let i = history.length - 1; i >= 0 && found.length < mostWriters; i--) {
    const note = history[i]!;
    if (note.kind !== "set") return isDurable(story, at, key) ? [...found, note] : found;
    if (canSelect && note.indices.length > 0 && !isHinted(note)) continue;
    if (!found.some((other) => frameOf(other) === frameOf(note))) found.push(note);
    const { reads = [] } = story.siteOf(note) ?? {};
    const isPart = note.indices.length > 0 ? !canSelect : key.endsWith("*");
    const isWhole = !isPart && !reads.some((read) => isField(read) && overlap(read, key));
    if (isWhole && story.occasionOf(note)?.kind !== "boot") break;
  }
  return found;
}

/** Returns the last assignment of Raft to a field before a restart, unless a save has followed. */
export function unsavedBefore(story: Story, boot: Note, key: Key): Assignment | undefined {
  const last = historyOf(story, boot, key).at(-1);
  if (last?.kind !== "set" || last.owner !== "raft" || story.isCut) return undefined;
  const since = story.of(boot.server).slice(countBefore(story.of(boot.server), last));
  const isSaved = since.find(({ kind }) => kind === "save" || kind === "boot")?.kind === "save";
  return isSaved || story.occasionOf(last)?.kind === "boot" ? undefined : last;
}

/** Returns where a goroutine has last read an element of the field that an assignment writes. */
export function picksBefore(story: Story, at: Note): (set: Assignment) => Note<"pick"> | undefined {
  const way = story.wayTo(at).filter((note) => note.kind === "pick" || note.kind === "go");
  return ({ target }) => {
    const field = /(\w+)\[/.exec(target)?.[1];
    const own = way.filter((note) => note.kind === "go" || note.field === field);
    const [pick, before] = own.slice(own.findIndex(({ kind }) => kind === "pick"));
    if (pick?.kind !== "pick" || pick.index === null) return undefined;
    // After a loop over all elements, the last index says nothing.
    const isLoop = before && frameOf(before) === frameOf(pick);
    return isLoop && frameOf(pick)?.line !== frameOf(at)?.line ? undefined : pick;
  };
}

/** Returns the last snapshot that a server has received if it has not set a field from it. */
export function snapshotWithout(story: Story, at: Note, key: Key): Note<"apply"> | undefined {
  const own = story.of(at.server);
  const since = historyOf(story, at, key);
  const boot = since.findLast(({ kind }) => kind === "boot") ?? at;
  const applies = story.all("apply");
  const snapshot = applies
    .slice(countBefore(applies, boot), countBefore(applies, at))
    .findLast((note) => snapshotIndexOf(note) !== undefined && isSame(note.server, at.server));
  if (snapshot === undefined) return undefined;
  // A correct service ignores a snapshot that ends at an index which it has applied.
  const before = own
    .slice(0, countBefore(own, snapshot))
    .findLast((it) => it.kind === "apply" || it.kind === "boot");
  if (before?.kind === "apply" && (lastIndexOf(before) ?? 0) >= snapshotIndexOf(snapshot)!)
    return undefined;
  // Another goroutine may restore it.
  const isRestore = (note: Note) => {
    const occasion = story.occasionOf(note);
    return occasion?.kind !== "apply" || indexOf(occasion) === undefined;
  };
  const isRestored = since.slice(countBefore(since, snapshot)).some(isRestore);
  return !isRestored && !since.some(isByRaft) && isDurable(story, at, key) ? snapshot : undefined;
}

/** Reports whether a condition is the last part that its statement has evaluated. */
function decides(story: Story, note: Note<"test">): boolean {
  const { from } = story.siteOf(note) ?? {};
  const next = story.wayFrom(note).find((each) => framesOf(each).length <= framesOf(note).length);
  if (next?.kind !== "test" || frameOf(next)?.name !== frameOf(note)?.name) return true;
  return story.siteOf(next)?.from !== from || next.text === note.text;
}

/**
 * Returns the conditions among some notes that have kept a goroutine from writing a key or making a
 * call: the last one of each line. The closest to that statement, which skips least, comes first.
 */
export function skipsAmong(
  story: Story,
  notes: readonly Note[],
  isWanted: (key: Key) => boolean,
): readonly Note<"test">[] {
  const found = new Map<unknown, { note: Note<"test">; size: number }>();
  for (const note of notes.toReversed()) {
    if (note.kind !== "test") continue;
    const site = story.siteOf(note);
    const skipped = site?.skips?.[Number(note.isTrue)] ?? [];
    if (found.has(site) || !skipped.some(isWanted) || !decides(story, note)) continue;
    found.set(site, { note, size: skipped.length });
  }
  return [...found.values()].toSorted((a, b) => a.size - b.size).map(({ note }) => note);
}

/** Returns the notes of a server in the two seconds up to a note. */
export function lately(story: Story, note: Note): readonly Note[] {
  const own = story.of(note.server);
  const end = Math.min(own.length, countBefore(own, note) + 1);
  const until = own.slice(Math.max(0, end - 20_000), end);
  return until.slice(until.findLastIndex(({ atMs }) => atMs < note.atMs - 2000) + 1);
}

/** Returns the fields that go into the arguments of a call of `Save` or `Snapshot`. */
export function savedBy(story: Story, note: Note<"save" | "snapshot">): readonly Key[] {
  const isArgument = (key: Key) => /^(?:Save\w*\$\d|Snapshot\$1)$/.test(key);
  const sites = framesOf(note).flatMap((frame) => story.code.at(frame));
  const keys = new Set(
    sites.flatMap(({ writes, reads }) => (writes?.some(isArgument) ? reads : [])),
  );
  // The loop visits what it adds.
  for (const key of keys)
    if (isTransient(key) || key.includes("$"))
      for (const read of story.code.readsFor(key)) keys.add(read);
  return [...keys].filter(
    (key) => isField(key) && !isTransient(key) && !overlap(key, "Persister.*"),
  );
}
