// Compares the timelines of generated Go programs with what the programs print about their writes.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { beforeAll, describe, expect, it } from "vitest";
import { has } from "../../../../scripts/programs.mjs";
import { repetition } from "../../../../scripts/tiers.mjs";
import {
  type GeneratedWrite,
  generatedFile,
  writeGeneratedLab,
} from "../../../go/test/support/generated-programs.ts";
import { logsIn, newDirectory, start } from "../support/command.ts";

type Fields = Record<string, unknown>;

interface Printed {
  readonly write: number;
  readonly values: readonly number[] | null;
  readonly fields: Fields;
}

interface Entry {
  readonly event: number;
  readonly server: string;
  readonly topic: string;
  readonly text: string;
  readonly stack: readonly string[];
  readonly changes: readonly { field: string; value?: unknown; length?: number }[];
}

const keysOf = (field: string) => field.match(/\w+|""/g)!.slice(1);
const isPrint = ({ topic, text }: Entry) => topic === "LOGS" && text.startsWith("wrote ");

function apply(fields: Fields, { field, value, length }: Entry["changes"][number]): void {
  const keys = keysOf(field);
  const last = keys.pop()!;
  const owner = keys.reduce((parent, key) => parent[key] as Fields, fields);
  if (length !== undefined) (owner[last] as unknown[]).length = length;
  else if (value === undefined) delete owner[last];
  else owner[last] = structuredClone(value);
}

/** A timeline shows a nil slice or map as an empty one. */
function withoutEmpty(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  const parts = Object.entries(value).map(([key, part]) => [key, withoutEmpty(part)]);
  return parts.length === 0 ? null : Object.fromEntries(parts);
}

/** Returns what is wrong with the entries that a timeline has for one execution of a write. */
function faultIn(entries: readonly Entry[], write: GeneratedWrite, { values }: Printed) {
  if (write.isDirect && entries.length === 0) return "has no entry";
  for (const { stack, text } of entries) {
    const [file, line] = stack[0]?.split(":") ?? [];
    if (file !== generatedFile || Number(line) < write.firstLine || Number(line) > write.lastLine)
      return `is shown at ${stack[0]}, not at line ${write.firstLine}: ${text}`;
  }
  const texts = entries.map(({ text }) => text);
  if (new Set(texts).size < texts.length) return `is shown twice: ${texts}`;
  const missing = values?.find((value) => !texts.some((it) => it.match(`= ${value}\\b`)));
  return missing === undefined ? undefined : `lacks the value ${missing}: ${texts}`;
}

const range = (from: number, to: number) => Array.from({ length: to - from }, (_, i) => from + i);
const batches = [
  { engine: "native", from: 0, to: 20 },
  { engine: "wasm", from: 0, to: 5 },
  ...repetition({
    usual: [],
    nightly: range(1, 6).map((i) => ({ engine: "native", from: 100 * i, to: 100 * i + 100 })),
  }),
];

describe.runIf(has("linux", "go")).each(batches)(
  "the timeline of the Go programs $from to $to on the engine $engine",
  { tags: "ci" },
  ({ engine, from, to }) => {
    let writes: readonly GeneratedWrite[];
    let printed: readonly Printed[];
    let all: readonly Entry[];
    let logs: (...question: string[]) => Promise<string[]>;
    const ask = async (...question: string[]) =>
      (await logs(...question, "--json", "-")).map((line) => JSON.parse(line));
    const isGenerated = (field: string) => keysOf(field)[0]! in printed[0]!.fields;

    beforeAll(async () => {
      const cwd = newDirectory();
      writes = writeGeneratedLab(cwd, range(from, to));
      const command = `--go raft TestGenerated -n 1 -p 1 -a -o logs --engine ${engine}`;
      const run = await start(command.split(" "), { cwd });
      expect(run.exitCode, run.stdout + run.stderr).toBe(0);
      const log = join(cwd, "logs", logsIn(join(cwd, "logs"))[0]!);
      const lines = readFileSync(log, "utf8").matchAll(/^wrote (.*)/gm);
      printed = Array.from(lines, ([, json]) => JSON.parse(json!));
      logs = async (...question) => {
        const { stdout, stderr, exitCode } = await start(["logs", log, ...question], { cwd });
        expect(exitCode, stderr).toBe(0);
        return stdout.trimEnd().split("\n");
      };
      all = await ask();
    });

    it("has each write with its line and its values, and no other", () => {
      expect(printed.length).toBeGreaterThan(500);
      expect(all.filter(isPrint)).toHaveLength(printed.length);
      const [faults, fields] = [new Map<string, string>(), {} as Fields];
      let [since, next] = [[] as Entry[], 0];
      for (const entry of all) {
        const changes = entry.changes.filter(({ field }) => isGenerated(field));
        if (entry.server === "S1") for (const change of changes) apply(fields, change);
        const isOwn = entry.stack[0]?.startsWith(generatedFile) || changes.length > 0;
        // The constructors have given the fields their first values.
        const isFirst = next === 0 && !entry.stack[0]?.startsWith(generatedFile);
        if (entry.topic === "SETS" && isOwn && !isFirst) since.push(entry);
        if (!isPrint(entry)) continue;
        const print = printed[next++]!;
        const write = writes[print.write]!;
        const wrong = Object.keys(print.fields).filter(
          (name) =>
            !isDeepStrictEqual(withoutEmpty(fields[name]), withoutEmpty(print.fields[name])),
        );
        const fault = wrong.length > 0 ? `leaves ${wrong} wrong` : faultIn(since, write, print);
        if (fault) faults.set(write.source.replaceAll(/\d+/g, "0"), fault);
        since = [];
      }
      expect(since).toEqual([]);
      expect([...faults].map((pair) => pair.join(" "))).toEqual([]);
    });

    it("has the printed fields in --state", async () => {
      const prints = all.filter(isPrint);
      const lastOfEvents = printed
        .map(({ fields }, i) => ({ fields, event: prints[i]!.event }))
        .filter(({ event }, i) => event !== prints[i + 1]?.event)
        // An atomic operation may be preempted between its write and the print.
        .filter(
          ({ event }) =>
            all.findLast((it) => it.event === event && /SETS|LOGS/.test(it.topic))!.topic ===
            "LOGS",
        );
      for (const share of [0.3, 0.9]) {
        const { event, fields } = lastOfEvents[Math.floor(share * lastOfEvents.length)]!;
        const [state] = await ask("--state", `${event}`, "--servers", "1");
        const shown = Object.keys(fields).map((name) => [name, state.fields[`Raft.${name}`]]);
        expect(withoutEmpty(Object.fromEntries(shown))).toEqual(withoutEmpty(fields));
      }
    });

    it.each(["list", "table", "hits"])("has the same entries in --field %s", async (name) => {
      const changesField = ({ changes }: Entry) =>
        changes.some((it) => keysOf(it.field)[0] === name);
      const answer: Entry[] = await ask("--field", name);
      expect(answer.filter(changesField)).toEqual(all.filter(changesField));
      const namesField = ({ topic, text, changes }: Entry) =>
        topic === "SETS" && changes.length === 0 && text.includes(`rf.${name}`);
      expect(answer.filter((entry) => !changesField(entry))).toEqual(all.filter(namesField));
    });

    it("has the same entries in --around, as JSON and as text", async () => {
      const events = [...new Set(all.map(({ event }) => event))];
      const middle = events.indexOf(all.filter(isPrint)[printed.length >> 1]!.event);
      const shown = new Set(events.slice(Math.max(middle - 20, 0), middle + 21));
      const expected = all.filter(({ event }) => shown.has(event));
      expect(await ask("--around", `${events[middle]}`)).toEqual(expected);
      const lines = await logs("--around", `${events[middle]}`, "--topics", "all");
      expect(lines).toHaveLength(expected.length);
      for (const [i, { event, server, topic, text, stack }] of expected.entries()) {
        expect(lines[i]).toMatch(
          new RegExp(`^ *[\\d.]+ #${event} +${server} +(g\\d+ +)?${topic} `),
        );
        expect(lines[i]).toContain(text.slice(0, 100));
        expect(lines[i]).toContain(stack[0] ?? "");
      }
    });
  },
);
