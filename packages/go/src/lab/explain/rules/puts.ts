// Explains why a key's version is not the number of Puts that clerks have reported as done.
import { type Clues, mergeClues, sliceFrom } from "../slice/clues.ts";
import type { RecordedRun } from "../slice/recorded-run.ts";
import { contentOf } from "../slice/values.ts";
import type { ClerkOperation, Requests } from "./operations.ts";
import { traceWrite } from "./writes.ts";

export function wrongCount(run: RecordedRun, { operations }: Requests): Clues {
  const puts = operations.filter(({ begin, end }) => begin.method === "Put" && end);
  const errorOf = ({ end }: ClerkOperation) => end!.results[0];
  const versionOf = ({ begin: { args } }: ClerkOperation) => contentOf([args[0]!, args[2]!]);
  const done = new Map<string, ClerkOperation>();
  for (const put of puts.filter((each) => errorOf(each) === "OK")) {
    const other = done.get(versionOf(put));
    if (other) return mergeClues({ kind: "sameVersion", put: put.begin }, traceWrite(run, put));
    done.set(versionOf(put), put);
  }
  // A Put took effect if a Get returned its value with the next version.
  const read = new Set(
    operations.flatMap(({ begin, end }) =>
      begin.method === "Get" && end
        ? contentOf([begin.args[0]!, end.results[0]!, Number(end.results[1]) - 1])
        : [],
    ),
  );
  const isUnique = (put: ClerkOperation) =>
    puts.every((it) => it === put || contentOf(it.begin.args) !== contentOf(put.begin.args));
  const put = puts.find(
    (it) => errorOf(it) === "ErrVersion" && read.has(contentOf(it.begin.args)) && isUnique(it),
  );
  if (put === undefined) return {};
  const decisions = run.pathTo(put.end!).filter(({ kind }) => kind === "test");
  return mergeClues(
    { kind: "refusedPut", put: put.begin },
    sliceFrom(decisions.slice(0, 2)),
    traceWrite(run, put),
  );
}
