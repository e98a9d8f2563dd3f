// Finds what a server loses when it continues from a snapshot.
import type { Note } from "../../notes/notes.ts";
import {
  type Assignment,
  assignmentStep,
  conditionsStep,
  decisionIn,
  frameOf,
  isCondition,
  isLasting,
  lifeUntil,
  withDecision,
} from "./paths.ts";
import {
  type Findings,
  indexOf,
  lineOf,
  listed,
  placeOf,
  type Story,
  snapshotIndexOf,
  sourceOf,
} from "./story.ts";
import { isFilled, shown } from "./values.ts";

/** Returns `kv.data` for `kv.data[].value`. */
const outerFieldOf = ({ values }: Assignment) => /^\w+\.\w+/.exec(values[2])?.[0] ?? "";

const hasSnapshot = (boot: Note<"boot">) => isFilled(boot.values[0]?.snapshot);

/** Says if a server has got a snapshot before a note, but not filled the field of an assignment. */
export function notFilled(story: Story, before: Note, like: Assignment): Findings {
  const life = lifeUntil(story, before.server!, before.position);
  const last = life.findLast(
    (note) =>
      (note.kind === "apply" && snapshotIndexOf(note) !== undefined) ||
      (note.kind === "boot" && hasSnapshot(note)),
  );
  const field = outerFieldOf(like);
  if (!last || !story.hasDetails(last) || !/^\w+\.\w+\[\]$/.test(like.values[2])) return {};
  const way = story.wayFrom(last);
  // A constructor begins with an empty map.
  const fills = (note: Assignment) =>
    outerFieldOf(note) === field && shown(note.values[3]) !== "[]";
  if (way.filter(isLasting).some(fills)) return {};
  const got = last.kind === "boot" ? "restarted with" : "received";
  const condition = way.filter(isCondition).findLast((note) => !story.isInRaft(note));
  return {
    steps: [
      story.step(
        last,
        `${got} a snapshot, and did not fill ${field} from it`,
        last.kind === "boot",
      ),
      ...(condition ? [conditionsStep(story, condition)] : []),
    ],
  };
}

/** Names the fields that commands change, and that a service has not set from a snapshot. */
export function unrestored(story: Story): Findings {
  const setsFor = (note: Note) =>
    story
      .wayFrom(note)
      .filter(isLasting)
      .filter(({ values }) => values[1] === "object" && values[0] !== "delete");
  const boots = story.all("boot");
  // The constructor gives the other fields their first values in the same lines as always.
  const initial = new Set(
    boots
      .filter((boot) => !hasSnapshot(boot))
      .flatMap(setsFor)
      .filter(({ values }) => values[0] !== "decode")
      .map(placeOf),
  );
  const restores = [
    ...boots.filter(hasSnapshot),
    ...story.all("apply").filter((note) => snapshotIndexOf(note) !== undefined),
  ]
    .filter((note) => story.hasDetails(note))
    .map((note) => setsFor(note).filter((each) => !initial.has(placeOf(each))));
  const fullest = restores.toSorted((a, b) => b.length - a.length)[0] ?? [];
  const [first] = fullest;
  if (first === undefined || (initial.size === 0 && !story.hasDetails(boots[0]!))) return {};
  const isOwn = ({ server }: Note) => server?.[0] === first.server?.[0];
  const restored = new Set(restores.flat().filter(isOwn).map(outerFieldOf));
  // Tables of waiting handlers are no part of the state, and these set them.
  const shared = new Set(
    story
      .handlings()
      .flatMap(({ request }) => setsFor(request))
      .map(outerFieldOf),
  );
  const root = `${first.values[2].split(".")[0]}.`;
  const lost = new Map(
    story
      .all("apply")
      .filter((note) => isOwn(note) && indexOf(note) !== undefined)
      .flatMap(setsFor)
      .map((note) => [outerFieldOf(note), note] as const)
      .filter(([field]) => field.startsWith(root) && !restored.has(field) && !shared.has(field))
      .filter(([field]) => !/appl|index|idx|snap|term|ch(?:an)?s?$/i.test(field)),
  );
  if (lost.size === 0) return {};
  const changed = [...lost].map(([field, note]) => `${field} (${lineOf(frameOf(note)!)})`);
  const own = [...restored].filter((field) => field.startsWith(root));
  return {
    facts: [
      `commands change ${listed(changed)}, but from a snapshot the service sets only ` +
        `${listed(own)} (${lineOf(frameOf(first)!)})`,
    ],
  };
}

/** Says when the server with the oldest snapshot made it, and what it has decided since. */
export function lastCompaction(story: Story): Findings {
  const madeAt = ({ server }: Note) => story.all("snapshot", server).at(-1);
  const [boot] = story
    .all("boot")
    .filter(({ server }) => !/ctrl|master/.test(server?.[0] ?? ""))
    .toSorted((a, b) => (madeAt(a)?.position ?? 0) - (madeAt(b)?.position ?? 0));
  if (!boot?.server) return {};
  const made = madeAt(boot);
  const sizeTest = lifeUntil(story, boot.server)
    .filter(isCondition)
    .findLast(({ values }) => /raftstate|size/i.test(values[0]));
  const inRaft =
    made &&
    decisionIn(
      story,
      story
        .wayFrom(made)
        .filter(({ callers }) => callers.some(({ name }) => name === frameOf(made)?.name)),
    );
  const call = made && story.step(made, `last called Snapshot, for index ${made.values[0]}`, true);
  return {
    facts: made ? [] : [`the service of ${story.name(boot.server)} has never called Snapshot`],
    steps: [
      ...(call ? [withDecision(call, inRaft)] : []),
      ...(sizeTest ? [conditionsStep(story, sizeTest)] : []),
    ],
  };
}

/** Finds a server that has saved an empty snapshot over another one, and has restarted then. */
export function erasedSnapshot(story: Story, me: number | undefined): Findings {
  const sizeOf = ({ values: [snapshot] }: Note<"save">) => snapshot["#length"];
  const isNamed = ({ server }: Note) => Number(server?.[2] === me);
  for (const boot of story
    .all("boot")
    .toReversed()
    .sort((a, b) => isNamed(b) - isNamed(a))) {
    // Some labs change Persister, so that it keeps its snapshot.
    if (shown(boot.values[0]?.snapshot) !== "[]") continue;
    const saves = story.all("save", boot.server).filter(({ atMs }) => atMs < boot.atMs);
    const keptAt = saves.findLastIndex((save) => sizeOf(save) !== 0);
    const erased = keptAt === -1 ? undefined : saves[keptAt + 1];
    if (erased === undefined) continue;
    const size = sizeOf(saves[keptAt]!);
    const source = frameOf(erased) ? sourceOf(frameOf(erased)!) : "";
    const field = /Save\w*\(.*, (\w+\.\w+)\)$/.exec(source)?.[1];
    const write = lifeUntil(story, boot.server!, erased.position).findLast(
      (note) => note.kind === "set" && note.values[2] === field,
    );
    const unset = field && !write ? [`it had not assigned ${field} since its last start`] : [];
    return {
      facts: [
        `${story.name(boot.server)} saved an empty snapshot over one of ${size} bytes ` +
          `(${placeOf(erased)}), and restarted without one`,
        ...unset,
      ],
      steps: [
        ...(write?.kind === "set" ? [assignmentStep(story, write)] : []),
        story.step(erased, "saved an empty snapshot", true),
        story.step(boot, "restarted"),
      ],
    };
  }
  return {};
}
