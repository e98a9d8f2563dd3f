// Compares the copy of a stored log with an array, after every short sequence of steps.
import assert from "node:assert/strict";
import { expect, it } from "vitest";
import { scaled } from "../../../../scripts/test-parameters.mjs";
import { UncertainLog } from "../../src/raft/observer/numbering.ts";
import type { Element } from "../../src/raft/observer/report-types.ts";
import { StoredLog } from "../../src/raft/observer/stored-log.ts";

/** The terms of a log, one digit for each entry. */
type Log = string;

/** Entries come from these logs, which satisfy Log Matching. */
const leaders = ["11", "122", "113", "111"].slice(0, 1 + scaled(1));
const maxSteps = 4;

interface Step {
  readonly name: string;
  /** The states to which a crash can return the store, ending with its current one. */
  readonly history: readonly Log[];
  readonly isFault?: boolean;
  readonly showsEnd?: boolean;
  observe(copy: StoredLog): void;
}

const entriesOf = (log: Log): readonly Element[] =>
  [...log].map((term, i) => ({ term: Number(term), index: i + 1, hash: 0 }));
const prefixesOf = (log: Log) => Array.from({ length: log.length + 1 }, (_, i) => log.slice(0, i));
const possibleLogs = new Set(leaders.flatMap(prefixesOf));

/** The ways to write the entries of `target` that follow `kept`. */
function* writes(history: readonly Log[], kept: Log, target: Log): Iterable<Step> {
  const log = history.at(-1)!;
  const entries = entriesOf(target).slice(kept.length);
  const name = `write ${kept}[${target.slice(kept.length)}]`;
  const results = new Set(log.startsWith(target) ? [log, target] : [target]);
  for (const result of results)
    for (const previous of new Set([undefined, entriesOf(kept).at(-1)]))
      yield {
        name: previous ? `${name} from another server` : name,
        history: [...history, result],
        observe(copy) {
          copy.beginChange(entries);
          copy.appended(entries, previous);
        },
      };
  for (const result of new Set([log, ...prefixesOf(target).slice(kept.length)]))
    for (const end of ["failed", "restarted"] as const)
      yield {
        name: `${name}, ${end}`,
        history: [...history, result],
        isFault: true,
        observe(copy) {
          copy.beginChange(entries);
          copy[end]();
        },
      };
}

function lastIndex(history: readonly Log[]): Step {
  const { length } = history.at(-1)!;
  return { name: "last", history, showsEnd: true, observe: (copy) => copy.sawLastIndex(length) };
}

function* stepsAfter(history: readonly Log[]): Iterable<Step> {
  const log = history.at(-1)!;
  yield lastIndex(history);
  for (const survivor of new Set(history))
    yield {
      name: "crash",
      history: history.slice(0, history.lastIndexOf(survivor) + 1),
      isFault: true,
      observe: (copy) => copy.restarted(),
    };
  for (const kept of prefixesOf(log)) {
    yield {
      name: "delete",
      history: [...history, kept],
      observe(copy) {
        copy.beginChange([]);
        copy.deleted();
      },
    };
    for (const target of possibleLogs)
      if (target !== kept && target.startsWith(kept)) yield* writes(history, kept, target);
  }
}

/** Returns the state of the copy after these steps. Throws if it is wrong. */
function compare(steps: readonly Step[]): "trusted" | "doubted" | "abandoned" {
  const copy = new StoredLog();
  const hasFault = steps.some(({ isFault }) => isFault);
  let reported = "";
  try {
    for (const step of steps) {
      step.observe(copy);
      const { from, entries } = copy.takeChange();
      reported = reported.slice(0, from) + entries.map(({ term }) => term).join("");
    }
  } catch (error) {
    if (error instanceof UncertainLog && hasFault) return "abandoned";
    throw error;
  }
  const { history, showsEnd } = steps.at(-1)!;
  assert(possibleLogs.has(reported), "even a copy in doubt must not mix two logs");
  if (copy.isInDoubt) {
    assert(hasFault || !showsEnd, "without a fault, the last index must end all doubt");
    return "doubted";
  }
  assert.equal(reported, history.at(-1));
  return "trusted";
}

it("a copy that is not in doubt equals the log", () => {
  const outcomes = new Set<string>();
  function explore(before: readonly Step[]): void {
    for (const step of stepsAfter(before.at(-1)!.history)) {
      const steps = [...before, step];
      const outcome = compareOrDescribe(steps);
      outcomes.add(outcome);
      if (outcome === "abandoned") continue;
      if (steps.length < maxSteps) explore(steps);
      else compareOrDescribe([...steps, lastIndex(step.history)]);
    }
  }
  const [firstAppend] = writes([""], "", "11");
  explore([firstAppend!]);
  expect([...outcomes].sort()).toEqual(["abandoned", "doubted", "trusted"]);
});

function compareOrDescribe(steps: readonly Step[]) {
  try {
    return compare(steps);
  } catch (cause) {
    const lines = steps.map(({ name, history }) => `${name}: the log is "${history.at(-1)}"`);
    throw new Error(lines.join("\n"), { cause });
  }
}
