// Goes back from the reply with which a clerk's operation has ended.
import { isField, isTransient, type Key } from "../../notes/code.ts";
import type { Note } from "../../notes/notes.ts";
import { siteFor } from "../slice/causes.ts";
import { type Clues, from, isStatus, keysIn, together } from "../slice/clues.ts";
import type { Story } from "../slice/story.ts";
import { contentOf, isEqual, isStruct, shown } from "../slice/values.ts";
import { goBack } from "../slice/way-back.ts";
import { begins } from "../slice/weights.ts";
import { type Attempt, type Operation, operationText } from "./operations.ts";

/** The last answer is the one with which the clerk was content. */
export const acceptedBy = ({ attempts, end }: Operation) =>
  attempts.findLast(
    ({ rpc }) => rpc.return?.hasReply && rpc.return.position < (end?.position ?? Infinity),
  );

/** Says so if a server has answered without having applied the command that it had started. */
export function oddAnswer(story: Story, attempt: Attempt | undefined): Clues | undefined {
  const { rpc, start, applied } = attempt ?? {};
  if (!rpc?.answer || !start) return undefined;
  const name = story.name(start.server);
  const early = `${name} answered before it had received index ${start.index} from Raft`;
  if (applied === undefined || applied.position > rpc.answer.position)
    return together(early, { shown: [{ note: start }] });
  if (isEqual(applied.message.Command, start.message)) return undefined;
  const text = `${name} received another command at index ${start.index}`;
  return { shown: [{ note: start }, { note: applied, text }] };
}

/** Goes back from the reply that an operation has returned. */
export function answerTo(story: Story, operation: Operation | undefined, distance: number): Clues {
  const attempt = operation && acceptedBy(operation);
  const { answer, return: returned } = attempt?.rpc ?? {};
  if (!operation?.end) return {};
  if (!answer || !returned) {
    const text = `${operationText(operation)} returned before any reply had come`;
    // A clerk may leave the requests to another clerk.
    const { begin, end } = operation;
    const isWithin = (it: Note) =>
      !it.server && it.position > begin.position && it.position < end.position;
    return story.all("return").some(isWithin) ? {} : from(operation.end, [], distance, text);
  }
  const results = (operation.end?.results ?? []).map(contentOf);
  const keys = keysIn(answer.message, (name, value) =>
    results.length === 0 ? isStatus(name) : results.includes(contentOf(value)),
  );
  // gob leaves a field of a reply that is used again as it is if the new value is zero.
  const read = `${story.name(returned.server)} read the reply as ${shown(returned.message)}`;
  const stale =
    !isEqual(answer.message, returned.message) &&
    from(returned, [], begins.aside, `${read}: gob omits fields with zero values`);
  const odd = oddAnswer(story, attempt);
  const told = operation.end?.results.filter((it) => typeof it === "string" || isStruct(it)) ?? [];
  const error = acceptedError(story, answer, operation.end);
  return together({ results: told }, odd, stale, error, from(answer, keys, odd ? 0 : distance));
}

/** The clerk should not have been content with an error. */
function acceptedError(story: Story, answer: Note<"answer">, end: Note): Clues {
  const isError = (name: string, value: unknown) =>
    name === "Err" && !/^(?:OK|0|ErrNoKey|)$/.test(`${value}`);
  if (keysIn(answer.message, isError).length === 0) return {};
  const tests = story.wayTo(end).filter((note) => note.kind === "test");
  const note = tests.find((it) => story.siteOf(it)?.reads.some(isTransient)) ?? tests[0];
  return note ? { shown: [{ note }] } : {};
}

/** Returns the lasting fields that go into the reply to an operation. */
export function fieldsRead(story: Story, read: Operation | undefined): readonly Key[] {
  const { reached } = goBack(story, answerTo(story, read, 0), false);
  return [...reached.keys()]
    .flatMap((note) => siteFor(story, note, undefined)?.reads ?? [])
    .filter((key) => isField(key) && !isTransient(key));
}
