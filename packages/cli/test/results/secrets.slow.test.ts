// One path for each kind of subject. packages/results/test/secrets.test.ts has the rules.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { gunzipSync } from "node:zlib";
import { expect, it } from "vitest";
import { has } from "../../../../scripts/programs.mjs";
import { newDirectory, project } from "../../../system/test/support/project.ts";
import { runLines } from "../support/command.ts";
import { type ExecutionOptions, execute } from "../support/in-process.ts";
import { nodeScript } from "../support/portable.ts";

const token = "made-up-token-4711";

/** Returns the text of all files below a directory, with the compressed runs of a page. */
function textIn(directory: string): string {
  const texts = readdirSync(directory, { withFileTypes: true }).map((entry) => {
    const path = join(directory, entry.name);
    return entry.isDirectory() ? textIn(path) : readFileSync(path, "utf8");
  });
  const unpacked = (packed: string) => gunzipSync(Buffer.from(packed, "base64")).toString();
  return texts.join("\n").replace(/(?<="packed":")[^"]+/g, unpacked);
}

/** Makes one run that fails. Returns its log, and all that the command has printed and stored. */
async function fail(args: readonly string[], options: ExecutionOptions) {
  const directory = newDirectory();
  const reports = ["--json", "-", "--junit", join(directory, "junit.xml"), "-o", directory];
  const { stdout, stderr, exitCode } = await execute([...args, "-n", "1", ...reports], options);
  expect(exitCode, stderr).toBe(1);
  return { log: runLines(stdout)[0]!.log!, text: stdout + stderr + textIn(directory) };
}

function expectHidden(text: string, name: string): void {
  expect(text).toContain(`$${name}`);
  expect(text).not.toContain("made-up");
}

it("hides a variable in the output and the artifacts of a command", async () => {
  const command = nodeScript(`fs.writeFileSync(env.RAFT_STRESS_ARTIFACTS + "/key", env.API_TOKEN);
    throw new Error("refused " + env.API_TOKEN);`);
  const { text } = await fail(["--exec", command], { env: { API_TOKEN: token } });
  expectHidden(text, "API_TOKEN");
});

it("hides a value from .env that a TypeScript Raft keeps", async () => {
  const cwd = project({
    ".env": `API_TOKEN=${token}\n`,
    "raft.mjs": `import { readFileSync } from "node:fs";
      class Raft {
        key = readFileSync(".env", "utf8").trim().split("=")[1];
        handlers = {};
        start() {}
        snapshot() {}
        kill() {}
        getState() { throw new Error("refused " + this.key); }
      }
      export const makeRaft = () => new Raft();`,
  });
  const { log, text } = await fail(["--raft", "raft.mjs", "InitialElection", "--report"], { cwd });
  expectHidden(text, "API_TOKEN");
  const questions = [
    ["--state", "end"],
    ["--grep", "$API_TOKEN"],
  ];
  for (const question of questions)
    expectHidden((await execute(["logs", log, ...question], { cwd })).stdout, "API_TOKEN");
});

it.runIf(has("go"))("hides a variable that a Go test only reads", async () => {
  const cwd = fileURLToPath(new URL("../../../go/test/fixtures/habits", import.meta.url));
  const options = { cwd, env: { HABITS_TOKEN: token } };
  const { log } = await fail(["--go", ".", "TestSetting"], options);
  expectHidden((await execute(["logs", log, "--code", "end"], options)).stdout, "HABITS_TOKEN");
});

it.runIf(has("go"))("hides a variable in a process that tests share in real time", async () => {
  const cwd = project({
    "go.mod": "module m\ngo 1.22\n",
    "a_test.go": `package m
      import ("os"; "testing")
      var key string
      func TestLogIn(t *testing.T) { key = os.Getenv("API_TOKEN") }
      func TestGuest(t *testing.T) { if key != "" { t.Fatal("logged in with", key) } }`,
  });
  const { text } = await fail(["--go", ".", "--clock", "real"], { cwd, env: { API_TOKEN: token } });
  expectHidden(text, "API_TOKEN");
});
