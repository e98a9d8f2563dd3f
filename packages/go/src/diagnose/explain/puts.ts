// Explains why a key's version is not the number of Puts that clerks have reported as done.
import type { Note, Value } from "../../notes/notes.ts";
import { lifeOf } from "./operation.ts";
import { frameOf } from "./paths.ts";
import { type Findings, type Story, sourceOf } from "./story.ts";
import { isStruct, shown, textsIn } from "./values.ts";

interface Put {
  readonly key: string;
  readonly value: string;
  readonly version: number;
  /** The last reply that its clerk got. */
  readonly reply: Note<"return">;
}

export function wrongCountStory(story: Story): Findings {
  const puts = new Map<string, Put>();
  const read = new Set<string>();
  const senders = new Map<Value | undefined, Set<string>>();
  for (const call of story.all("call", null)) {
    const [args, [reply]] = [call.values[1], story.around(call)[1]];
    if (isStruct(args))
      senders.set(args.Value, (senders.get(args.Value) ?? new Set()).add(call.goroutine));
    if (!isStruct(args) || reply?.kind !== "return" || !reply.values[1]) continue;
    const { Key: key, Value: value, Version: version } = args;
    if (typeof key === "string" && typeof value === "string" && typeof version === "number")
      puts.set(`${key} ${version} ${value}`, { key, value, version, reply });
    else for (const text of textsIn(reply.values[2])) read.add(text);
  }
  // The clerks of another round of the test write the same values.
  for (const [id, { value }] of puts) if (senders.get(value)!.size > 1) puts.delete(id);
  const errorOf = ({ reply: { values } }: Put) => (isStruct(values[2]) ? values[2].Err : undefined);
  const named = ({ key, value, version }: Put) =>
    `Put(${key}, ${shown(value)}) with version ${version}`;
  const done = new Map<string, Put>();
  for (const put of [...puts.values()].filter((each) => errorOf(each) === "OK")) {
    const other = done.get(`${put.key} ${put.version}`);
    if (other) {
      const sentence = `${named(put)} was answered with OK, as was another Put with that version.`;
      const lost = read.has(put.value) ? other : put;
      return { ...lifeOf(story, lost.value, lost.key), sentence };
    }
    done.set(`${put.key} ${put.version}`, put);
  }
  // A Put has taken effect if a Get has returned its value, and no other has that version.
  const refused = [...puts.values()].filter(
    (put) => errorOf(put) !== "OK" && read.has(put.value) && !done.has(`${put.key} ${put.version}`),
  );
  const saysMaybe = ({ reply }: Put) =>
    story
      .wayFrom(reply)
      .some((note) => frameOf(note) !== undefined && /Maybe/.test(sourceOf(frameOf(note)!)));
  const put = refused.find((each) => !saysMaybe(each)) ?? refused[0];
  if (put === undefined) return {};
  const sentence = `${named(put)} took effect, but the last reply to it was ${errorOf(put)}.`;
  return { ...lifeOf(story, put.value, put.key), sentence };
}
