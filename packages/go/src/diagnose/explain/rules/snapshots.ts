// Faults in how a server makes, keeps and reads its snapshots.
import type { Note } from "../../../notes/notes.ts";
import { type Clues, type Evidence, from, near, skipping, together } from "../slice/clues.ts";
import { lately } from "../slice/state.ts";
import { frameOf, isInRaftPackage, isSame, type Story } from "../slice/story.ts";
import { indexOf, lengthOf } from "../slice/values.ts";
import { labelOf } from "./raft.ts";

/** Finds a service that has gone on after its snapshot without looking at it. */
export function unreadSnapshot(story: Story): Clues {
  // It may have the snapshot from a method of its Raft.
  const isRead = (note: Note) =>
    !isInRaftPackage(note) &&
    (note.kind === "load" || (note.kind === "set" && story.siteOf(note)?.reads.includes("saved")));
  for (const boot of story.all("boot").toReversed().slice(0, 20)) {
    if (!lengthOf(boot.persister?.snapshot) || isInRaftPackage(boot)) continue;
    const later = story.of(boot.server).filter(({ position }) => position > boot.position);
    const end = later.find(({ kind }) => kind === "boot")?.position ?? Infinity;
    const life = later.filter(({ position }) => position < end);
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
  const own = evidence.story.of(labelOf(evidence, server) ?? null);
  const last = own.findLast(({ kind }) => kind === "boot" || kind === "apply");
  return part === "lastApplied" && last?.kind === "boot" && !!lengthOf(last.persister?.snapshot);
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
  const name = story.name(boot.server);
  const unsavedText = `${name} called Snapshot, and has saved no snapshot since`;
  return together(
    { facts: made || isSaved(story, boot) ? [] : [`${name} has never saved a snapshot`] },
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
