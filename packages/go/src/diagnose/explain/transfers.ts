// Follows a text through the messages with which groups of servers hand over their keys.
import type { Note, Value } from "../../notes/notes.ts";
import { decisionIn, withDecision } from "./paths.ts";
import { groupOf, isOfRaft, requestText, type Step, type Story } from "./story.ts";
import { isRefusal, isStruct, shown, textsIn } from "./values.ts";

/** A request or a reply with which a server sends maps. */
interface Transfer {
  readonly note: Note<"call" | "answer">;
  readonly request: Note<"call" | "handle">;
}

const methodOf = ({ request }: Transfer) => request.values[0].split(".").at(-1)!;

const hasMap = (value: Value | undefined): boolean =>
  typeof value === "object" &&
  value !== null &&
  ("#map" in value || Object.values(value).some(hasMap));

/** Returns the numbers in the fields of a request whose names speak of shards. */
function shardsOf({ request: { values } }: Transfer): readonly Value[] {
  const fields = isStruct(values[1]) ? Object.entries(values[1]) : [];
  return fields
    .flatMap(([name, value]) => (/shard|^sid/i.test(name) ? value : []))
    .filter((each) => typeof each === "number");
}

/**
 * Returns the messages that have passed a text on between two notes. If it `isLost`, also the next
 * message about the same shard, which lacks it.
 */
export function carriers(story: Story, text: string, from: Note, to: Note, isLost: boolean) {
  const clerks = new Set(story.all("call", null).map(({ values }) => values[0].split(".").at(-1)));
  const transfers: readonly Transfer[] = [
    ...story.all("call").flatMap((note) => (isOfRaft(note) ? [] : { note, request: note })),
    ...story
      .handlings()
      .flatMap(({ request, answer }) => (answer ? { note: answer, request } : [])),
  ]
    .filter(
      ({ note }) => note.server && note.position > from.position && note.position < to.position,
    )
    .filter((each) => !clerks.has(methodOf(each)) && !isRefusal(each.note.values[1]))
    .toSorted((a, b) => a.note.position - b.note.position);
  const carrying = transfers.filter(({ note }) =>
    textsIn(note.values[1]).some((each) => each.includes(text)),
  );
  const firsts = carrying.filter(
    ({ note }, at) =>
      carrying.findIndex((each) => groupOf(each.note.server!) === groupOf(note.server!)) === at,
  );
  const last = firsts.at(-1);
  if (last === undefined) return [];
  const lacking = transfers.find(
    (each) =>
      !carrying.includes(each) &&
      carrying.some(
        (other) => methodOf(other) === methodOf(each) && other.note.kind === each.note.kind,
      ) &&
      hasMap(each.note.values[1]) &&
      shardsOf(each).some((shard) => carrying.every((other) => shardsOf(other).includes(shard))),
  );
  return [
    ...firsts.slice(isLost ? -1 : -2).map((each) => stepOf(story, each, "passed it on in")),
    ...(isLost && lacking ? [stepOf(story, lacking, "did not have it in")] : []),
  ];
}

function stepOf(story: Story, { note, request }: Transfer, did: string): Step {
  if (note === request) return story.step(note, `${did} ${requestText(request)}`, true);
  const step = story.step(
    note,
    `${did} its reply ${shown(note.values[1])} to ${requestText(request)}`,
  );
  const way = story.wayFrom(request);
  const filled = way.filter(
    (each) => each.kind === "set" && each.values[1] === "reply" && isStruct(each.values[3]),
  );
  return withDecision(step, decisionIn(story, filled.length > 0 ? filled : way));
}
