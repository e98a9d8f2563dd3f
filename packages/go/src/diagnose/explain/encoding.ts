// The course's labgob prints its complaints among the output of a test, where they are overlooked.
import type { Note, Value } from "../../notes/notes.ts";
import { type Findings, placeOf, type Story } from "./story.ts";
import { isStruct, shown } from "./values.ts";

export function labgobErrors(output: string): Findings {
  const lines = new Set(output.match(/^labgob error: .*/gm));
  return { facts: [...lines].slice(0, 2).map((line) => `the log has "${line}"`) };
}

/** Returns the method of a reply with its numbers, flags and the beginnings of its texts. */
function outline({ values: [method] }: Note<"answer" | "return">, reply: Value): string {
  const simple = Object.values(isStruct(reply) ? reply : {}).filter(
    (each) => typeof each !== "object",
  );
  return [method.split(".").at(-1), ...simple.map((each) => shown(each))].join();
}

/** Most labs get the warning about a reply that is used again. It matters if a field has stayed. */
export function reusedReply(story: Story, output: string): Findings {
  if (story.isCut || !output.includes("labgob warning: Decoding into a non-default")) return {};
  const answers = new Set(story.all("answer").map((note) => outline(note, note.values[1])));
  const mixed = story
    .all("return")
    .findLast((note) => note.values[1] && !answers.has(outline(note, note.values[2])));
  if (mixed === undefined) return {};
  const [method, , reply] = mixed.values;
  return {
    facts: [
      `after ${method} at ${placeOf(mixed)}, the reply was ${shown(reply)}, which no server has ` +
        "sent: gob leaves a field as it is if the new value is zero",
    ],
  };
}
