// Faults after which a service can fail in any way. Each is a fact that no correct lab shows.
import type { Note } from "../../notes/notes.ts";
import { type Clues, from, near, together } from "./clues.ts";
import { type Assignment, lately, skipsAmong } from "./state.ts";
import { targetOf } from "./steps.ts";
import { frameOf, groupOf, idOf, isSame, type Story } from "./story.ts";
import { indexOf, isEqual, lengthOf, shown } from "./values.ts";

/** Returns the notes of the instance that begins with a start. */
function lifeFrom(story: Story, boot: Note<"boot">): readonly Note[] {
  const own = story.of(boot.server).filter(({ position }) => position > boot.position);
  const end = own.findIndex(({ kind }) => kind === "boot");
  return end === -1 ? own : own.slice(0, end);
}

/** Finds a service that has gone on after its snapshot without looking at it. */
export function unreadSnapshot(story: Story): Clues {
  const isOfRaft = (note: Note) => /(?:^|\/)raft1?\./.test(frameOf(note)?.name ?? "");
  // It may have the snapshot from a method of its Raft.
  const isRead = (note: Note) =>
    !isOfRaft(note) &&
    (note.kind === "load" || (note.kind === "set" && story.siteOf(note)?.reads.includes("saved")));
  for (const boot of story.all("boot").toReversed().slice(0, 20)) {
    if (!lengthOf(boot.persister?.snapshot) || isOfRaft(boot)) continue;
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
      { facts: [`${name} saved an empty snapshot over its last one, and restarted without one`] },
      from(erased, argument, 0, `${name} saved an empty snapshot`),
    );
  }
  return {};
}

/** Finds two calls of Start that a server has answered with the same index in one term. */
export function sameIndex(story: Story): Clues {
  const given = new Map<string, Note<"start">>();
  for (const note of story.notes) {
    if (note.kind === "boot") given.clear();
    if (note.kind !== "start" || !note.leads || note.server === null) continue;
    const { message, index, term, server } = note;
    const other = given.get(`${idOf(server)} ${index} ${term}`);
    const name = story.name(server);
    const fact = `Start of ${name} returned index ${index} in term ${term} for two commands`;
    if (other && !isEqual(other.message, message)) return together({ facts: [fact] }, from(note));
    given.set(`${idOf(server)} ${index} ${term}`, note);
  }
  return {};
}

/** Finds the first command after which two servers of a group have other numbers in an element. */
export function divergence(story: Story, isRead: (key: string) => boolean): Clues {
  const firsts = new Map<string, Note<"apply">>();
  const effectsOf = (applied: Note<"apply">) => {
    const sets = story
      .wayFrom(applied)
      .filter(
        (it): it is Assignment =>
          it.kind === "set" &&
          it.owner !== "raft" &&
          (Array.isArray(it.value) || (it.indices.length > 0 && typeof it.value === "number")),
      );
    return new Map(sets.map((note) => [`${note.target} ${JSON.stringify(note.indices)}`, note]));
  };
  // The end of the run or a crash may have cut the work for the last command short.
  const isFinished = (note: Note) =>
    story.ofGoroutine(note).findLast(({ kind }) => kind === "apply") !== note;
  for (const note of story.all("apply")) {
    if (!note.server || indexOf(note) === undefined || note.position < story.detailsFrom) continue;
    const slot = `${groupOf(note.server)} ${indexOf(note)}`;
    const first = firsts.get(slot);
    if (!first || !isEqual(first.message, note.message)) firsts.set(slot, note);
    if (!first || firsts.get(slot) === note || isSame(first.server, note.server)) continue;
    const theirs = effectsOf(first);
    for (const [target, own] of effectsOf(note)) {
      const rival = theirs.get(target);
      if (!rival || isEqual(rival.value, own.value) || !story.siteOf(own)?.writes?.some(isRead))
        continue;
      if (!isFinished(first) || !isFinished(note)) continue;
      const [name, otherName] = [own, rival].map(({ server }) => story.name(server));
      const fact =
        `after index ${indexOf(note)}, ${targetOf(own)} is ${shown(own.value)} at ${name}, ` +
        `but ${shown(rival.value)} at ${otherName}`;
      return together({ facts: [fact] }, from(own));
    }
  }
  return {};
}

/** Says when the server with the oldest snapshot made it, and what has kept it from another. */
export function lastCompaction(story: Story): Clues {
  const madeBy = ({ server }: Note) => story.of(server).findLast((it) => it.kind === "snapshot");
  const [boot] = story
    .all("boot")
    .filter(({ server }) => !/ctrl|master/.test(server?.[0] ?? ""))
    .toSorted((a, b) => (madeBy(a)?.position ?? 0) - (madeBy(b)?.position ?? 0));
  if (!boot?.server) return {};
  const made = madeBy(boot);
  const recent = lately(
    story,
    story.of(boot.server).findLast(({ kind }) => kind === "apply") ?? boot,
  );
  const inRaft = made ? story.wayFrom(made) : [];
  const save = inRaft.find(({ kind }) => kind === "save");
  const unsavedText = `${story.name(boot.server)} called Snapshot, and has saved no snapshot since`;
  return together(
    { facts: made ? [] : [`the service of ${story.name(boot.server)} has never called Snapshot`] },
    made && { shown: [{ note: made, ...(!isSaved(story, made) && { text: unsavedText }) }] },
    near(
      skipsAmong(
        story,
        recent.concat(story.wayFrom(recent.at(-1) ?? boot)),
        (key) => key === "Snapshot()",
      ),
    ),
    near(
      save
        ? inRaft.filter((it) => it.kind === "set" && it.owner === "raft")
        : skipsAmong(story, inRaft, (key) => key === "Save()"),
    ),
  );
}

function isSaved(story: Story, made: Note): boolean {
  const isLaterSave = (note: Note) =>
    note.kind === "save" && note.position > made.position && !!lengthOf(note.snapshot ?? null);
  return story.of(made.server).some(isLaterSave);
}
