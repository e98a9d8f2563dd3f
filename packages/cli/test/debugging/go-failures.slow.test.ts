// Tests what `logs` says about the failures of a Go lab, and that it agrees with their reports.

import type { ShownEvent } from "@raft-stress/results";
import { withStorySteps } from "@raft-stress/results";
import { describe, expect, it } from "vitest";
import { has } from "../../../../scripts/programs.mjs";
import { engines, sample } from "../../../../scripts/test-parameters.mjs";
import { faultyLab } from "../../../go/test/support/faulty-lab.ts";
import type { PublicFailure } from "../../../results/test/flat-failure.ts";
import { newDirectory } from "../../../system/test/support/project.ts";
import { runLines } from "../support/command.ts";
import { execute } from "../support/in-process.ts";

async function fail(BUG: string, command: string) {
  const options = { cwd: faultyLab(), env: { BUG } };
  const args = ["-n", "60", "-x", "-p", "1", "-o", newDirectory(), "--json", "-"];
  const { stdout, stderr } = await execute([...args, "--go", ...command.split(" ")], options);
  const run = runLines(stdout).find(({ outcome }) => outcome !== "pass");
  expect(run, stderr).toBeDefined();
  const ask = async (...question: string[]) => {
    const answer = await execute(["logs", run!.log!, ...question, "--json", "-"], options);
    expect(answer.exitCode, answer.stderr).toBe(0);
    const lines = answer.stdout.trim().split("\n");
    return lines.map((line) => JSON.parse(line));
  };
  return { failure: run as unknown as PublicFailure, ask };
}

const failures = [
  ["blocked-voter", "raft TestReElection2A -T 15s"],
  ["blocked-ticker", "raft TestInitialElection2A"],
  ["blocked-applier", "kv TestLateApply -T 15s"],
  ["locked-apply", "raft TestSnapshotBasic2D -T 30s"],
  ["heartbeat-waits", "raft TestLeaderFailure2B"],
  ["no-back-up", "raft TestFailAgree2B"],
  ["two-votes", "raft TestManyElections2A"],
  ["two-votes", "raft TestEqualHalves2X"],
  ["unsaved-term", "raft TestCandidateRestarts2C"],
  ["repeats", "raft TestSnapshotBasic2D"],
  ["log-panic", "raft TestSnapshotInstall2D"],
  ["append-lost", "kv TestLostAppend"],
] as const;

describe.runIf(has("linux", "go"))("a failed Go lab", () => {
  describe.each(engines)("on the engine %s", (engine) => {
    it.each(sample(failures, 1))(
      "has one time for each event of %s in %s",
      async (fault, command) => {
        const { failure, ask } = await fail(fault, `${command} --engine ${engine}`);
        const steps = withStorySteps(
          failure.explanation?.steps ?? failure.evidence ?? [],
          failure.story,
        );
        expect(steps).not.toEqual([]);
        const all = await ask();
        for (const { event, atMs, text, place } of steps) {
          const entries = all.filter((entry) => entry.event === event);
          expect(entries, text).not.toEqual([]);
          // A goroutine's work takes a little virtual time.
          for (const entry of entries)
            expect(Math.abs(entry.atMs - atMs), `${text}, ${entry.text}`).toBeLessThan(1);
          if (text.includes("began to wait")) expect(entries.at(-1).stack[0]).toBe(place);
        }
        const end = all.at(-1);
        for (const entry of all.filter(({ event }) => event === end.event))
          expect(end.atMs - entry.atMs, entry.text).toBeLessThan(1);
        const { event, atMs } = steps.at(-1)!;
        const [state] = await ask("--state", `${event}`);
        expect(Math.abs(state.atMs - atMs)).toBeLessThan(1);
      },
    );

    it("says where the goroutines wait at the end", async () => {
      const command = `raft TestReElection2A -T 15s --engine ${engine}`;
      const { failure, ask } = await fail("blocked-voter", command);
      const waits = (await ask("--state", "end")).flatMap(({ waiting }) => waiting);
      // The report has its waits from the stacks that Go prints.
      const steps: readonly ShownEvent[] = failure.explanation?.steps ?? failure.evidence ?? [];
      const reported = steps.filter(({ text }) => text.includes("began to wait"));
      expect(reported).not.toEqual([]);
      for (const { place, atMs } of reported) {
        const times = waits.flatMap((it) => (it.place === place ? it.goroutines : []));
        expect(
          times.some(({ sinceMs }) => Math.abs(sinceMs - atMs) < 1),
          place,
        ).toBe(true);
      }
      expect(waits.filter(({ locks }) => locks.length > 0)).not.toEqual([]);
      const locked = waits.filter(({ reason }) => reason === "sync.Mutex.Lock");
      expect(locked.some(({ goroutines }) => goroutines.length > 1)).toBe(true);
    });

    it("shows no result for a call of Start that panics", async () => {
      const { ask } = await fail("start-panics", `raft TestBasicAgree2B --engine ${engine}`);
      const all = await ask();
      const write = all.findLastIndex(({ text }) => text.includes("log.Entries[1] ="));
      expect(all.slice(0, write).map(({ topic }) => topic)).toContain("PROP");
      expect(all.slice(write).map(({ topic }) => topic)).not.toContain("PROP");
    });
  });

  it("checks no result for a call of GetState that panics", async () => {
    const { failure } = await fail("get-state-panics", "raft TestInitialElection2A");
    expect(failure.reason).toContain("panic: bad state");
  });

  it("shows no result for an operation of a clerk whose goroutine exits", async () => {
    const { ask } = await fail("clerk-exits", "kv TestLostAppend -T 10s");
    const topics = (await ask("--topics", "CALL,RETN")).map(({ topic }) => topic);
    const count = (topic: string) => topics.filter((each) => each === topic).length;
    expect(count("RETN")).toBeGreaterThan(0);
    expect(count("RETN")).toBeLessThan(count("CALL"));
  });
});
