import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { has } from "../../../../scripts/programs.mjs";
import { project } from "../../../system/test/support/project.ts";
import { recipes } from "../subjects/exec/runners/recipes.mjs";
import { type ExecutionOptions, execute } from "../support/in-process.ts";
import { fileOf } from "../support/rafts.ts";

const [introduction, ...sections] = readFileSync(fileOf("docs/reference/json.md"), "utf8").split(
  /^## /m,
);
/** The fields whose own fields the page lists too. */
const nested = [
  "sites",
  "failedCases",
  "qualifications",
  "causes",
  "tests",
  "cases",
  "covered",
  "counts",
];

function fieldsOf(value: unknown): readonly string[] {
  if (Array.isArray(value)) return value.flatMap(fieldsOf);
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([name, inner]) => [
    name,
    ...(nested.includes(name) ? fieldsOf(inner) : []),
  ]);
}

async function expectDocumented(args: readonly string[], options?: ExecutionOptions) {
  const { stdout } = await execute([...args, "-n", "2", "--seed", "1", "--json", "-"], options);
  const lines = stdout.split("\n").map((line) => JSON.parse(line));
  expect(new Set(lines.map(({ type }) => type))).toEqual(new Set(["start", "run", "summary"]));
  for (const line of lines) {
    const text = introduction! + sections.find((each) => each.startsWith(`\`${line.type}\``));
    expect(
      fieldsOf(line).filter((name) => !text.includes(`\`${name}\``)),
      line.type,
    ).toEqual([]);
  }
}

describe("docs/reference/json.md has every field", () => {
  it("of a TypeScript Raft", () =>
    expectDocumented(["--raft", fileOf("examples/lab-style-buggy/raft.ts"), "2C", "-r"]));

  it("of a test runner", () => {
    const cwd = project({
      "a.test.cjs": 'require("node:test")("a", () => { throw new Error("x"); });',
    });
    return expectDocumented(["--exec", recipes.node!.command], { cwd });
  });

  it.runIf(has("linux", "go"))("of real servers", () =>
    expectDocumented(
      [
        "--go",
        fileOf("packages/go/test/fixtures/cluster"),
        "TestClusterKills",
        "TestClusterResets",
      ],
      { env: { FAULT: "exit" } },
    ),
  );
});
