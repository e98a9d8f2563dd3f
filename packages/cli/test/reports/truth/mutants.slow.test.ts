import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { subjects } from "../../../../../mutants/reports/mutants.mjs";
import { reportOf } from "../../../../../mutants/reports/screens.mjs";
import { has } from "../../../../../scripts/programs.mjs";
import { sample } from "../../../../../scripts/test-parameters.mjs";
import { newDirectory } from "../../../../system/test/support/project.ts";
import { untrueIn } from "./reports.ts";

/** The smallest sample has only the first. go-explanations.slow.test.ts checks a lab's reports. */
const first = subjects[0]!.mutants.find(({ name }) => name === "votes-twice-in-a-term")!;
const others = subjects.flatMap(({ mutants }) => mutants).filter((mutant) => mutant !== first);
const sampled = sample([first, ...others], 1);

const results = readFileSync(
  new URL("../../../../../mutants/reports/results.md", import.meta.url),
  "utf8",
);

for (const subject of subjects) {
  const { name, options } = subject;
  const mutants = subject.mutants.filter((mutant) => sampled.includes(mutant));
  if (mutants.length === 0) continue;

  describe.runIf(!options.includes("--go") || has("linux", "go"))(`the reports of ${name}`, () => {
    it.each(mutants)("are true for $name", async (mutant) => {
      const cwd = newDirectory();
      const report = await reportOf(subject, mutant, cwd);
      if (report === undefined)
        expect(results).toContain(`| ${name} | ${mutant.name} | not found |`);
      else expect(await untrueIn(join(cwd, "logs"), { cwd }, report)).toEqual([]);
    });
  });
}
