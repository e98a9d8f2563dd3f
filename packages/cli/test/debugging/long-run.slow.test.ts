// Questions about long runs of plain Go tests.
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Scope, Timeline } from "@raft-stress/timeline";
import { beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { has } from "../../../../scripts/programs.mjs";
import { LongRun } from "../../../debugging/src/long-run.ts";
import { Progress } from "../../../debugging/src/progress.ts";
import { newDirectory } from "../../../system/test/support/project.ts";
import { execute } from "../support/in-process.ts";
import { fileOf } from "../support/rafts.ts";

describe.runIf(has("linux", "go"))("through the command", () => {
  const cwd = newDirectory();
  const outside = newDirectory();
  const env = { EXECUTIONS: join(outside, "executions") };
  const edit = (file: string, from: RegExp, to: string) =>
    writeFileSync(file, readFileSync(file, "utf8").replace(from, to));

  async function logOf(test: string, schedule: string) {
    const args = ["--go", ".", test, "-n", "1", "--schedules", schedule];
    await execute([...args, "-o", join(outside, test)], { cwd, env });
    return join(outside, test, `${test}_0.log`);
  }

  async function ask(log: string, question: string) {
    writeFileSync(env.EXECUTIONS, "");
    const { stdout, stderr } = await execute(["logs", log, ...question.split(" ")], { cwd, env });
    expect(stderr).not.toMatch(/change this run|other output|logs:/);
    return { stdout, replays: readFileSync(env.EXECUTIONS).length };
  }

  beforeAll(() => {
    cpSync(fileOf("packages/go/test/fixtures/long-run"), cwd, { recursive: true });
    writeFileSync(env.EXECUTIONS, "");
  });

  it("records the same run if types are the keys of a sync.Map", async () => {
    const { stdout } = await ask(await logOf("TestTypeCache", "points"), "--code end");
    expect(stdout).toContain("t.Fatal(time.Since(start))");
  });

  it("records the same run of busy goroutines, and keeps it until a file changes", async () => {
    const log = await logOf("TestBusy", "in-turn");
    edit(log, /^real milliseconds: .*/m, "real milliseconds: 60000");
    const question = "--code end --state end";
    const first = await ask(log, question);
    expect(first.stdout).toMatch(/label = "first".*ready to run +serve/s);
    expect(first.replays).toBe(2);
    expect(await ask(log, question)).toEqual({ ...first, replays: 0 });
    expect((await ask(log, "--state 5000")).replays).toBe(1);

    writeFileSync(join(cwd, "data.txt"), "");
    expect((await ask(log, question)).replays).toBe(2);
    edit(join(cwd, "long_test.go"), /"first"/, '"other"');
    expect((await ask(log, question)).stdout).toContain('label = "other"');
  });
});

describe("a question about code and a later state", () => {
  const failure = { event: 9000, atMs: 1, server: -1, topic: "FAIL", content: "" };
  const outline: Timeline = { entries: [failure], stacks: [], hasGroups: false };

  async function stateFrom(recorded: (scope: Scope) => Partial<Timeline>) {
    const record = vi.fn(async (scope: Scope) => ({ ...outline, scope, ...recorded(scope) }));
    const run = new LongRun({ state: "end" }, outline, record);
    await run.timelineFor({ code: [1000] });
    return { ...(await run.timelineFor({ state: "end" })), replays: record.mock.calls.length };
  }

  it("takes one replay, and the state has nothing from the window of the code", async () => {
    const waits = [{ from: 990 }, { from: 8600 }] as unknown as Timeline["waits"];
    expect(await stateFrom(() => ({ waits }))).toMatchObject({
      replays: 1,
      scope: { windows: [[8600, 9020]] },
      waits: [{ from: 8600 }],
    });
  });

  it("narrows windows that have too many entries", async () => {
    const cutIfWide = ({ windows }: Scope) => ({
      cutAt: windows.find(([first, last]) => last - first > 2)?.[0],
    });
    expect((await stateFrom(cutIfWide)).scope).toEqual({ windows: [[8999, 9001]], waits: true });
  });
});

it("shows progress after two seconds, and then every ten", () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const lines: string[] = [];
  const progress = new Progress((line) => lines.push(line));
  vi.advanceTimersByTime(2000);
  progress.activity = "replaying";
  vi.advanceTimersByTime(10_000);
  progress.stop();
  vi.advanceTimersByTime(60_000);
  expect(lines).toEqual(["preparing a replay (2 s so far) ...", "replaying (12 s so far) ..."]);
});
