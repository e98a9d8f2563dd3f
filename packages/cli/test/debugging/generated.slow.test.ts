// Compares the timeline of generated programs with what they print in a run of the same seed.
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { beforeAll, describe, expect, it } from "vitest";
import { sample, scaled } from "../../../../scripts/test-parameters.mjs";
import { project } from "../../../system/test/support/project.ts";
import { type Line, runToAsk } from "../support/ask.ts";
import {
  fieldPattern,
  generateProgram,
  isCompiled,
  raftWith,
  support,
} from "../support/generated-programs.ts";
import { fileOf } from "../support/rafts.ts";

const programsPerRun = 72;
const batches = Array.from({ length: scaled(1) }, (_, i) => i);

function projectOf(seeds: readonly number[], text: "plain" | "printing") {
  const compiled = seeds.filter(isCompiled).map((seed) => `p${seed}.ts`);
  const cwd = project({
    ...Object.fromEntries(seeds.map((seed) => [`p${seed}.ts`, generateProgram(seed)[text]])),
    "support.mjs": support,
    "out/support.mjs": 'export * from "../support.mjs";',
    "raft.mjs": raftWith(
      seeds.map((seed) => (isCompiled(seed) ? `out/p${seed}.js` : `p${seed}.ts`)),
    ),
  });
  const tsc = fileOf("node_modules/typescript/bin/tsc");
  const options = "--target ES2020 --module ES2020 --noCheck --sourceMap --outDir out".split(" ");
  execFileSync(process.execPath, [tsc, ...options, ...compiled], { cwd });
  return cwd;
}

type Write = { event: number; server: string; place: string; field: string; value: unknown };

function printedIn(log: string): Write[] {
  const joined = log.replaceAll(/\n.* #\d+ continued /g, "");
  return Array.from(joined.matchAll(/ (S\d) #(\d+) wrote (.*)/g), ([, server, event, text]) => {
    const [line, field, value] = JSON.parse(text!);
    const place = `p${field.split("_")[1]}.ts:${line}`;
    return { event: Number(event), server: server!, place, field, value };
  });
}

/** Adds up the changes of the entries, and returns each write with its field's value after it. */
function writesIn(entries: readonly Line[]): Write[] {
  type Parts = Record<string, unknown>;
  const states: Record<string, Parts> = {};
  return entries.flatMap(({ event, server, topic, text, stack, changes, atMs }) => {
    states[server] ??= {};
    const state = states[server];
    for (const { field, value, length, deleted } of changes) {
      const start = field.search(fieldPattern);
      if (start < 0 && value?.constructor === Object) Object.assign(state, value);
      if (start < 0) continue;
      const keys = field.slice(start).match(/[^.[\]"]+/g)!;
      const [key, owner] = [keys.pop()!, keys.reduce((it, key) => it[key] as Parts, state)];
      if (deleted) delete owner[key];
      else if (length !== undefined) (owner[key] as unknown[]).length = length;
      else owner[key] = structuredClone(value);
    }
    const [field] = fieldPattern.exec(text) ?? [];
    if (topic !== "SETS" || field === undefined || atMs === 0) return [];
    return { event, server, place: stack[0]!, field, value: structuredClone(state[field]) };
  });
}

describe.each(batches)("generated programs, batch %i", (batch) => {
  const seeds = Array.from({ length: programsPerRun }, (_, i) => batch * programsPerRun + i);
  let asked: Awaited<ReturnType<typeof runToAsk>>;
  let printed: Write[];
  let entries: readonly Line[];
  let lines: readonly string[];
  beforeAll(async () => {
    printed = printedIn(readFileSync((await runToAsk(projectOf(seeds, "printing"))).log, "utf8"));
    expect(printed.length).toBeGreaterThan(50 * programsPerRun);
    asked = await runToAsk(projectOf(seeds, "plain"));
    const query = { topics: ["SETS"] };
    const recorded = await asked.record({ windows: [], query });
    [entries, lines] = [recorded.ask(query), recorded.lines(query)];
  });

  it("have exactly the writes, lines and values that they print", () => {
    const recorded = writesIn(entries);
    for (const seed of seeds) {
      const ofProgram = (writes: Write[]) =>
        writes.filter(({ field }) => field.endsWith(`_${seed}`));
      expect.soft(ofProgram(recorded), generateProgram(seed).plain).toEqual(ofProgram(printed));
    }
  });

  it("have the same entries in text and in JSON", () => {
    const shown = lines.map((line) => {
      const [, event, server] = /#(\d+) +(\S+) SETS /.exec(line)!;
      return [Number(event), server, / {2}at ([^ ,]+)/.exec(line)?.[1]];
    });
    expect(shown).toEqual(entries.map(({ event, server, stack }) => [event, server, stack[0]]));
  });

  it.each(sample(["list", "a"], 1))("have the printed writes of the field %s", async (name) => {
    const { field } = printed.findLast((write) => write.field.startsWith(`${name}_`))!;
    // A write that changes nothing is found only by its name, and an alias has another one.
    const isFound = entries
      .filter(({ text, atMs }) => fieldPattern.exec(text)?.[0] === field && atMs > 0)
      .map(({ text, changes }) => changes.length > 0 || !text.startsWith("in_"));
    expect(writesIn(await asked.json("--field", field))).toEqual(
      printed.filter((write) => write.field === field).filter((_, i) => isFound[i] !== false),
    );
  });

  it.each(sample([0.9, 0.3], 1))("have the printed state after %f of the writes", async (share) => {
    const { event } = printed[Math.floor(share * printed.length)]!;
    const expected: Record<string, unknown> = {};
    for (const write of printed)
      if (write.event <= event) expected[`${write.server} ${write.field}`] = write.value;
    const found: Record<string, unknown> = {};
    const collect = (server: string, parts: unknown) => {
      for (const [path, value] of Object.entries(parts ?? {})) {
        const [field] = fieldPattern.exec(path) ?? [];
        if (field !== undefined) found[`${server} ${field}`] = value;
        else if (typeof value === "object") collect(server, value);
      }
    };
    for (const { server, fields } of await asked.json("--state", `${event}`))
      collect(server, fields);
    expect(Object.keys(expected).map((key) => [key, found[key]])).toEqual(Object.entries(expected));
  });
});
