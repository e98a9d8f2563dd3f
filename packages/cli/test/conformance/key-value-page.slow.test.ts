import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { expect, it } from "vitest";
import { project } from "../../../system/test/support/project.ts";
import { execute } from "../support/in-process.ts";
import { fileOf } from "../support/rafts.ts";

// Builds my-kv.ts from the code in examples/tutorials/key-value.md, and runs its commands.

const page = readFileSync(fileOf("examples/tutorials/key-value.md"), "utf8");
/** The numbered sections. */
const steps = page.split("\n## ").filter((section) => /^\d/.test(section));

/** The parts of my-kv.ts, by their first lines. */
type Parts = Map<string, string>;

/** Adds a block of code: a declaration, or members of an existing class. */
function add(parts: Parts, code: string): void {
  const [firstLine] = code.split("\n") as [string];
  const name = /^\/\/ in (\w+):$/.exec(firstLine)?.[1];
  if (name === undefined) {
    parts.set(firstLine, code);
    return;
  }
  const [declaration] = [...parts.keys()].filter((line) => line.startsWith(`class ${name} `));
  const members = code.slice(firstLine.length + 1).split("\n\n");
  parts.set(declaration!, members.reduce(withMethod, parts.get(declaration!)!));
}

function withMethod(declaration: string, method: string): string {
  const name = /^ {2}((?:async )?\w+)/.exec(method)![1];
  const former = new RegExp(`\n {2}${name}\\(.*?\n {2}\\}`, "s");
  if (former.test(declaration)) return declaration.replace(former, () => `\n${method}`);
  return declaration.replace(/\}$/, () => `\n${method}\n}`);
}

/** Matches a block of code, or a command. A command that fails is followed by the cause. */
const pieces = /\n```ts\n(.*?)\n```|\n {4}\.\/raft-stress ([^\n]*)\n(?:\n> ([^\n]*)\n)?/gs;

/** Each command of the steps, with the file that a reader has by then. */
const commands: { command: string; cause: string | undefined; file: string }[] = [];
const parts: Parts = new Map();
const currentFile = () => [...parts.values()].join("\n\n");
for (const [, code, command, cause] of steps.flatMap((step) => [...step.matchAll(pieces)])) {
  if (code !== undefined) add(parts, code);
  else commands.push({ command: command!, cause, file: currentFile() });
}
const finished = currentFile();

async function run(command: string, file: string) {
  // One run of each test is enough to check the code.
  const words = command.replace(/ -n \d+| -p \d+/g, "").split(" ");
  const more = ["-n", "1", "-p", "1", "--seed", "1", "--progress", "none"];
  const options = { cwd: project({ "my-kv.ts": file }) };
  const { stdout, stderr, exitCode } = await execute([...words, ...more], options);
  expect(stderr).toBe("");
  return { stdout, exitCode };
}

it.each(commands)("$command ends as the page says", async ({ command, cause, file }) => {
  const { stdout, exitCode } = await run(command, file);
  expect(exitCode, stdout).toBe(cause === undefined ? 0 : 1);
  expect(stdout).toContain(cause ?? " passed, 0 failed");
});

it("the finished service passes the tests beyond the lab", async () => {
  const [, command] = /\n {4}\.\/raft-stress (.* kv2024:3X .*)\n/.exec(page)!;
  expect((await run(command!, finished)).stdout).toMatch(/\n5 passed, 0 failed$/);
});

it("the code has no type errors", async () => {
  const cwd = project({ "my-kv.ts": finished });
  writeFileSync(join(cwd, "package.json"), '{ "type": "module" }');
  writeFileSync(
    join(cwd, "tsconfig.json"),
    JSON.stringify({
      extends: fileOf("tsconfig.base.json"),
      compilerOptions: {
        composite: false,
        noEmit: true,
        types: ["node"],
        typeRoots: [fileOf("node_modules/@types")],
        paths: {
          "raft-stress/kv/api": [fileOf("packages/kv/dist/api.d.ts")],
          "raft-stress/raft/api": [fileOf("packages/raft/dist/api.d.ts")],
        },
      },
      files: ["my-kv.ts"],
    }),
  );
  const tsc = fileOf("node_modules/typescript/bin/tsc");
  const { stdout } = await execa(process.execPath, [tsc, "-p", cwd], { reject: false });
  expect(stdout).toBe("");
});
