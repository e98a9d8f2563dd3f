// `logs --code` through the command. The generated programs check its values.
import { readFileSync } from "node:fs";
import { transformSync } from "esbuild";
import { beforeAll, describe, expect, it } from "vitest";
import { project } from "../../../system/test/support/project.ts";
import { runToAsk } from "../support/ask.ts";
import { execute } from "../support/in-process.ts";
import { fileOf } from "../support/rafts.ts";

const callbacks = readFileSync(fileOf("examples/callbacks/raft.cjs"), "utf8");

const counter = `import { makeRaft as makeBuiltIn } from "@raft-stress/raft";
class Counter {
  total = 0;
  get reads() { throw new Error("a getter has run"); }
  add(limit) {
    const self = this;
    for (let i = 0; i < limit; i++)
      if (i < 0) return;
    this.total = self.total + Math.min(limit, 3);
  }
}
export function makeRaft(env) {
  const counter = new Counter();
  for (const [i, limit] of [1, 500, 0].entries()) setTimeout(() => counter.add(limit), 10 + i);
  return makeBuiltIn(env);
}`;

describe("logs --code", () => {
  const cwd = project({ "raft.mjs": counter });
  let asked: Awaited<ReturnType<typeof runToAsk>>;
  let events: readonly number[];
  beforeAll(async () => {
    asked = await runToAsk(cwd);
    events = (await asked.json("--grep", "raft.mjs:9", "--servers", "0")).map((it) => it.event);
  });

  it("says where a long loop is cut, and where a field was last set", async () => {
    const text = (await asked.lines("--code", `${events[1]}`)).join("\n");
    expect(text).toMatch(/^raft.mjs:5 {2}add\(limit = 500\)$/m);
    expect(text).toContain("further rounds are not recorded");
    expect(text).toMatch(/^ {3}9 {2}this.total = self.total .* this.total = 4 \(was 1\)$/m);
    expect(text).toContain(`last set: total in #${events[0]} at raft.mjs:9`);
  });

  it("prefers the writes that changed a field", async () => {
    const calls = await asked.json("--code", "end", "--field", "total", "--servers", "0");
    expect(calls.map(({ event }) => event).slice(-2)).toEqual(events.slice(0, 2));
  });

  it("has the conditions in ordinary answers", async () => {
    const [first] = await asked.lines("--topics", "COND", "--grep", "raft.mjs:7");
    expect(first).toMatch(/COND i < limit is true \(0 and 1\) {2}at raft.mjs:7, from line 14$/);
  });

  it.each([
    ["1,x", /--code must be an event, got 'x'/],
    ["999999", /the last recorded event is \d+, got 999999/],
  ])("refuses %s", async (given, message) => {
    const { stderr, exitCode } = await execute(["logs", asked.log, "--code", given], { cwd });
    expect([exitCode, stderr]).toEqual([2, expect.stringMatching(message)]);
  });

  it("shows the entries of minified code, and says why", async () => {
    const cwd = project({
      "small.cjs": transformSync(callbacks, { minify: true }).code,
      "raft.mjs": 'export { default } from "./small.cjs";',
    });
    const { log, json } = await runToAsk(cwd);
    const [request] = await json("--topics", "RECV");
    const { stdout, stderr } = await execute(["logs", log, "--code", `${request!.event}`], { cwd });
    expect(stderr).toContain("'small.cjs' is minified, and has no source map");
    expect(stdout).toContain(" RECV ");
  });
});
