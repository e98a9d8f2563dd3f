// Faults after which a service can fail in any way. Each is a fact that no correct lab shows.
import type { Note } from "../../notes/notes.ts";
import { type Clues, from, together } from "../slice/clues.ts";
import type { Assignment } from "../slice/state.ts";
import { groupOf, idOf, isSame, type Story } from "../slice/story.ts";
import { indexOf, isEqual, shown } from "../slice/values.ts";
import { targetOf } from "../words/steps.ts";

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
    if (other && !isEqual(other.message, message)) return together(fact, from(note));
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
    story.isWhole(note) &&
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
      return together(fact, from(own));
    }
  }
  return {};
}
