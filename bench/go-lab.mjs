// Measures the tests of examples/go-lab on the virtual clock, and natively in real time.
import { execFile, spawnSync } from "node:child_process";
import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { compileTests, GoRunner } from "../packages/go/dist/index.js";
import { labKind } from "../packages/go-labs/dist/kind.js";

const directory = fileURLToPath(new URL("../examples/go-lab/raft", import.meta.url));
const outcomes = fileURLToPath(new URL("../packages/go/test/fixtures/outcomes", import.meta.url));

/**
 * Returns processor milliseconds: of one run of each test on the virtual clock with all invariants,
 * of the same in real time, of both for the tests whose servers are processes, and of a test that
 * only sleeps. Undefined without Go.
 */
export async function measureGo() {
  if (spawnSync("go", ["version"]).status !== 0) return undefined;
  const scratch = mkdtempSync(join(tmpdir(), "go-bench-"));
  try {
    const lab = await onVirtualClock(directory, /2[ABC]$/, 3, scratch);
    const sleep = await onVirtualClock(outcomes, /^TestSleepsAnHour$/, 50, scratch);
    const realMs = await inRealTime(directory, lab.names, scratch);
    const processes = await withProcesses(scratch);
    return { virtualMs: lab.cpuMs, realMs, processes, shortMs: sleep.cpuMs };
  } finally {
    rmSync(scratch, { recursive: true });
  }
}

async function withProcesses(scratch) {
  const virtual = await onVirtualClock(join(directory, "../processes"), /3[ABC]$/, 10, scratch);
  // Without raft-stress, the tests need the server's binary in the lab.
  const copy = join(scratch, "lab");
  cpSync(join(directory, ".."), copy, { recursive: true });
  spawnSync("go", ["build", "-o", "raftd", "./raftd"], { cwd: copy });
  const realMs = await inRealTime(join(copy, "processes"), virtual.names, scratch);
  return { virtualMs: virtual.cpuMs, realMs };
}

/** Returns the mean processor time of a round of tests, including that of this process. */
async function onVirtualClock(directory, pattern, rounds, scratch) {
  const tests = await compileTests({ kinds: [labKind], directory, tags: undefined });
  const runner = new GoRunner({
    kinds: [labKind],
    tests,
    directory,
    workers: 1,
    timeoutMs: 600_000,
  });
  try {
    const names = (await runner.list()).filter((name) => pattern.test(name));
    const round = async (number) => {
      let cpuMs = 0;
      for (const test of names) {
        const seed = String(number).padStart(16, "0");
        const outputFile = join(scratch, "output");
        const run = await runner.run({ test, seed, isHarsh: false, outputFile });
        if (run.exitCode !== 0) throw new Error(`${test} failed: ${run.output}`);
        cpuMs += run.cpuMs;
      }
      return cpuMs;
    };
    await round(0);
    const before = process.cpuUsage();
    let cpuMs = 0;
    for (let number = 1; number <= rounds; number++) cpuMs += await round(number);
    const { user, system } = process.cpuUsage(before);
    return { names, cpuMs: (cpuMs + (user + system) / 1000) / rounds };
  } finally {
    await runner.close();
  }
}

/** Returns the processor time of the tests as programs of their own. They mostly wait. */
async function inRealTime(directory, names, scratch) {
  const binary = join(scratch, "raft.test");
  spawnSync("go", ["test", "-c", "-o", binary, "."], { cwd: directory });
  const script = `TIMEFORMAT='%U %S'; time "$0" -test.run "$1" >/dev/null`;
  const times = await Promise.all(
    names.map((name) =>
      promisify(execFile)("bash", ["-c", script, binary, `^${name}$`], { cwd: directory }),
    ),
  );
  const seconds = times.flatMap(({ stderr }) => stderr.trim().split(" ").map(Number));
  return 1000 * seconds.reduce((sum, each) => sum + each, 0);
}
