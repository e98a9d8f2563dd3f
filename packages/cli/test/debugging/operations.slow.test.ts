// The stories of a TypeScript service, through the command.
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { serviceMutants } from "../../../../mutants/service/index.mjs";
import { newDirectory } from "../../../system/test/support/project.ts";
import { logsIn } from "../support/command.ts";
import { execute } from "../support/in-process.ts";
import { fileOf } from "../support/rafts.ts";

async function reportOf(name: string) {
  const { file, find, replace, test } = serviceMutants.find((mutant) => mutant.name === name)!;
  const cwd = newDirectory();
  const filter = (path: string) => !path.endsWith(".map");
  cpSync(fileOf("packages/kv/dist"), cwd, { recursive: true, filter });
  const code = readFileSync(join(cwd, file), "utf8").replace(find, replace);
  const logging = code.replace("checkLeadership() {", '$& this.env.log("WAIT", "still waiting");');
  writeFileSync(join(cwd, file), logging);
  const command = `--kv index.js ${test} -n 5 --bail -p 1 --seed 1 --no-report -o logs`;
  const { stdout } = await execute(command.split(" "), { cwd });
  const log = join("logs", logsIn(join(cwd, "logs"))[0]!);
  const ask = (...question: string[]) =>
    execute(["logs", log, "--operation", ...question], { cwd });
  return { report: stdout.replaceAll(/\s+/g, " "), ask };
}

it.each([
  ["values-not-restored", /append\(.*\) was acknowledged, .* after it had got a snapshot/],
  ["answers-before-the-commit", /was acknowledged, but no replica applied it/],
  ["never-maybe", /took effect, but returned \{error:"ErrVersion"\} .* the reply was lost/],
  ["waits-in-a-later-term", /the test has waited for submit\("forbidden"\).* logged: still wait/],
])("tells what %s does to an operation", async (name, sentence) => {
  expect((await reportOf(name)).report).toMatch(sentence);
});

it("follows the operation of a report to each replica", async () => {
  const { report, ask } = await reportOf("writes-twice");
  const [, name, event] = /(C\d's append\(.*?\)) took effect twice #(\d+)/.exec(report)!;
  const { stdout } = await ask(event!);
  expect(stdout).toContain(`${name} returned after`);
  expect(new Set(stdout.match(/S\d(?= applied it)/g)).size).toBe(5);
  expect(new Set(stdout.match(/entry \d+(?=, and set)/g)).size).toBe(2);
  expect((await ask("plum")).stderr).toMatch(/no operation has 'plum' in its call/);
  expect((await ask("3", "--state", "end")).stderr).toContain("does not combine with --state");
});
