import { invariantOf } from "@raft-stress/results";
import { describe, expect, it } from "vitest";
import type { IterationResult } from "../../../results/src/run/simulated-run.ts";
import { fixedLeader, silent } from "../support/fixed-leader.ts";
import { identity, run } from "../support/runs.ts";

const seeds = Array.from({ length: 30 }, (_, i) => i + 1);

describe("a run with adversarial scheduling", () => {
  it("is repeatable, and differs from the run with the same seed without it", async () => {
    const plain = await run("TestBasicAgree2B", fixedLeader);
    const checked = await run("TestBasicAgree2B", fixedLeader, { checks: "race" });
    expect(plain.schedule).toBeUndefined();
    expect(checked.schedule).toMatch(/\((fair|unfair): .*safety .*checked\)$/);
    expect(checked.traceHash).not.toBe(plain.traceHash);
    const again = await run("TestBasicAgree2B", fixedLeader, {
      checks: "race",
      checkDeterminism: true,
      traceLevel: "trace",
    });
    expect(identity(again)).toEqual(identity(checked));
    expect(again.schedule).toBe(checked.schedule);
  });

  it("excuses liveness failures under unfair schedules only", async () => {
    const results: IterationResult[] = [];
    for (const seed of seeds)
      results.push(
        await run("TestInitialElection2A", silent, { seed, checks: "race", archive: true }),
      );
    const unfair = results.filter(({ schedule }) => schedule!.includes("(unfair"));
    expect(unfair.length).toBeGreaterThan(5);
    expect(unfair.length).toBeLessThan(25);
    for (const { outcome, failure, excused, log } of unfair) {
      expect({ outcome, failure, excused }).toEqual({
        outcome: "pass",
        failure: undefined,
        excused: "expected one leader, got none",
      });
      expect(log).toContain(
        "  ... only safety is checked in this run; ignored: expected one leader, got none\n",
      );
    }
    for (const { outcome, failure, excused } of results.filter(
      (result) => !unfair.includes(result),
    )) {
      expect({ outcome, reason: failure?.reason, excused }).toEqual({
        outcome: "fail",
        reason: "expected one leader, got none",
        excused: undefined,
      });
    }
  });

  it("fails if servers diverge, under every schedule", async () => {
    const diverging: typeof fixedLeader = (env) =>
      fixedLeader({
        ...env,
        apply: (message) =>
          env.apply(message.type === "command" ? { ...message, command: env.me } : message),
      });
    for (const seed of seeds) {
      const { outcome, failure } = await run("TestBasicAgree2B", diverging, {
        seed,
        checks: "race",
      });
      expect([
        outcome,
        invariantOf(failure)?.property !== undefined || /different commands/.test(failure!.cause),
      ]).toEqual(["fail", true]);
    }
  });
});
