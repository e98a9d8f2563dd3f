// Compares the timelines of generated Go programs with what the programs print about their writes.

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { compileTests, type GoRun, GoRunner } from "@raft-stress/go";
import { type CodeStep, placesOf, plainValue, type Scope, wholeRun } from "@raft-stress/timeline";
import { beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { has } from "../../../../scripts/programs.mjs";
import { engines, scaled } from "../../../../scripts/test-parameters.mjs";
import {
  type GeneratedWrite,
  generatedFile,
  writeGeneratedModule,
} from "../../../go/test/support/generated-programs.ts";
import { newDirectory } from "../../../system/test/support/project.ts";
import { testKinds } from "../../src/go-workers/test-kinds.ts";
import { logsIn } from "../support/command.ts";
import { execute } from "../support/in-process.ts";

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

/** Returns a step as steps_test.go in fixtures/generated prints it. */
function asPrinted(step: CodeStep): readonly unknown[] {
  if (step.step === "leave") return [0, "leave", ...step.results.map(plainValue)];
  if (step.step === "condition")
    return [step.line, step.step, step.isTrue, ...step.operands.map(plainValue)];
  const variables = step.step === "enter" ? step.args! : "values" in step ? step.values : [];
  return [step.line, step.step, ...variables.flatMap((it) => [it.source, plainValue(it.value!)])];
}

const isProgram = (step: CodeStep) => step.step === "enter" && /^steps\d/.test(step.function.name);

/** Returns the lines, conditions and variables of some printed steps, without their order. */
function factsIn(steps: readonly unknown[][]): Set<string> {
  const facts = steps.flatMap(([line, kind, ...values]) => {
    if (kind === "enter" || kind === "leave") return [];
    if (kind === "condition") return [[line], [line, ...values]];
    return [[line], ...values.flatMap((it, i) => (i % 2 ? [] : [[line, it, values[i + 1]]]))];
  });
  return new Set(facts.map((fact) => JSON.stringify(fact)));
}

/** Runs TestSteps, and expects that its steps change neither the run nor any other entry. */
async function recordSteps(lab: string, engine: "native" | "wasm", kind: "lab" | "plain") {
  const directory = join(lab, "raft");
  const tests = await compileTests({ kinds: testKinds, directory, tags: undefined, engine });
  const runner = new GoRunner({
    kinds: testKinds,
    tests,
    directory,
    workers: 1,
    timeoutMs: 600_000,
  });
  onTestFinished(() => runner.close());
  const [outputFile, seed] = [join(lab, "output"), "0000000000000001"];
  const variation = { codeHooks: kind === "plain" };
  const run = (test: string, scope?: Scope) => {
    const recording = scope && { isRecorded: true, hasTimeline: true, scope };
    return runner.run({ test, seed, isHarsh: false, variation, outputFile, ...recording });
  };
  const others = ({ timeline }: GoRun) =>
    timeline!.entries
      .filter(({ topic }) => topic !== "CODE")
      .map((it) => ({ ...it, record: 0, stack: placesOf(timeline!, it) }));
  let last!: GoRun;
  const ofLab = kind === "lab" ? ["TestReElection2A"] : [];
  for (const test of ["TestGenerated", ...ofLab, "TestSteps"]) {
    const [plain, whole] = [await run(test), await run(test, wholeRun)];
    const stepped = await run(test, { ...wholeRun, code: wholeRun.windows, waits: true });
    expect([stepped.exitCode, stepped.traceHash]).toEqual([0, plain.traceHash]);
    expect(others(stepped)).toEqual(others(whole));
    last = stepped;
  }
  const lines = `${last.output}`.matchAll(/^step (.*)/gm);
  const ofTest = last.timeline!.entries.filter(({ server }) => server < 0);
  const entries = ofTest.slice(ofTest.findIndex(({ content }) => isProgram(content as CodeStep)));
  return {
    starts: entries.filter(({ content }) => isProgram(content as CodeStep)).map((it) => it.event),
    printedSteps: Array.from(lines, ([, json]): unknown[] => JSON.parse(json!)),
    steps: entries.flatMap((entry) => (entry.topic === "CODE" ? (entry.content as CodeStep) : [])),
  };
}

const range = (from: number, to: number) => Array.from({ length: to - from }, (_, i) => from + i);
const batches = (engines as ("native" | "wasm")[]).flatMap((engine) =>
  range(0, scaled(1)).map((i) => ({ engine, from: 20 * i, to: 20 * i + 20 })),
);

const kinds = ["lab", "plain"] as const;
const cases = batches.flatMap((batch) => kinds.map((kind) => ({ ...batch, kind })));

describe.runIf(has("linux", "go")).each(cases)(
  "the timeline of the Go programs $from to $to as a $kind test on the engine $engine",
  ({ engine, from, to, kind }) => {
    // Only a failure is found again if the hooks change its run, and these tests pass.
    const options = `--engine ${engine}${kind === "plain" ? " --code-hooks" : ""}`;
    let cwd: string;
    let writes: readonly GeneratedWrite[];
    let printed: readonly Printed[];
    let all: readonly Entry[];
    let logs: (...question: string[]) => Promise<string[]>;
    const ask = async (...question: string[]) =>
      (await logs(...question, "--json", "-")).map((line) => JSON.parse(line));
    const isGenerated = (field: string) => keysOf(field)[0]! in printed[0]!.fields;

    beforeAll(async () => {
      cwd = newDirectory();
      writes = writeGeneratedModule(cwd, range(from, to), kind);
      // Random conditions can be redundant, which go vet reports.
      const command = `--go raft TestGenerated -n 1 -p 1 -a -o logs -vet=off ${options}`;
      const run = await execute(command.split(" "), { cwd });
      expect(run.exitCode, run.stdout + run.stderr).toBe(0);
      const log = join(cwd, "logs", logsIn(join(cwd, "logs"))[0]!);
      const lines = readFileSync(log, "utf8").matchAll(/^wrote (.*)/gm);
      printed = Array.from(lines, ([, json]) => JSON.parse(json!));
      logs = async (...question) => {
        const { stdout, stderr, exitCode } = await execute(["logs", log, ...question], { cwd });
        expect(exitCode, stderr).toBe(0);
        return stdout.trimEnd().split("\n");
      };
      all = await ask();
    });

    it("has each write with its line and its values, and no other", async () => {
      expect(printed.length).toBeGreaterThan(500);
      expect(all.filter(isPrint)).toHaveLength(printed.length);
      const [faults, fields] = [new Map<string, string>(), {} as Fields];
      if (kind === "plain") {
        const { event } = all.find(({ topic, server }) => topic === "BOOT" && server === "S1")!;
        const [start] = await ask("--state", `${event}`, "--servers", "1");
        for (const [field, value] of Object.entries(start.fields)) apply(fields, { field, value });
      }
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

    it("has the steps that the programs print, and is the same run with them", async () => {
      const { steps, printedSteps, starts } = await recordSteps(cwd, engine, kind);
      expect(printedSteps.length).toBeGreaterThan(500);
      const search = steps.findIndex((it) => it.step === "enter" && it.function.name === "search");
      expect(steps.slice(0, search).map(asPrinted)).toEqual(printedSteps);
      const calls: number[] = [];
      for (const step of steps) {
        if (step.step === "enter") expect(step.caller).toBe(calls.at(-1));
        if (step.step === "enter") calls.push(step.call);
        expect(step.call).toBe(step.step === "leave" ? calls.pop() : calls.at(-1));
      }
      expect(steps.length - search).toBeLessThan(200);
      expect(steps.slice(-4)).toMatchObject([
        { step: "cut" },
        { step: "condition", operands: [1000, 1000] },
        { step: "statement" },
        { step: "leave", results: [1000] },
      ]);

      const command = `--go raft TestSteps -n 1 --seed 1 -a -o steps ${options}`;
      await execute(command.split(" "), { cwd });
      const log = join("steps", logsIn(join(cwd, "steps"))[0]!);
      const answer = await execute(["logs", log, "--code", `${starts[0]}`, "--json", "-"], { cwd });
      expect(answer.exitCode, answer.stderr).toBe(0);
      const views = answer.stdout
        .trim()
        .split("\n")
        .map((line) => JSON.parse(line));
      const { lines } = views.find(({ text }) => text === `steps${from}()`);
      const shown = lines.flatMap(({ line, notes = [] }: { line?: number; notes?: Fields[] }) =>
        notes.flatMap(({ kind, isTrue, operands, name, value }) => {
          if (kind === "condition") return [[line, kind, isTrue, ...(operands as unknown[])]];
          return kind === "value" ? [[line, "assign", name, value]] : [];
        }),
      );
      const second = steps.findIndex((step, i) => i > 0 && isProgram(step));
      const expected = printedSteps.slice(0, second);
      const rows = lines
        .map(({ line }: Fields) => [line])
        .filter(([line]: unknown[]) => expected.some(([it]) => it === line));
      expect(factsIn([...rows, ...shown])).toEqual(factsIn(expected));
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
      const found: Entry[] = await ask("--field", name);
      const answer = found.filter(({ text }) => !text.endsWith("when it is first used"));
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
