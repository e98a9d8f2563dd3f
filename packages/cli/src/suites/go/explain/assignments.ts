// Shows the statements that made the state of a Raft. They are facts: none is called the cause.
import type { Frame, Note, ServerLabel } from "@raft-stress/go";
import type { Symptom } from "@raft-stress/harness/explain";
import { isAddedOrGo } from "../../output/go-stacks.ts";
import type { Goroutine } from "../../output/go-waits.ts";
import {
  type Findings,
  frameText,
  indexOf,
  isOfRaft,
  isSame,
  ownFrames,
  placeOf,
  type Step,
  type Story,
  snapshotIndexOf,
  sourceOf,
} from "./story.ts";
import { isStruct, keyOf, shown } from "./values.ts";

type Assignment = Note<"set">;

/** The names that labs give to the state of Figure 2. */
const fields = {
  term: /^(?:cur\w*)?term$/i,
  vote: /^vote\w*for$/i,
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
  monotoneTerm: ["term"],
  stableStorage: ["term", "vote"],
  commitRule: ["commit"],
  durableQuorum: ["match", "commit"],
  commitBeforeApply: ["commit", "applied"],
  logMatching: ["log"],
  logTerms: ["log"],
  stateMachineSafety: ["log", "commit"],
  appliedOutOfOrder: ["applied", "base"],
};

const nameOf = ({ values: [field] }: Assignment) => field.split(".").at(-1)!;

/** Returns the assignments of a server since its last start that changed a value. */
function changesOf(story: Story, server: ServerLabel): readonly Assignment[] {
  const bootedAt = story.notes.findLastIndex(
    (note) => note.kind === "boot" && isSame(note.server, server),
  );
  const values = new Map<string, string>();
  return story.notes.slice(bootedAt + 1).filter((note): note is Assignment => {
    if (note.kind !== "set" || !isSame(note.server, server)) return false;
    const [key, value] = [`${nameOf(note)} ${note.values[1]}`, keyOf(note.values[2])];
    // Of a list only the length is known.
    const isChange = values.get(key) !== value || isStruct(note.values[2]);
    values.set(key, value);
    return isChange;
  });
}

function stepsOf(story: Story, notes: readonly (Assignment | undefined)[]): readonly Step[] {
  const sorted = notes.filter((note) => note !== undefined).toSorted((a, b) => a.event - b.event);
  return sorted.map((note, i) => {
    const [field, index, value] = note.values;
    const target = `${field}${index === null ? "" : `[${shown(index)}]`}`;
    const to =
      isStruct(value) && "#length" in value ? `a list of ${value["#length"]}` : shown(value);
    const isTold =
      note.goroutine === sorted[i - 1]?.goroutine && note.event === sorted[i - 1]?.event;
    return story.step(
      note,
      `set ${target} to ${to} ${isTold ? "" : story.occasion(note)}`.trim(),
      true,
    );
  });
}

/** Returns the last changes of the fields that a symptom is about. */
export function stateBehind(story: Story, symptom: Symptom, me: number | undefined): Findings {
  const moved =
    symptom.kind === "stateMachineSafety" ? movedCommand(story, symptom.index) : undefined;
  if (moved !== undefined) return moved;
  const server = story.numbered(symptom.server ?? me);
  if (server === undefined) return {};
  const changes = changesOf(story, server);
  const of = (field: Field) => changes.filter((note) => fields[field].test(nameOf(note)));
  const isCommit = symptom.kind === "commitRule" || symptom.kind === "durableQuorum";
  const raised = of("commit").find(
    ({ values }) => Number(values[2]) >= (symptom.index ?? Infinity),
  );
  const notes = (concerned[symptom.kind] ?? []).flatMap((field) => {
    if (field === "commit" && raised) return [raised];
    if (field === "applied") {
      // The server has gone on to the next index when its service receives one.
      const at = of(field).findLastIndex(({ values }) => values[2] === symptom.index);
      return at === -1 ? of(field).slice(-2) : of(field).slice(Math.max(0, at - 1), at + 1);
    }
    // The last vote is the second one. What came before it has allowed it.
    return of(field)
      .filter((note) => !isCommit || note.event <= (raised?.event ?? Infinity))
      .slice(field === "vote" ? -2 : -1);
  });
  const frame = isCommit && raised ? ownFrames(raised.callers.flat())[0] : undefined;
  return { steps: stepsOf(story, notes), ...(frame && { place: frameText(frame) }) };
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
      (note) => fields.base.test(nameOf(note)) && /^\d/.test(shown(note.values[2])),
    );
    const log = changes.filter((note) => fields.log.test(nameOf(note)));
    const cut = log.findLast(({ goroutine }) => goroutine === base?.goroutine) ?? log.at(-1);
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
      steps: stepsOf(story, [cut, base]),
    };
  }
  return undefined;
}

/** Returns the last changes of a leader's nextIndex for a follower that does not catch up. */
export function nextIndexBetween(story: Story, servers: readonly number[]): Findings {
  const pair = [...new Set(servers)];
  if (pair.length !== 2) return {};
  const notes = pair.flatMap((me, i) => {
    const server = story.numbered(me);
    const method = server && story.all("call", server).findLast(isOfRaft)?.values[0];
    // What a candidate had set as a leader says nothing about its election.
    const own = server && method && !/vote/i.test(method) ? story.all("set", server) : [];
    return own.filter((note) => fields.next.test(nameOf(note)) && note.values[1] === pair[1 - i]);
  });
  const last = notes.toSorted((a, b) => a.event - b.event).at(-1);
  return { steps: stepsOf(story, [last]) };
}

const mostFields = 4;

/** Says what a goroutine that has crashed was doing, and who set the fields in its statements. */
export function beforeCrash(story: Story, process: number, crashed: Goroutine): Findings {
  const own = ownFrames(crashed.frames).slice(0, 3);
  const last = story.notes.findLast(({ goroutine }) => goroutine === `${process}.${crashed.id}`);
  if (last === undefined && crashed.server === undefined) return {};
  // A goroutine of the tester works for a server only until the call returns.
  const isCurrent = ownFrames(last?.callers.flat() ?? []).some(({ name }) =>
    crashed.frames.some((frame) => frame.name === name),
  );
  const server = crashed.server ?? (isCurrent || last?.kind === "handle" ? last?.server : null);
  // The cause names the innermost function, which may be that of a logger.
  const innermost = crashed.frames.find(({ name }) => !isAddedOrGo(name));
  const callers = own.filter((frame) => frame !== innermost).map(frameText);
  const facts = callers.length === 0 ? [] : [`called from ${callers.join(", from ")}`];
  if (!server) return { facts };
  // The line before a call of panic has its condition.
  const linesBefore = (frame: Frame) =>
    /^(?!if ).*(?:panic|fatal)/i.test(sourceOf(frame)) ? 1 : 0;
  const source = own.map((frame) => sourceOf(frame, linesBefore(frame))).join("\n");
  const changes = changesOf(story, server).filter((note) =>
    new RegExp(`\\.${nameOf(note)}\\b`).test(source),
  );
  const latest = new Map(changes.map((note) => [nameOf(note), note]));
  const occasion =
    last?.kind === "apply"
      ? `after it had received ${shown(last.values[0])}`
      : last && story.occasion(last);
  return {
    facts: [...(occasion ? [`${story.name(server)} failed ${occasion}`] : []), ...facts],
    steps: stepsOf(story, [...latest.values()].slice(0, mostFields)),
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
    if (shown(boot.values[0]?.snapshot) !== "[0]") continue;
    const saves = story.all("save", boot.server).filter(({ atMs }) => atMs < boot.atMs);
    const keptAt = saves.findLastIndex((save) => sizeOf(save) !== 0);
    const erased = keptAt === -1 ? undefined : saves[keptAt + 1];
    if (erased === undefined) continue;
    const size = sizeOf(saves[keptAt]!);
    return {
      facts: [
        `${story.name(boot.server)} saved an empty snapshot over one of ${size} bytes ` +
          `(${placeOf(erased)}), and restarted without one`,
      ],
      steps: [story.step(erased, "saved an empty snapshot", true), story.step(boot, "restarted")],
    };
  }
  return {};
}
