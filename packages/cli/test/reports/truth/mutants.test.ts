import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { subjects } from "../../../../../mutants/reports/mutants.mjs";
import { reportOf } from "../../../../../mutants/reports/screens.mjs";
import { has } from "../../../../../scripts/programs.mjs";
import { includesTier } from "../../../../../scripts/tiers.mjs";
import { newDirectory } from "../../support/command.ts";
import { untrueIn } from "./reports.ts";

/** CI checks one report from the command. go-explanations.test.ts checks those of a lab. */
const usual = { subject: "lab-style", mutant: "votes-twice-in-a-term" };

const results = readFileSync(
  new URL("../../../../../mutants/reports/results.md", import.meta.url),
  "utf8",
);

for (const subject of subjects) {
  const { name, mutants, options } = subject;
  if (name !== usual.subject && !includesTier("nightly")) continue;
  const few = [mutants.find((it) => it.name === usual.mutant)!];

  describe.runIf(!options.includes("--go") || has("linux", "go"))(`the reports of ${name}`, () => {
    it.each(includesTier("nightly") ? [...mutants] : few)("are true for $name", async (mutant) => {
      const cwd = newDirectory();
      const report = await reportOf(subject, mutant, cwd);
      if (report === undefined)
        expect(results).toContain(`| ${name} | ${mutant.name} | not found |`);
      else expect(await untrueIn(join(cwd, "logs"), { cwd }, report)).toEqual([]);
    });
  });
}
