// Tests that text of tests reaches each output whole and without effect.

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { beforeAll, describe, expect, it } from "vitest";
import { has } from "../../../../scripts/programs.mjs";
import { newDirectory, project } from "../../../system/test/support/project.ts";
import { environment, start } from "../support/command.ts";

/** What the test with this name prints, and how it is shown. Five causes are shown in full. */
const texts = {
  annotation: ["::error file=x.ts,line=1::printed", "::error file=x.ts,line=1::printed"],
  erase: ["  ##[group]one\u001b[1A\u001b[2K two", "##\\[group]one\\u001b[1A\\u001b[2K two"],
  separator: ["Error: a\rb\u2028c\n    at f (x.js:1:2)", "Error: a\\rb\\u2028c in f (x.js:1)"],
  long: [`${"x".repeat(100_000)} the reason`, "x ... (100011 characters) ..."],
  "-entity": [
    "&lt;b&gt; ~~got~~ | `x` https://a.org/a_b",
    "&lt;b&gt; ~~got~~ | `x` https://a.org/a_b",
  ],
} as const;

const cwd = project({
  "print.mjs": `const texts = ${JSON.stringify(texts)};
    console.log(texts[process.argv[2]][0]);
    process.exitCode = 1;`,
});
let found: Awaited<ReturnType<typeof start>>;
const read = (name: string) => readFileSync(join(cwd, name), "utf8");

beforeAll(async () => {
  const reports = ["--junit", "junit.xml", "--summary", "summary.md", "--json", "runs.jsonl"];
  const exec = ["--exec", `${process.execPath} print.mjs {test}`, "-n", "1", ...reports];
  found = await start([...exec, "--stats", "--", ...Object.keys(texts)], {
    cwd,
    env: { GITHUB_ACTIONS: "true", GITHUB_STEP_SUMMARY: undefined },
  });
});

describe("text that tests print", () => {
  it("is whole in the output, where neither a terminal nor GitHub's runner executes it", () => {
    const lines = `${found.stdout}\n${found.stderr}`.split("\n");
    for (const [, shown] of Object.values(texts))
      expect(lines.some((line) => !line.startsWith("::") && line.includes(shown))).toBe(true);
    const commands = lines.filter((line) => /^\s*::|##\[/.test(line));
    expect(commands).toHaveLength(Object.keys(texts).length);
    for (const command of commands) expect(command).toMatch(/^::error title=[^:]+::1 run of /);
    expect(found.stdout).not.toMatch(/[^\P{Cc}\n]/u);
  });

  it("is whole in Markdown and JUnit", () => {
    const markdown = read("summary.md");
    expect(markdown).toContain(
      "\n### `` &lt;b&gt; ~~got~~ | `x` https://a.org/a_b (exit status 1) ``\n",
    );
    expect(markdown).toContain("\n### `::error file=x.ts,line=1::printed (exit status 1)`\n");
    expect(markdown).toContain("`##[group]one\\u001b[1A\\u001b[2K two (exit status 1)`");
    const junit = read("junit.xml");
    expect(junit).toContain(">Error: a\\rb\\u2028c in f (x.js:1) (exit status 1)\n");
    expect(junit).toContain("&amp;lt;b&amp;gt; ~~got~~ | `x` https://a.org/a_b (exit status 1)");
  });

  it("is valid in the JSON lines, without separators of lines", () => {
    const lines = read("runs.jsonl");
    expect(lines).not.toContain("##[");
    expect(lines).not.toContain("\u2028");
    const reasons = lines
      .trimEnd()
      .split("\n")
      .flatMap((line) => (JSON.parse(line) as { readonly reason?: string }).reason ?? []);
    expect(reasons).toHaveLength(Object.keys(texts).length);
    expect(reasons).toContain("::error file=x.ts,line=1::printed (exit status 1)");
    expect(reasons).toContainEqual(expect.stringMatching(/x the reason \(exit status 1\)$/));
  });

  it.runIf(has("coreutils"))("can be part of a replay command", async () => {
    const command = /^ {2}replay: (.* -- -entity)$/m.exec(found.stdout)![1]!;
    const again = await execa(command, {
      cwd,
      env: { ...environment, RAFT_STRESS_OUTPUT: newDirectory() },
      shell: true,
      reject: false,
    });
    expect(again.stdout).toMatch(/│ -entity │ {6}1 │ {5}1 │/);
  });
});
