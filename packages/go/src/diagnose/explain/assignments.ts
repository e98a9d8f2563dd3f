// Shows the statements that made the state of a Raft. They are facts: none is called the cause.

import type { Explanation, Symptom } from "@raft-stress/harness/explain";
import type { Note, ServerLabel } from "../../notes/notes.ts";
import {
  type Assignment,
  assignmentStep,
  conditionsStep,
  fieldOf,
  frameOf,
  governing,
  isAtBoot,
  isCondition,
  isLasting,
  lifeUntil,
  targetOf,
  writersOf,
} from "./paths.ts";
import {
  type Findings,
  frameText,
  indexOf,
  listed,
  ownFrames,
  type Step,
  type Story,
  snapshotIndexOf,
} from "./story.ts";
import { isStruct, keyOf, shown } from "./values.ts";

type Stalled = NonNullable<Explanation["stalled"]>;

/** The names that labs give to the state of Figure 2. */
const fields = {
  term: /^(?:cur\w*)?term$/i,
  vote: /^vote\w*for$/i,
  role: /^(?:cur\w*|server|node|raft)?(?:role|state|status|identity)$|^isleader$/i,
  commit: /^commit\w*(?:index|idx)$/i,
  applied: /applied/i,
  next: /^next_?(?:index|idx)/i,
  match: /^match/i,
  log: /^(?:logs?|\w*entries)$/i,
  base: /include|snapshot\w*(?:index|idx)|base|offset|first|start/i,
} as const;
type Field = keyof typeof fields;

const concerned: Partial<Record<Symptom["kind"], readonly Field[]>> = {
  oneVote: ["vote"],
  electionSafety: ["role", "term"],
  electionQuorum: ["role", "term"],
  monotoneTerm: ["term"],
  commitRule: ["commit"],
  durableQuorum: ["match", "commit"],
  commitBeforeApply: ["commit", "applied"],
  logMatching: ["log"],
  logTerms: ["log"],
  stateMachineSafety: ["log", "commit"],
  appliedOutOfOrder: ["applied", "base"],
};

/** Returns the assignments of a server since its last start that changed a value. */
export function changesOf(
  story: Story,
  server: ServerLabel,
  position = Infinity,
): readonly Assignment[] {
  const values = new Map<string, string>();
  return lifeUntil(story, server, position)
    .filter(isLasting)
    .filter((note) => {
      const [key, value] = [targetOf(note).replace(/^\w+/, ""), note.values[3]];
      // Of a list only the length is known.
      const isChange = values.get(key) !== keyOf(value) || typeof value === "object";
      values.set(key, keyOf(value));
      return isChange;
    });
}

const isOf = (field: Field) => (note: Assignment) =>
  note.values[1] === "raft" && fields[field].test(fieldOf(note));

/**
 * Returns the assignments of the last event that changed a list, and the last that shortened it.
 */
export function lastEdits(changes: readonly Assignment[]): readonly Assignment[] {
  const last = changes.at(-1);
  const own = changes.filter((note) => fieldOf(note) === fieldOf(last!));
  const lengthOf = ({ values: [, , , value] }: Assignment) =>
    Number(isStruct(value) ? value["#length"] : Number.NaN);
  const cut = own.findLast((note, i) => i > 0 && lengthOf(note) < lengthOf(own[i - 1]!));
  return [...(cut ? [cut] : []), ...own.filter(({ event }) => event === last!.event).slice(-2)];
}

export function stepsOf(story: Story, notes: readonly (Assignment | undefined)[]): readonly Step[] {
  const sorted = [...new Set(notes)]
    .filter((note) => note !== undefined)
    .toSorted((a, b) => a.position - b.position);
  return sorted.map((note, i) => {
    const isTold =
      note.goroutine === sorted[i - 1]?.goroutine && note.event === sorted[i - 1]?.event;
    return assignmentStep(story, note, !isTold);
  });
}

/** Returns the last changes of the fields that a symptom is about. */
export function stateBehind(story: Story, symptom: Symptom, me: number | undefined): Findings {
  const moved =
    symptom.kind === "stateMachineSafety" ? movedCommand(story, symptom.index) : undefined;
  if (moved !== undefined) return moved;
  const server = story.numbered(symptom.server ?? me);
  if (server === undefined) return {};
  if (symptom.kind === "writeAhead") return unsaved(story, server);
  if (symptom.kind === "stableStorage") return forgotten(story, server);
  const changes = changesOf(story, server);
  const of = (field: Field) => changes.filter(isOf(field));
  const isCommit = symptom.kind === "commitRule" || symptom.kind === "durableQuorum";
  const raised = of("commit").find(
    ({ values }) => Number(values[3]) >= (symptom.index ?? Infinity),
  );
  const notes = (concerned[symptom.kind] ?? []).flatMap((field) => {
    if (field === "commit" && raised) return [raised];
    if (field === "applied") {
      // The server has gone on to the next index when its service receives one.
      const at = of(field).findLastIndex(({ values }) => values[3] === symptom.index);
      return at === -1 ? of(field).slice(-2) : of(field).slice(Math.max(0, at - 1), at + 1);
    }
    if (field === "log") return lastEdits(of(field));
    // The last vote is the second one. What came before it has allowed it.
    return of(field)
      .filter((note) => !isCommit || note.event <= (raised?.event ?? Infinity))
      .slice(field === "vote" ? -2 : -1);
  });
  const frame = isCommit && raised ? ownFrames(raised.callers)[0] : undefined;
  return { steps: stepsOf(story, notes), ...(frame && { place: frameText(frame) }) };
}

/** The words with which the testers of Raft speak of a field. */
const words: readonly (readonly [RegExp, Field])[] = [
  [/commit/i, "commit"],
  [/leader/i, "role"],
  [/\bterm\b/i, "term"],
  [/\bindex\b/i, "log"],
];

/** Returns the last changes of the field that a tester's message is about, at any server. */
export function stateNamedIn(story: Story, message: string): Findings {
  const field = words.find(([word]) => word.test(message))?.[1];
  if (field === undefined || story.handlings().length > 0) return {};
  const servers = new Set(story.all("boot").map(({ server }) => server?.[2]));
  // Followers only copy what the server with the last command has done.
  const leader = story.all("start").findLast(({ server, values }) => server && values[3])?.server;
  if (leader && (field === "log" || field === "commit"))
    return { steps: stepsOf(story, changesOf(story, leader).filter(isOf(field)).slice(-3)) };
  const own = [...servers].flatMap((me) => (story.numbered(me) ? [story.numbered(me)!] : []));
  return {
    steps: stepsOf(
      story,
      own.map((each) => changesOf(story, each).findLast(isOf(field))),
    ),
  };
}

/** Finds a server that has applied a command at another index than Start had given to it. */
function movedCommand(story: Story, index: number | undefined): Findings | undefined {
  const starts = story.all("start").filter(({ values }) => values[3]);
  for (const applied of story
    .all("apply")
    .filter((note) => indexOf(note) === index)
    .slice(-5)) {
    const { server, values } = applied;
    const given = starts.filter((start) => keyOf(start.values[0]) === keyOf(values[0].Command));
    if (!server || given.length === 0 || given.some((start) => start.values[1] === index)) continue;
    const changes = changesOf(story, server).filter(({ event }) => event <= applied.event);
    const base = changes.findLast(
      (note) => isOf("base")(note) && /^\d/.test(shown(note.values[3])),
    );
    const log = changes.filter(isOf("log"));
    const way = base ? [...story.wayTo(base), ...story.wayFrom(base)] : [];
    const cut = base ? log.findLast((note) => way.includes(note)) : log.at(-1);
    // If the log has stayed as it was, a condition has decided that.
    const kept = way
      .filter(isCondition)
      .findLast((note) => !cut && frameOf(note)?.name === frameOf(base!)?.name);
    const installed = story
      .all("apply", server)
      .map(snapshotIndexOf)
      .findLast((each) => each !== undefined);
    const name = story.name(server);
    const since =
      installed === undefined ? "" : `; ${name} has installed a snapshot up to index ${installed}`;
    return {
      facts: [
        `Start had given index ${given[0]!.values[1]} to the command that ${name} applied ` +
          `at index ${index}${since}`,
      ],
      steps: [...stepsOf(story, [cut, base]), ...(kept ? [conditionsStep(story, kept)] : [])],
    };
  }
  return undefined;
}

const persistent = (note: Assignment) =>
  (["term", "vote", "log"] as const).some((field) => isOf(field)(note));

/** Returns the last change of each persistent field that no save has followed before a position. */
function sinceSave(story: Story, server: ServerLabel, position = Infinity) {
  const save = lifeUntil(story, server, position).findLast(({ kind }) => kind === "save");
  const changes = changesOf(story, server, position).filter(
    (note) => persistent(note) && note.position > (save?.position ?? 0) && !isAtBoot(story, note),
  );
  return { save, changes: [...new Map(changes.map((note) => [fieldOf(note), note])).values()] };
}

function unsaved(story: Story, server: ServerLabel): Findings {
  const { changes } = sinceSave(story, server);
  if (changes.length === 0) return {};
  const names = listed(changes.map(targetOf));
  return {
    facts: [`${story.name(server)} has not saved since it set ${names}`],
    steps: stepsOf(story, changes),
  };
}

/** Says what a server had not saved at its crash, or else what it has done to its term since. */
function forgotten(story: Story, server: ServerLabel): Findings {
  const boot = story.all("boot", server).at(-1);
  if (boot === undefined) return {};
  const { save, changes } = sinceSave(story, server, boot.position);
  const saved = save ? [story.step(save, "saved for the last time before its crash", true)] : [];
  const since = changesOf(story, server).filter(isOf("term"));
  const restored = since.filter((note) => isAtBoot(story, note));
  const notes = [...changes.filter(isOf("term")), ...restored.slice(-2), since.at(-1)];
  return { steps: [...saved, ...stepsOf(story, notes)] };
}

const stalledFields: Readonly<Record<Stalled["part"], Field>> = {
  role: "role",
  currentTerm: "term",
  votedFor: "vote",
  commitIndex: "commit",
  lastApplied: "applied",
  log: "log",
  nextIndex: "next",
};

/** Returns the last change of a field that should change again, and the last decision about it. */
export function standing(story: Story, { server: me, part, peer }: Stalled): Findings {
  const server = story.numbered(me);
  if (server === undefined || story.isCut) return {};
  const field = stalledFields[part];
  const changes = changesOf(story, server).filter(isOf(field));
  if (peer !== undefined)
    return { steps: stepsOf(story, [changes.findLast(({ values }) => values[4] === peer)]) };
  // A follower applies only what it has committed.
  const commit =
    field === "applied" ? changesOf(story, server).findLast(isOf("commit")) : undefined;
  const writers = story.all("set").filter((note) => isOf(field)(note) && !isAtBoot(story, note));
  const functions = new Set(
    writers.flatMap((note) =>
      ownFrames(note.callers)
        .slice(0, 2)
        .map(({ name }) => name),
    ),
  );
  const conditions = lifeUntil(story, server).filter(isCondition);
  const last =
    conditions.findLast(({ values: [text] }) =>
      text.match(/(?<=\.)\w+/g)?.some((name) => field !== "term" && fields[field].test(name)),
    ) ?? conditions.findLast((note) => functions.has(frameOf(note)?.name ?? ""));
  const decided = last ? [conditionsStep(story, last)] : [];
  return { steps: [...stepsOf(story, [commit, changes.at(-1)]), ...decided] };
}

/** Says what made a server begin the election of a request, and who had last set its timer. */
export function campaignBehind(story: Story, request: Note<"call">): readonly Step[] {
  const raised = changesOf(story, request.server!, request.position).findLast(isOf("term"));
  if (raised === undefined || story.occasion(raised) !== "") return [];
  const timers = writersOf(story, governing(story, raised)).filter(
    (note) => !Object.values(fields).some((name) => name.test(fieldOf(note))),
  );
  return stepsOf(story, [timers.toSorted((a, b) => a.position - b.position).at(-1), raised]);
}
