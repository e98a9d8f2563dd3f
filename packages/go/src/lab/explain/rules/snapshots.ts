// Faults in how a server makes, keeps and reads its snapshots.
import type { Note } from "../../notes/notes.ts";
import { type Clues, type Evidence, from, near, skipping, together } from "../slice/clues.ts";
import { type Assignment, covers, isLasting, keysOf, lately, savedBy } from "../slice/state.ts";
import { frameOf, isInRaftPackage, isSame, type Story } from "../slice/story.ts";
import { counted, indexOf, lastIndexOf, lengthOf, snapshotIndexOf } from "../slice/values.ts";
import { labelOf } from "./raft.ts";

/** Returns the notes of the instance that begins with a start. */
function lifeFrom(story: Story, boot: Note<"boot">): readonly Note[] {
  const own = story.of(boot.server).filter(({ position }) => position > boot.position);
  const end = own.findIndex(({ kind }) => kind === "boot");
  return end === -1 ? own : own.slice(0, end);
}

/** Finds a service that has gone on after its snapshot without looking at it. */
export function unreadSnapshot(story: Story): Clues {
  // It may have the snapshot from a method of its Raft.
  const isRead = (note: Note) =>
    !isInRaftPackage(note) &&
    (note.kind === "load" || (note.kind === "set" && story.siteOf(note)?.reads.includes("saved")));
  for (const boot of story.all("boot").toReversed().slice(0, 20)) {
    if (!lengthOf(boot.persister?.snapshot) || isInRaftPackage(boot)) continue;
    const life = lifeFrom(story, boot);
    const first = life.find((note) => note.kind === "apply");
    const index = first && indexOf(first);
    if (!first || !index || index === 1 || life.some(isRead)) continue;
    const name = story.name(boot.server);
    const made = story
      .of(boot.server)
      .some((it) => it.kind === "snapshot" && it.index === index - 1);
    const what = made ? `a snapshot up to index ${index - 1}` : "a snapshot";
    const text = `${name} began with index ${index}`;
    return {
      facts: [`${name} restarted with ${what}, but neither called ReadSnapshot nor received one`],
      shown: [{ note: boot }, { note: first, text }],
    };
  }
  return {};
}

/**
 * Reports whether the server that seems not to apply entries has restarted from a snapshot, which
 * may contain them all. The trace does not show the snapshots that a server makes itself.
 */
export function hasNothingToApply(evidence: Evidence): boolean {
  const { server, part } = evidence.failure.explanation?.stalled ?? {};
  const last = evidence.story.last(labelOf(evidence, server) ?? null, "boot", "apply");
  return part === "lastApplied" && last?.kind === "boot" && !!lengthOf(last.persister?.snapshot);
}

/** Finds a service that has gone back to an old snapshot, and so has lost later commands. */
export function rolledBack(story: Story): Clues {
  const restores = (it: Assignment) =>
    it.indices.length === 0 && story.siteOf(it)?.reads.includes("saved") && !isInRaftPackage(it);
  for (const boot of story.all("boot")) {
    const applies = lifeFrom(story, boot).filter(
      (it): it is Note<"apply"> => it.kind === "apply" && lastIndexOf(it) !== undefined,
    );
    for (const [i, note] of applies.entries()) {
      const [index, before, next] = [snapshotIndexOf(note), applies[i - 1], applies[i + 1]];
      if (index === undefined || !before || !next || lastIndexOf(before)! <= index) continue;
      const restore = story.wayFrom(note).filter(isLasting).find(restores);
      if (restore === undefined || (indexOf(next) ?? 0) <= index + 1) continue;
      const order = `after index ${lastIndexOf(before)}, and continued with ${indexOf(next)}`;
      const fact = `${story.name(note.server)} restored a snapshot up to index ${index} ${order}`;
      return together(fact, { shown: [{ note: restore }] });
    }
  }
  return {};
}

/** Finds a server that has saved an empty snapshot over another one, and has restarted then. */
export function erasedSnapshot(story: Story, isConcerned: (boot: Note) => boolean): Clues {
  for (const boot of story.all("boot").filter(isConcerned).toReversed()) {
    // Some labs change Persister, so that it keeps its snapshot.
    if (lengthOf(boot.persister?.snapshot) !== 0) continue;
    const saves = story
      .all("save")
      .filter((it) => isSame(it.server, boot.server) && it.position < boot.position && it.snapshot);
    const keptAt = saves.findLastIndex(({ snapshot }) => lengthOf(snapshot) !== 0);
    const erased = keptAt === -1 ? undefined : saves[keptAt + 1];
    if (erased === undefined) continue;
    const name = story.name(boot.server);
    const argument = story.code
      .at(frameOf(erased))
      .flatMap(({ writes = [] }) => writes)
      .filter((key) => key.endsWith("$1"));
    return together(
      `${name} saved an empty snapshot over its last one, and restarted without one`,
      from(erased, argument, 0, `${name} saved an empty snapshot`),
    );
  }
  return {};
}

/** Says when the server with the oldest snapshot made it, and what has kept it from another. */
export function lastCompaction(story: Story): Clues {
  const madeBy = ({ server }: Note) => story.last(server, "snapshot");
  const [boot] = story
    .all("boot")
    .filter(({ server }) => !/ctrl|master/.test(server?.[0] ?? ""))
    .toSorted((a, b) => (madeBy(a)?.position ?? 0) - (madeBy(b)?.position ?? 0));
  if (!boot?.server) return {};
  const made = madeBy(boot);
  const recent = lately(story, story.last(boot.server, "apply") ?? boot);
  const inRaft = made ? story.wayFrom(made) : [];
  const save = inRaft.find(({ kind }) => kind === "save");
  const name = story.name(boot.server);
  const unsavedText = `${name} called Snapshot, and has saved no snapshot since`;
  return together(
    !made && !isSaved(story, boot) && `${name} has never saved a snapshot`,
    made && { shown: [{ note: made, ...(!isSaved(story, made) && { text: unsavedText }) }] },
    skipping(story, recent.concat(story.wayFrom(recent.at(-1) ?? boot)), ["Snapshot()"]),
    save
      ? near(inRaft.filter((it) => it.kind === "set" && it.owner === "raft"))
      : skipping(story, inRaft, ["Save()"]),
  );
}

function isSaved(story: Story, made: Note): boolean {
  const isLaterSave = (note: Note) =>
    note.kind === "save" && note.position > made.position && !!lengthOf(note.snapshot ?? null);
  return story.of(made.server).some(isLaterSave);
}

/** Finds the table with the most elements among those that a server puts into its snapshots. */
export function largestField(story: Story): Clues {
  const made = story.all("snapshot").at(-1);
  if (made === undefined) return {};
  const saved = savedBy(story, made);
  const tables = new Map<string, Map<string, Assignment>>();
  for (const note of story.of(made.server).filter(isLasting)) {
    const name = note.target.split("[")[0]!;
    // A server that restores a table assigns it as a whole.
    if (note.indices.length === 0 || !tables.has(name)) tables.set(name, new Map());
    const elements = tables.get(name)!;
    if (note.how === "delete") elements.delete(JSON.stringify(note.indices));
    else if (note.indices.length > 0) elements.set(JSON.stringify(note.indices), note);
  }
  const [[name, elements] = []] = [...tables]
    .map(([name, elements]) => [name, [...elements.values()]] as const)
    .filter(
      ([, [note]]) => note && keysOf(story, note).some((it) => covers(story, made, saved, it)),
    )
    .toSorted((a, b) => b[1].length - a[1].length);
  if (elements === undefined) return from(made);
  const table = `${name}, of which it has assigned ${counted(elements.length, "element")}`;
  const fact = `the snapshots of ${story.name(made.server)} contain ${table}`;
  return { facts: [fact], shown: [{ note: elements.at(-1)! }, { note: made }] };
}
