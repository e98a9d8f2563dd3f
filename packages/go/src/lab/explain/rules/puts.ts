// Explains why a key's version is not the number of Puts that clerks have reported as done.
import { type Clues, near, together } from "../slice/clues.ts";
import type { Story } from "../slice/story.ts";
import { contentOf } from "../slice/values.ts";
import { type Operation, operationText, type Requests } from "./operations.ts";
import { lifeOf } from "./writes.ts";

export function wrongCount(story: Story, { operations }: Requests): Clues {
  const puts = operations.filter(({ begin, end }) => begin.method === "Put" && end);
  const errorOf = ({ end }: Operation) => end!.results[0];
  const versionOf = ({ begin: { args } }: Operation) => contentOf([args[0]!, args[2]!]);
  const done = new Map<string, Operation>();
  for (const put of puts.filter((each) => errorOf(each) === "OK")) {
    const other = done.get(versionOf(put));
    const sentence = `${operationText(put)} returned OK, as did another Put with that version.`;
    if (other) return together({ sentence }, lifeOf(story, put));
    done.set(versionOf(put), put);
  }
  // A Put has taken effect if a Get has returned its value with the next version.
  const read = new Set(
    operations.flatMap(({ begin, end }) =>
      begin.method === "Get" && end
        ? contentOf([begin.args[0]!, end.results[0]!, Number(end.results[1]) - 1])
        : [],
    ),
  );
  const isOnly = (put: Operation) =>
    puts.every((it) => it === put || contentOf(it.begin.args) !== contentOf(put.begin.args));
  const put = puts.find(
    (it) => errorOf(it) === "ErrVersion" && read.has(contentOf(it.begin.args)) && isOnly(it),
  );
  if (put === undefined) return {};
  const sentence = `${operationText(put)} took effect, but returned ErrVersion.`;
  const decisions = story.wayTo(put.end!).filter(({ kind }) => kind === "test");
  return together({ sentence }, near(decisions.slice(0, 2)), lifeOf(story, put));
}
