// Tests the wording and layout of whole reports, on failures that real commands have stored. That
// needs neither Go nor a run. To write the expected texts again:
//
//     npx vitest run stored-failures -u
//
// With RECORD_FAILURES=1, that also repeats the commands, as is needed if what they store changes.
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { has } from "../../../../scripts/programs.mjs";
import { faultyLab } from "../../../go/test/support/faulty-lab.ts";
import { faultyServer } from "../../../go/test/support/server-mutants.ts";
import { newDirectory } from "../../../system/test/support/project.ts";
import { flaky } from "../support/flaky.ts";
import { execute } from "../support/in-process.ts";
import { fileOf } from "../support/rafts.ts";
import { mergeWithAllOutputs } from "./all-outputs.ts";

const failures = [
  {
    name: "typescript-violation",
    sources: () => fileOf("examples"),
    command: "--raft lab-style-buggy/raft.ts TestFigure8Unreliable2C -n 3",
  },
  {
    name: "lab-violation",
    sources: faultyLab,
    command: "--go raft TestManyElections2A -n 6",
    env: { BUG: "two-votes" },
  },
  {
    name: "lab-plan",
    sources: faultyLab,
    command: "--go raft TestPartitions2X -n 1",
    env: { BUG: "no-commit" },
  },
  {
    name: "service-operation",
    sources: faultyLab,
    command: "--go kv TestLostAppend -n 2",
    env: { BUG: "append-lost" },
  },
  { name: "flaky-test", sources: () => flaky, command: "--go . TestTickets -n 100" },
  {
    name: "server-violation",
    sources: faultyServer,
    command: "--go . TestClusterKills -n 2",
    env: { FAULT: "entries-not-persisted" },
  },
];

describe.each(failures)("the stored failure $name", ({ name, sources, command, env = {} }) => {
  const directory = join(import.meta.dirname, "stored", name);

  if (process.env.RECORD_FAILURES)
    it.runIf(has("linux", "go"))("is recorded", async () => {
      const [output, cwd] = [newDirectory(), sources()];
      const options = ["--shard", "1/1", "--explain-budget", "0", "--report", "-o", output];
      const { exitCode, stderr } = await execute([...command.split(" "), ...options], { cwd, env });
      expect(exitCode, stderr).toBe(1);
      const record = JSON.parse(readFileSync(join(output, "runs.json"), "utf8"));
      const text = JSON.stringify(record).replaceAll(output, "logs").replaceAll(`${cwd}/`, "");
      mkdirSync(directory, { recursive: true });
      writeFileSync(join(directory, "runs.json"), `${text.replaceAll(cwd, ".")}\n`);
    });

  // The expected texts have the paths and the quoting of a POSIX shell.
  it.runIf(has("linux"))("has the same report in all outputs", async () => {
    const output = newDirectory();
    const { stdout, exitCode, read } = await mergeWithAllOutputs([directory], output, sources());
    const text = `${stdout}\n\n==== --summary\n${read("summary.md")}`
      .replaceAll(directory, "logs")
      .replaceAll(output, "merged")
      .replaceAll(/\S+\/raft-stress /g, "raft-stress ");
    await expect(text).toMatchFileSnapshot(join(directory, "report.txt"));
    expect(exitCode).toBe(1);
  });
});

it.runIf(has("linux"))("all outputs tell new, known and accepted failures apart", async () => {
  const stored = readFileSync(join(import.meta.dirname, "stored/flaky-test/runs.json"), "utf8");
  const cwd = newDirectory();
  /** Writes a night in which each cause has failed in this many runs. */
  const night = (seed: string, counts: Readonly<Record<string, number>>) => {
    const record = JSON.parse(stored);
    const [test] = record.tests;
    const [{ shortest }] = test.causes;
    test.causes = Object.entries(counts).map(([cause, count]) => ({
      ...{ cause, id: { message: cause }, count, underLoad: 0, firstAt: 1 },
      shortest: { ...shortest, failure: { cause, reason: cause } },
    }));
    test.failed = Object.values(counts).reduce((sum, count) => sum + count);
    mkdirSync(join(cwd, seed));
    writeFileSync(join(cwd, seed, "runs.json"), JSON.stringify({ ...record, seed }));
    return seed;
  };
  const history = ["--history", "history.jsonl"];
  await execute(["accept", night("01", { tolerated: 11 }), "--reason", "upstream"], { cwd });
  await execute(["merge", night("02", { old: 9 }), ...history], { cwd });
  const last = night("03", { tolerated: 11, old: 12, fresh: 2 });
  const { page, stdout } = await mergeWithAllOutputs([last, ...history], newDirectory(), cwd);
  expect(page.title).toBe("25 of 100 runs failed, 11 of them accepted");
  expect(stdout).toMatch(/^fresh \[2 runs; new\].*^old \[12 runs; known\]/ms);
  expect(page.accepted[0]!.items).toEqual(["TestTickets, 11 of 100 runs: tolerated (upstream)"]);
});
