import { readFileSync, writeFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { engines } from "../../../../../scripts/test-parameters.mjs";
import { faultyLab } from "../../../../go/test/support/faulty-lab.ts";
import { newDirectory } from "../../../../system/test/support/project.ts";
import { reportsIn } from "../../reports/truth/recording.ts";
import { execute } from "../../support/in-process.ts";

describe.runIf(has("linux", "go"))("a lab that hangs", () => {
  it.each(engines)("is explained where the hang began, on %s", async (engine) => {
    const output = newDirectory();
    const options = { cwd: faultyLab(), env: { BUG: "endless-retry" } };
    const command = "--go kv TestHistory -n 1 -p 1 -T 9s --seed 1 --explain-budget 0 --report";
    await execute([...command.split(" "), "--engine", engine, "-o", output], options);
    const { failure, log } = reportsIn(output)[0]!;
    const last = failure!.findings.story!.steps.at(-1)!;
    expect(failure.cause).toContain("still running after 9s");
    expect(last.atMs).toBeLessThan(1000);

    const ask = (...question: string[]) => execute(["logs", log, ...question], options);
    const late = await ask("--around", "end");
    expect(late.stdout).toContain("still running after 9s");

    // Only a whole replay notices a wrong trace hash, and a wrong checkpoint must lead to one.
    const text = readFileSync(log, "utf8").replace(/^trace hash: .*/m, "trace hash: 0");
    writeFileSync(log, text);
    const early = await ask("--code", `${last.event}`);
    expect(early.stdout).toContain('bug == "endless-retry"');
    writeFileSync(log, text.replace(/, hash -?\d+$/m, ", hash 0"));
    const refused = await ask("--code", `${last.event}`);
    expect(refused.stderr).toContain("the replay differs from the run in the log");
  });
});
