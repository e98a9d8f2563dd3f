import { cpSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { latestFailures } from "../../../replay/src/stored-results.ts";
import { newDirectory, project } from "../../../system/test/support/project.ts";
import { logsIn, start } from "../support/command.ts";
import { asCommand, execute } from "../support/in-process.ts";
import { exitWith } from "../support/portable.ts";
import { election } from "../support/small-rafts.ts";

const run = (cwd: string, status: number, output: string) =>
  execute(["--exec", exitWith(status), "-n", "1", "-o", output], { cwd });
const latestIn = async (cwd: string) =>
  (await asCommand({ cwd }, async () => join(cwd, latestFailures()))).result;

it("`replay` alone takes this project's last failing command, or refuses", async () => {
  const cwd = project({ ".git/HEAD": "", "src/file": "", "other/.git/HEAD": "" });
  const outside = newDirectory();
  await run(join(cwd, "other"), 1, "logs");
  await expect(latestIn(cwd)).rejects.toThrow("no failing command of this project");

  await run(cwd, 1, "older");
  await run(cwd, 1, outside);
  await run(cwd, 0, "passed");
  expect(await latestIn(join(cwd, "src"))).toBe(outside);

  await run(join(cwd, "other"), 1, outside);
  await expect(latestIn(cwd)).rejects.toThrow("deleted or replaced");
});

it("a log does not name its directory, and works on another machine", async () => {
  const cwd = project({ "src/raft.mjs": election.faulty });
  const args = ["TestInitialElection2A", "-n", "1", "--raft", "src/raft.mjs", "-o", "logs"];
  await execute(args, { cwd });
  const log = join("logs", logsIn(join(cwd, "logs"))[0]!);
  expect(readFileSync(join(cwd, log), "utf8")).not.toContain(cwd);

  const copy = newDirectory();
  cpSync(cwd, copy, { recursive: true });
  const env = { XDG_CACHE_HOME: newDirectory() };
  expect((await start(["replay", log], { cwd: copy, env })).stdout).toContain("The same run");
  rmSync(join(copy, "src/raft.mjs"));
  const { stderr } = await start(["replay", log], { cwd: copy, env });
  expect(stderr).toMatch(/'src.raft\.mjs' does not exist/);
});
