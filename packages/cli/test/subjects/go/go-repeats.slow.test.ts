// Equal commands have twice given different results, for unknown reasons: once on WebAssembly, and
// once in the counts that the transcripts mask.
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { scaled } from "../../../../../scripts/test-parameters.mjs";
import { newDirectory } from "../../../../system/test/support/project.ts";
import { runLines, start } from "../../support/command.ts";
import { fileOf } from "../../support/rafts.ts";

const repeats = scaled(2);

/** Runs a command, and keeps all its logs and output in a new directory. */
async function resultOf(args: readonly string[]) {
  const cwd = newDirectory();
  const kept = ["--stats", "--archive", "-o", "logs", "--json", "runs.json"];
  const { stdout, stderr, exitCode } = await start([...args, ...kept], { cwd });
  writeFileSync(join(cwd, "output.txt"), `${stderr}\n${stdout}`);
  const runs = runLines(readFileSync(join(cwd, "runs.json"), "utf8"));
  const result = {
    exitCode,
    counts: /^Checks of each invariant.*/m.exec(stdout)?.[0],
    runs: runs.map(({ test, seed, traceHash, seconds }) => ({ test, seed, traceHash, seconds })),
  };
  return { cwd, result };
}

it.runIf(has("linux", "go")).for([
  ["servers", "examples/hashicorp-raft", "TestClusterPartitions", "-n", "3"],
  ["wasm", "examples/go-lab/processes", "--engine", "wasm", "-n", "2"],
] as const)(
  "equal commands give equal hashes and counts: %s",
  async ([name, directory, ...options]) => {
    const args = ["--go", fileOf(directory), ...options];
    const first = await resultOf(args);
    expect(first.result).toMatchObject({ exitCode: 0, counts: expect.stringMatching(/\d/) });
    for (let i = 1; i < repeats; i++) {
      const other = await resultOf(args);
      const saved = fileOf(`test-results/different-runs/${name}`);
      if (JSON.stringify(other.result) !== JSON.stringify(first.result))
        for (const [to, { cwd }] of Object.entries({ first, other }))
          cpSync(cwd, join(saved, to), { recursive: true });
      expect(other.result, `both runs are saved in ${saved}`).toEqual(first.result);
    }
  },
);
