// Explains failures from short texts of records, without a compiler. Each line is
//
//     WHO LINE KIND VALUES
//
// WHO is `S1`, `2:S1` in group 2, or `clerk`, and may end with a goroutine, as in `S1/b`. `@50`
// before it is the time. VALUES are those that the runtime writes, in JavaScript; `T("Args", {})`
// is a struct. Line 0 is outside the user's code, line 100 in another file, and line 200 in Raft.

import { type RunFailure, withStorySteps } from "@raft-stress/results";
import { RecordedRun } from "../../../go/src/explain/recorded-run.ts";
import type { GoRun } from "../../../go/src/go-run.ts";
import { parseRecords } from "../../../go/src/recorder/records.ts";
import { type FlatFailure, failureWith, flat } from "../../../results/test/flat-failure.ts";
import { explainFailure } from "../../src/explain/explain-failure.ts";
import type { LabFindings } from "../../src/findings.ts";

const parts = /^(?:@(\d+) )?(\S+) +(\d+) (\+?\w+) ?(.*)$/;
const owners: Readonly<Record<string, string>> = { rf: "raft", kv: "object", reply: "reply" };

function valuesOf(kind: string, text: string): unknown[] {
  const values = new Function("T", `return [${text}]`)((type: string, fields: object) => ({
    "#type": type,
    ...fields,
  }));
  return kind === "set" ? ["set", owners[values[0].split(".")[0]] ?? "local", ...values] : values;
}

function frameAt(line: number) {
  if (line >= 200) return ["lab/raft.f", "/lab/raft.go", line];
  return [line ? "lab/kv.f" : "testing.f", line < 100 ? "/lab/kv.go" : "/lab/other.go", line];
}

/** Returns the text that the runtime would have written. The event of a record is its position. */
function recordsOf(text: string): string {
  const goroutines: string[] = [];
  let atMs = 0;
  const record = (kind: string, id: number, label: unknown, line: number, values: unknown[]) =>
    JSON.stringify([kind, 0, id, label, [[line, frameAt(line)]], ...values]);
  const lines = text.trim().split(/\n\s*/);
  const records = lines.map((each, event) => {
    const [, time, who, number, kind, rest] = parts.exec(each)! as string[];
    const [, group = 0, me] = /^(?:(\d+):)?S(\d)/.exec(who!) ?? [];
    const [line, values] = [Number(number), valuesOf(kind!, rest!)];
    if (!goroutines.includes(who!)) goroutines.push(who!);
    atMs = Number(time ?? atMs + 1);
    const label = me === undefined ? null : ["kv", Number(group), Number(me), false];
    return `${event} ${atMs} ${record(kind!, goroutines.indexOf(who!) + 1, label, line, values)}\n`;
  });
  return records.join("");
}

export const recordedRunOf = (text: string) =>
  new RecordedRun(parseRecords(Buffer.from(recordsOf(text))), []);

interface More
  extends Pick<GoRun & LabFindings, "stacks" | "entries" | "unreadable" | "endpoints"> {
  readonly output?: string;
  readonly failure?: FlatFailure;
}

export function explainedFailure(reason: string, text: string, more: More = {}): RunFailure {
  const failure = failureWith({ kind: "failed", cause: reason, reason, ...more.failure });
  const run = { ...more, ...(text && { recordBytes: Buffer.from(recordsOf(text)) }) };
  const verdict = { outcome: "fail", seconds: 99, failure } as const;
  return explainFailure(verdict, run, more.output ?? "").failure!;
}

/** A long sentence would not fit into the line of a snapshot. */
const clausesOf = (text: string) => (text.length > 105 ? text.split(/(?<=,) (?=and|but)/) : [text]);

/** Returns the sentence unless it is the test's own, the facts, and the steps with their lines. */
export function explained(reason: string, text: string, more: More = {}): readonly string[] {
  const { explanation, story } = flat(explainedFailure(reason, text, more));
  const { sentence = reason, facts = [], steps = [] } = explanation ?? {};
  return [
    ...(sentence === reason ? [] : [sentence]),
    ...facts.map((fact) => `- ${fact}`),
    ...(story ? clausesOf(story.sentence) : []),
    ...withStorySteps(steps, story).map(
      ({ text, place }) => `${text}${place?.replace(/.*\//, " at ") ?? ""}`,
    ),
  ];
}
