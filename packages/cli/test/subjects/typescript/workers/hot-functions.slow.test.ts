import { writeFileSync } from "node:fs";
import type { Profiler } from "node:inspector";
import { join } from "node:path";
import { registerSourceMap } from "@raft-stress/results";
import { expect, it } from "vitest";
import { finished } from "../../../../../runner/test/support/tests.ts";
import { newDirectory } from "../../../../../system/test/support/project.ts";
import { slowestRunProfiler } from "../../../../../typescript/src/slowest-runs.ts";
import { describeHotFunctions } from "../../../../../typescript/src/workers/hot-functions.ts";
import { start } from "../../../support/command.ts";

const script = "raft-stress:/profiled.ts";
const sources = ["raft.ts", "node_modules/codec/index.js"].map((name) => join(process.cwd(), name));
// The script has two lines of raft.ts, and then one of the package.
registerSourceMap(script, JSON.stringify({ sources, names: [], mappings: "AAAA;AACA;ACAA" }));

interface Call {
  readonly name: string;
  /** The line of the script, from 0. Absent for a function of the harness or of Node. */
  readonly line?: number;
  readonly samples?: number;
  readonly calls?: readonly Call[];
}

function profileOf(...calls: readonly Call[]): Profiler.Profile {
  const nodes: Profiler.ProfileNode[] = [];
  const add = ({ name, line, samples = 0, calls = [] }: Call): number => {
    const position = { lineNumber: line ?? 0, columnNumber: 0, scriptId: "1" };
    const callFrame = { functionName: name, url: line === undefined ? "" : script, ...position };
    const node: Profiler.ProfileNode = { id: nodes.length, callFrame, hitCount: samples };
    nodes.push(node);
    node.children = calls.map(add);
    return node.id;
  };
  add({ name: "(root)", calls });
  return { nodes, startTime: 0, endTime: 1e6 };
}

it("counts the time of packages and of Node for the user's function that called them", () => {
  const encode = { name: "encode", line: 2, calls: [{ name: "stringify", samples: 600 }] };
  const persist = { name: "persist", line: 0, calls: [encode, { name: "save", samples: 100 }] };
  const handler = { name: "", line: 1, samples: 200, calls: [persist] };
  const others = [
    { name: "(idle)", samples: 5000 },
    { name: "(garbage collector)", samples: 100 },
  ];
  expect(describeHotFunctions(profileOf(handler, ...others))).toBe(
    "In 1.0 s of a repeated run, persist (raft.ts:1) took 70%, an anonymous function " +
      "(raft.ts:2) took 20%; persister.saveValue() is faster than encoding",
  );
});

it("says if the time is not in the user's code, and nothing about a quick run", () => {
  const tick = { name: "tick", line: 0, samples: 50 };
  expect(describeHotFunctions(profileOf(tick, { name: "runNextEvent", samples: 950 }))).toContain(
    "tick (raft.ts:1) took 5%, 95% went to the simulator",
  );
  expect(describeHotFunctions(profileOf(tick))).toBeUndefined();
});

it("stops waiting for a profile when it is cancelled", async () => {
  const profiler = slowestRunProfiler({ capacity: 1, run: () => new Promise(() => {}) });
  const { result } = finished({ test: 0 });
  profiler.onRun({ ...result, realMs: 3000 });
  const cancel = new AbortController();
  const profile = profiler.profileSlowest(result.job.test, cancel.signal);
  cancel.abort();
  expect(
    await Promise.race([profile, new Promise(setImmediate).then(() => "waits")]),
  ).toBeUndefined();
});

// Only a run of more than 2 s is named, and an endless one takes that long on any machine.
it("the summary names the function of a slow test", async () => {
  const cwd = newDirectory();
  const code = `import { test } from "raft-stress/test";
    function encodeForever() { for (;;) JSON.stringify([Math.PI]); }
    for (let i = 0; i < 9; i++) test("quick" + i, { servers: 1 }, async () => {});
    test("slow", async () => encodeForever());`;
  writeFileSync(join(cwd, "tests.ts"), code);
  const args = ["--tests", "tests.ts", "-n", "1", "-T", "2500ms", "--explain-budget", "0"];
  const { stdout, exitCode } = await start(args, { cwd });
  expect(stdout).toMatch(/^slow takes .*\nIn .* repeated run, encodeForever \(tests\.ts:2\) took/m);
  expect(exitCode).toBe(1);
});
