import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { subjects } from "../../../../../mutants/reports/mutants.mjs";
import { reportOf } from "../../../../../mutants/reports/screens.mjs";
import { has } from "../../../../../scripts/programs.mjs";
import { repetition } from "../../../../../scripts/tiers.mjs";
import { newDirectory } from "../../support/command.ts";
import { untrueIn } from "./reports.ts";

/** These have short runs, and include a violation and a stall of each subject. */
const usual: Readonly<Record<string, readonly string[]>> = {
  "lab-style": ["votes-twice-in-a-term", "prevLogTerm-unchecked", "election-timeout-not-random"],
  adapted: ["counts-refusals", "never-backs-up", "snapshot-not-restored"],
  "go-lab": ["counts-refusals", "hint-beyond-log", "restart-applies-from-zero"],
};

const results = readFileSync(
  new URL("../../../../../mutants/reports/results.md", import.meta.url),
  "utf8",
);

for (const subject of subjects) {
  const { name, mutants, options } = subject;
  const few = usual[name]!.map((wanted) => mutants.find((it) => it.name === wanted)!);

  describe.runIf(!options.includes("--go") || has("linux", "go"))(`the reports of ${name}`, () => {
    it.each(repetition({ usual: few, nightly: [...mutants] }))(
      "are true for $name",
      async (mutant) => {
        const cwd = newDirectory();
        const report = await reportOf(subject, mutant, cwd);
        if (report === undefined)
          expect(results).toContain(`| ${name} | ${mutant.name} | not found |`);
        else expect(await untrueIn(join(cwd, "logs"), { cwd }, report)).toEqual([]);
      },
    );
  });
}
