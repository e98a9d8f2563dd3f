import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { project } from "../../../../../system/test/support/project.ts";
import { logsIn, start } from "../../../support/command.ts";

const passes =
  'import { makeRaft as builtIn } from "@raft-stress/raft";\nexport const makeRaft = (env) => ' +
  "builtIn(env);\n";

describe("state that a Raft keeps in JavaScript's built-in objects", () => {
  const idle =
    "({ start: () => ({ index: -1, term: 0, isLeader: false }), getState: () => ({ term: 0, " +
    "isLeader: false }), snapshot() {}, kill() {}, handlers: {} })";

  it("is separate for each server, or is removed after the run", async () => {
    const text = `
      export const makeRaft = (env) => {
        globalThis.boots = (globalThis.boots ?? 0) + 1;
        env.log("INFO", "number " + globalThis.boots + ", found " + Array.prototype.found);
        setTimeout(() => { Array.prototype.found = 1; }, 1000);
        return ${idle};
      };`;
    const cwd = project({ "raft.mjs": text });
    const args = ["TestReElection2A", "-n", "3", "-p", "1", "--raft", "raft.mjs", "-a"];
    await start([...args, "-o", "logs"], { cwd });
    const logs = logsIn(join(cwd, "logs"));
    expect(logs).toHaveLength(3);
    for (const name of logs) {
      const log = readFileSync(join(cwd, "logs", name), "utf8");
      expect([...log.matchAll(/number .*/g)].join()).toBe(
        Array(3).fill("number 1, found undefined").join(),
      );
    }
  });
});

it("a module may print megabytes while it is loaded", async () => {
  const cwd = project({ "raft.mjs": `${passes}process.stdout.write("x".repeat(9_000_000));\n` });
  const args = ["TestBasicAgree2B", "-n", "2", "--raft", "raft.mjs", "-o", "logs"];
  const { stdout, exitCode } = await start(args, { cwd });
  expect(exitCode).toBe(0);
  expect(stdout).toMatch(/\n2 passed, 0 failed$/);
});

describe("a user's service", () => {
  const service = 'export { makeClerk, makeServer } from "@raft-stress/kv";\n';

  it("runs on a user's Raft", async () => {
    const cwd = project({ "raft.mjs": passes, "kv.mjs": service });
    const args = ["TestBasic3A", "-n", "1", "--raft", "raft.mjs", "--kv", "kv.mjs"];
    const { stdout, stderr } = await start(args, { cwd });
    expect(stderr).toBe("");
    expect(stdout).toMatch(/\n1 passed, 0 failed$/);
  });

  it("that lacks a function is refused before the first run", async () => {
    const cwd = project({ "kv.mjs": service });
    const args = ["TestBasic3A", "TestShutdown4A", "TestSnapshot4C", "--kv", "kv.mjs"];
    const { stdout, stderr, exitCode } = await start(args, { cwd });
    expect({ stdout, exitCode }).toEqual({ stdout: "", exitCode: 3 });
    expect(stderr).toBe(
      "raft-stress: --kv: 'kv.mjs' exports no makeRsm, which TestShutdown4A and 1 more of these " +
        "tests need: export it, or name other tests",
    );
  });
});

it("loads a file whose name is in capitals", async () => {
  const cwd = project({ "RAFT.TS": `${passes}export const own: string = import.meta.url;\n` });
  const { stdout } = await start(["TestBasicAgree2B", "--raft", "RAFT.TS", "-n", "1"], { cwd });
  expect(stdout).toMatch(/\n1 passed, 0 failed$/);
});
