// A whole command, its merged shards and its resumed halves must end alike.
import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import fc from "fast-check";
import { beforeAll, describe, expect, it } from "vitest";
import { has } from "../../../../scripts/programs.mjs";
import { scaled } from "../../../../scripts/test-parameters.mjs";
import { newDirectory } from "../../../system/test/support/project.ts";
import { execute } from "../support/in-process.ts";

const module = newDirectory();

/** Options, with the status that they give a command in which no run fails. */
const mishaps = {
  none: [[], 0],
  "a slow line that is reached": [["--slow-lines", "clean_test.go:10=0"], 0],
  "a slow line that is not": [["--slow-lines", "clean_test.go:10=0", "--slow-lines", "a.go:1"], 74],
  "a subtest that does not exist": [["TestLocks", "TestLocks/nowhere"], 4],
  "too few runs for a claim": [["--require", "1%@95%"], 5],
} as const;

interface Case {
  readonly packages: readonly string[];
  readonly mishap: keyof typeof mishaps;
  readonly runs: number;
  readonly shards: number;
}

async function endOf(args: readonly string[]) {
  const junit = join(newDirectory(), "junit.xml");
  const { stdout, exitCode } = await execute([...args, "--junit", junit], { cwd: module });
  const xml = readFileSync(junit, "utf8");
  return {
    status: exitCode,
    table: stdout.match(/^│.*?│.*?│.*?│/gm),
    causes: stdout.match(/^\S+_test\.go:\d+: .*|^ {2}\d+ (of \d+ )?runs? of .*/gm)?.toSorted(),
    // Without the times and the blocks, which have the paths of logs.
    junit: xml.replaceAll(/ time="[^"]*"|(?<=<failure [^>]*>)[^<]*/g, ""),
  };
}

async function endsOf({ packages, mishap, runs, shards }: Case) {
  const paths = packages.map((name) => `./${name}`);
  const args = ["--go", ...paths, ...mishaps[mishap][0], "--seed", "7"];
  const withRuns = (count: number, ...more: string[]) => [...args, "-n", `${count}`, ...more];
  const directories = Array.from({ length: shards }, newDirectory);
  const resumed = ["--resume", newDirectory()];
  await Promise.all([
    execute(withRuns(Math.ceil(runs / 2), ...resumed), { cwd: module }),
    ...directories.map((directory, i) =>
      execute(withRuns(runs, "--shard", `${i + 1}/${shards}`, "-o", directory), {
        cwd: module,
      }),
    ),
  ]);
  return {
    whole: await endOf(withRuns(runs, "-o", newDirectory())),
    merged: await endOf(["merge", ...directories]),
    resumed: await endOf(withRuns(runs, ...resumed)),
  };
}

function statusWithoutFailure({ packages, mishap }: Case): number {
  if (packages.join() === "skips") return 5;
  return (
    mishaps[mishap][1] ||
    (packages.includes("broken") && mishap !== "a subtest that does not exist" ? 74 : 0)
  );
}

describe.runIf(has("go"))("the end of a command", () => {
  beforeAll(() => {
    cpSync(fileURLToPath(new URL("../fixtures/go-mishaps", import.meta.url)), module, {
      recursive: true,
    });
    mkdirSync(join(module, "broken"));
    writeFileSync(
      join(module, "broken/a_test.go"),
      'package a\nimport "testing"\nfunc TestA(t *testing.T) { nothing() }\n',
    );
  });

  const cases = fc.record({
    packages: fc.subarray(["flaky", "twin", "skips", "broken"]).map((some) => ["clean", ...some]),
    mishap: fc.constantFrom(...(Object.keys(mishaps) as Case["mishap"][])),
    runs: fc.integer({ min: 1, max: 9 }),
    shards: fc.integer({ min: 1, max: 3 }),
  });
  const examples: [Case][] = [
    [{ packages: ["clean", "broken"], mishap: "none", runs: 2, shards: 2 }],
    [{ packages: ["clean", "skips"], mishap: "a slow line that is reached", runs: 1, shards: 2 }],
    [{ packages: ["clean"], mishap: "a slow line that is not", runs: 2, shards: 2 }],
    [{ packages: ["clean"], mishap: "a subtest that does not exist", runs: 1, shards: 1 }],
    [{ packages: ["skips"], mishap: "none", runs: 2, shards: 1 }],
  ];

  it("is the same for the whole, its shards and its halves", async () => {
    const property = fc.asyncProperty(cases, async (each) => {
      const { whole, merged, resumed } = await endsOf(each);
      expect(whole.status).toBe(whole.causes ? 1 : statusWithoutFailure(each));
      expect(/failures="0" errors="0"/.test(whole.junit)).toBe(whole.status === 0);
      expect(merged).toEqual(whole);
      expect(resumed).toEqual(whole);
    });
    const numRuns = scaled(examples.length);
    await fc.assert(property, { seed: 1, numRuns, examples, endOnFailure: true });
  });

  it("has a block for each package, and an incomplete night stays out of the history", async () => {
    const history = join(newDirectory(), "history.jsonl");
    const args = ["--go", "./flaky", "./twin", "./broken", "-n", "20", "--history", history];
    const { stdout } = await execute([...args, "-o", newDirectory()], { cwd: module });
    expect(stdout.match(/replay: .*/g)).toHaveLength(2);
    expect(stdout).toContain("broken was skipped");
    expect(existsSync(history) && readFileSync(history, "utf8")).toBeFalsy();
  });
});

it("a shard is not resumed with another -n, which would give it other runs", async () => {
  const args = ["TestInitialElection2A", "--shard", "1/2", "--resume", newDirectory(), "-n"];
  await execute([...args, "4"]);
  const { stderr, exitCode } = await execute([...args, "8"]);
  expect(stderr).toContain("but this command runs 'TestInitialElection2A × 8'");
  expect(exitCode).toBe(2);
});
