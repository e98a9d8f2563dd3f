// `stress()` and raft-stress/test, from the result of `npm pack` and in real test runners.
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { beforeAll, expect, it } from "vitest";
import { environment } from "../support/command.ts";
import { project } from "../support/project.ts";
import { fileOf } from "../support/rafts.ts";

/** npm reads settings from the environment, and `npm test` writes its own there. */
const withoutNpm = Object.fromEntries(
  Object.keys(process.env).flatMap((name) => (/^npm_/i.test(name) ? [[name, undefined]] : [])),
);
const { NODE_EXTRA_CA_CERTS } = process.env;
const env = { ...environment, ...withoutNpm, NODE_EXTRA_CA_CERTS, NO_COLOR: "1" };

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
  "package.json": "{}",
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
  "types.cts": 'import { type StressResult, StressError } from "raft-stress"; StressError.name;',
};
const cwd = join(
  project(Object.fromEntries(Object.entries(files).map(([name, text]) => [`a b/${name}`, text]))),
  "a b",
);

beforeAll(async () => {
  const packages = project({});
  await execa("npm", ["pack", "--pack-destination", packages], { cwd: fileOf("."), env });
  const packed = join(packages, readdirSync(packages)[0]!);
  await execa("npm", ["install", "--prefer-offline", "--no-audit", packed, "jest@30"], {
    cwd,
    env,
  });
});

const node = (...args: string[]) =>
  execa(process.execPath, args, { cwd, env, all: true, reject: false });

const vitest = [fileOf("node_modules/vitest/vitest.mjs"), "run", "--globals", "vi.test"];

it.for([
  ["node --test", ["--test", "--test-reporter=spec", "node.mjs"], /pass 1\n. fail 1\n/],
  ["vitest", [...vitest, "--testTimeout=0"], /1 failed \| 1 passed/],
  ["vitest with threads", [...vitest, "--testTimeout=0", "--pool=threads"], /1 failed \| 1 passed/],
  [
    "jest",
    ["node_modules/jest/bin/jest.js", "jest.test", "--testTimeout=1000000"],
    /1 failed, 1 p/,
  ],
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
