// `stress()` and raft-stress/test, from the result of `npm pack` and in real test runners.
import { join } from "node:path";
import { execa } from "execa";
import { beforeAll, expect, it } from "vitest";
import { installedCommands, installedProject } from "../support/installation.ts";
import { npmEnvironment as env } from "../support/npm.ts";
import { fileOf } from "../support/rafts.ts";

const cases = `
  test("good", () => stress({ tests: "raft.ts", select: "good", iter: 2 }));
  test("bad", () => stress({ tests: "raft.ts", select: "bad", iter: 2 }));`;
const compilerOptions = {
  module: "node16",
  lib: ["es2023"],
  strict: true,
  noEmit: true,
  types: [],
};

const files = {
  "tsconfig.json": JSON.stringify({ compilerOptions, files: ["types.mts", "types.cts"] }),
  "raft.ts": `import { test } from "raft-stress/test";
    test("good", async (cluster) => void (await cluster.commit(1)));
    test("bad", async () => { throw new Error("a write was lost"); });`,
  "node.mjs": `import { test } from "node:test"; import { stress } from "raft-stress"; ${cases}`,
  "vi.test.mjs": `import { stress } from "raft-stress"; ${cases}`,
  "jest.test.js": `const { stress } = require("raft-stress"); ${cases}`,
  "direct.mjs": 'import { test } from "raft-stress/test"; test("t", async () => {});',
  "types.mts": `import { test } from "raft-stress/test"; import { stress } from "raft-stress";
    test<{ term: number }>("t", async (cluster) => void cluster.node(0).trem);
    const passed: number = (await stress({ iter: "many" })).passed;`,
  "types.cts": `import { type StressResult, StressError } from "raft-stress"; StressError.name;
    import { test } from "raft-stress/test"; import { makeRaft } from "raft-stress/raft";
    import { createAdapter } from "raft-stress/raft/adapter"; import * as kv from "raft-stress/kv";
    import type { Raft } from "raft-stress/raft/api";
    import type { KvModule } from "raft-stress/kv/api";
    test.skip("t", (cluster) => cluster.until(() => cluster.state(0)?.isLeader));
    // @ts-expect-error
    test("t", (cluster) => cluster.crash(0, 1));`,
  "signal.ts": `import { test } from "raft-stress/test";
    test("t", (cluster) => cluster.background(async (signal) => signal.throwIfAborted()));`,
  "expect.ts": `import { test } from "raft-stress/test"; import { expect } from "expect";
    test("t", async (cluster) => {
      expect(await cluster.commit("a")).toBe(1);
      await cluster.call(0, (raft) => expect(raft.getState().term).toBeGreaterThan(0));
    });`,
};
let cwd: string;
beforeAll(async () => {
  cwd = await installedProject(files);
});

const installed = (path: string) => join(installedCommands, "..", path);
const node = (...args: string[]) =>
  execa(process.execPath, args, { cwd, env, all: true, reject: false });

const vitest = [fileOf("node_modules/vitest/vitest.mjs"), "run", "--globals", "vi.test"];

it.for([
  ["node --test", ["--test", "--test-reporter=spec", "node.mjs"], /pass 1\n. fail 1\n/],
  ["vitest", [...vitest, "--testTimeout=0"], /1 failed \| 1 passed/],
  ["vitest with threads", [...vitest, "--testTimeout=0", "--pool=threads"], /1 failed \| 1 passed/],
  ["jest", [installed("jest/bin/jest.js"), "jest.test", "--testTimeout=1000000"], /1 failed, 1 p/],
] as const)("a failure is an ordinary test failure in %s", async ([, args, totals]) => {
  const { all, exitCode } = await node(...args);
  expect(all).toMatch(totals);
  expect(all).toContain("2 of 2 runs failed; bad: raft.ts:3: a write was lost");
  expect(all).toMatch(/replay: \S*raft-stress\S* user:bad --seed \w+ -n 1 --tests raft\.ts/);
  expect(exitCode).toBe(1);
});

it("a test file that is run without the simulator says so", async () => {
  expect((await node("direct.mjs")).all).toContain("run its file with raft-stress --tests FILE");
});

it("has types, which need no other package", async () => {
  const { all } = await node(fileOf("node_modules/typescript/bin/tsc"), "--pretty", "false");
  expect(all.split("\n")).toEqual([
    expect.stringMatching(/^types\.mts\(2,.*Property 'trem' does not exist/),
    expect.stringMatching(/^types\.mts\(3,.*'string' is not assignable to type 'number/),
  ]);
});

it.for(["commonjs", "nodenext", "preserve"])(
  "has types for TypeScript 5 and %s",
  async (module) => {
    const flags = `--noEmit --strict --target es2022 --types raft-stress --module ${module}`;
    const tsc = installed("typescript/bin/tsc");
    const { all } = await node(
      tsc,
      ...flags.split(" "),
      "--skipDefaultLibCheck",
      "types.cts",
      "signal.ts",
    );
    expect(all).toBe("");
  },
);

it("a test can use Jest's expect", async () => {
  const command = installed("raft-stress/packages/cli/bin/raft-stress.mjs");
  expect((await node(command, "--tests", "expect.ts", "-n", "20")).all).toContain("20 passed, 0 f");
});
