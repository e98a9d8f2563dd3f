// Compares `logs --code` for generated programs with what they print in a run of the same seed.
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { scaled } from "../../../../scripts/test-parameters.mjs";
import { project } from "../../../system/test/support/project.ts";
import { runToAsk } from "../support/ask.ts";
import { generateSteps, raftRunning, stepSupport } from "../support/generated-steps.ts";
import { fileOf } from "../support/rafts.ts";

const programsPerRun = 60;
const batches = Array.from({ length: scaled(1) }, (_, i) => i);

/** Every second program is compiled by tsc, and has a source map. */
function projectOf(seeds: readonly number[], text: "plain" | "printing") {
  const cwd = project({
    ...Object.fromEntries(seeds.map((seed) => [`p${seed}.ts`, generateSteps(seed)[text]])),
    "support.mjs": stepSupport,
    "out/support.mjs": 'export * from "../support.mjs";',
    "raft.mjs": raftRunning(seeds.map((seed) => (seed % 2 ? `out/p${seed}.js` : `p${seed}.ts`))),
  });
  const options = "--target ES2020 --module ES2020 --noCheck --sourceMap --outDir out".split(" ");
  const compiled = seeds.filter((seed) => seed % 2).map((seed) => `p${seed}.ts`);
  const tsc = fileOf("node_modules/typescript/bin/tsc");
  execFileSync(process.execPath, [tsc, ...options, ...compiled], { cwd });
  return cwd;
}

interface Row {
  file?: string;
  line: number;
  notes: { kind: string; name: string; value: unknown; operands: unknown[]; isTrue: boolean }[];
}

/** By line, the comparisons and values in the order in which they happened. */
type Lines = Record<number, unknown[]>;

function shownIn(rows: readonly Row[], seed: number): Lines {
  const [lines, starts]: [Lines, ReadonlySet<number>] = [{}, generateSteps(seed).lines];
  for (const { line, notes } of rows.filter(({ file }) => file === `p${seed}.ts`)) {
    const values = notes.flatMap(({ kind, name, value, operands, isTrue }) => {
      if (kind === "condition" && operands.length === 2) return [[...operands, isTrue]];
      // The programs do not print the subject of a switch.
      return kind === "value" && /^\w+$/.test(name) ? [[name, value]] : [];
    });
    if (starts.has(line) || values.length > 0) lines[line] = [...(lines[line] ?? []), ...values];
  }
  return lines;
}

it.each(batches)("shows what generated programs print, batch %i", async (batch) => {
  const seeds = Array.from({ length: programsPerRun }, (_, i) => batch * programsPerRun + i);
  const log = readFileSync((await runToAsk(projectOf(seeds, "printing"))).log, "utf8");
  const printed = seeds.map((): Lines => ({}));
  const events = new Set<string>();
  for (const [, event, text] of log.matchAll(/ S0 #(\d+) ran (.*)/g)) {
    const [seed, line, ...values] = JSON.parse(text!);
    const lines = printed[seed % programsPerRun]!;
    lines[line] = [...(lines[line] ?? []), ...values];
    events.add(event!);
  }
  expect(printed.flatMap((lines) => Object.values(lines).flat()).length).toBeGreaterThan(1000);
  // An answer in JSON needs a replay with the trace hash of the log.
  const asked = await runToAsk(projectOf(seeds, "plain"));
  const calls = (await asked.json("--code", [...events].join())) as unknown as { lines: Row[] }[];
  const rows = calls.flatMap(({ lines }) => lines);
  for (const [i, seed] of seeds.entries())
    expect.soft(shownIn(rows, seed), generateSteps(seed).plain).toEqual(printed[i]);
});
