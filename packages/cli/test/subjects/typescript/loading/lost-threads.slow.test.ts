import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { newDirectory } from "../../../../../system/test/support/project.ts";
import { fixtures, runLines, start } from "../../../support/command.ts";
import { execute } from "../../../support/in-process.ts";

describe("an implementation", () => {
  it("with an endless loop loses only that run, whose log has the unfinished event", async () => {
    const cwd = newDirectory();
    const args = [
      "TestBasicAgree2B",
      "-n",
      "3",
      "-p",
      "2",
      "--seed",
      "5",
      "-T",
      "700ms",
      "--raft",
      fixtures.spins,
      "--json",
      "-",
      "-o",
      "logs",
    ];
    const { stdout, exitCode } = await start(args, { cwd });
    const runs = runLines(stdout);
    const spun = runs.filter(({ outcome }) => outcome === "timeout");
    expect(exitCode).toBe(1);
    expect(runs).toHaveLength(3);
    expect(spun.length).toBeGreaterThan(0);
    expect(spun.length).toBeLessThan(runs.length);
    expect(runs.length - spun.length).toBe(runs.filter(({ outcome }) => outcome === "pass").length);
    expect(spun[0]!.reason).toMatch(
      new RegExp(
        /^event \d+ \(request RequestVote S\d -> S\d .*\), at 0\.\d+ s of the /.source +
          /test's time, never ended: the run was stopped after 700ms of real time/.source,
      ),
    );
    const log = readFileSync(join(cwd, spun[0]!.log!), "utf8");
    expect(log).toContain("VOTE");
    const place = String.raw`RequestVote \(.*spins\.mjs:15:\d+\)`;
    expect(log).toMatch(
      new RegExp(
        String.raw`\nevent \d+ \(request RequestVote S\d -> S\d .*\), at .* never ended.*; ` +
          String.raw`its code was at ${place}\n` +
          String.raw`    at ${place}\n`,
      ),
    );
    expect(log).toContain("\ntrace hash: none\n");
    const replayed = await execute(["replay", spun[0]!.log!, "-T", "700ms"], { cwd });
    expect(replayed.stdout).toContain("A new run with the same seed and the same failure");
  });

  const onRealClock = async (raft: string, runs: number, ...args: string[]) => {
    const command = [
      "TestBasicAgree2B",
      "-n",
      `${runs}`,
      "-p",
      `${runs}`,
      "--clock",
      "real",
      "--raft",
      raft,
      "--json",
      "-",
      ...args,
    ];
    const { stdout } = await start(command);
    const failed = runLines(stdout).filter(({ outcome }) => outcome !== "pass");
    expect(runLines(stdout)).toHaveLength(runs);
    expect(failed.length).toBeGreaterThan(0);
    expect(failed.length).toBeLessThan(runs);
    return failed;
  };

  it("that calls process.exit on the real clock does not end the shared thread", async () => {
    for (const { outcome, reason, place } of await onRealClock(fixtures.exits, 8, "--seed", "5")) {
      expect(outcome).toBe("crash");
      expect(reason).toMatch(
        /^S\d called process\.exit\(7\): a server must run until it is killed$/,
      );
      expect(place).toMatch(/exits\.mjs:16:\d+/);
    }
  });

  it("with an endless loop on the real clock fails no run that shares its thread", async () => {
    const failed = await onRealClock(fixtures.spins, 4, "--seed", "6", "-T", "3s");
    expect(failed).toHaveLength(1);
    expect(failed[0]!.outcome).toBe("timeout");
    expect(failed[0]!.reason).toMatch(
      /^event \d+, at .* never ended: .*; its code was at .*spins\.mjs:\d+:\d+/,
    );
  });

  it("that throws fails its runs", async () => {
    const args = ["TestBasicAgree2B", "-n", "2", "--raft", fixtures.throws];
    const { stdout } = await execute(args);
    expect(stdout).toMatch(/\nS0 threw in MakeRaft: Error: no such Raft \[2 runs\]\n/);
  });

  it("that was compiled has the positions of its source in stacks", async () => {
    const cwd = newDirectory();
    // Line 3 of the module is line 12 of its source.
    const map = { version: 3, sources: ["my-raft.ts"], names: [], mappings: ";;AAWA" };
    const encoded = Buffer.from(JSON.stringify(map)).toString("base64");
    const comment = `//# sourceMappingURL=data:application/json;base64,${encoded}`;
    writeFileSync(
      join(cwd, "my-raft.mjs"),
      `export const makeRaft = () => {\n\nthrow new Error("in line 3");\n};\n${comment}\n`,
    );
    const args = ["TestBasicAgree2B", "-n", "1", "--raft", "my-raft.mjs", "-o", "logs"];
    await execute(args, { cwd });
    expect(readFileSync(join(cwd, "logs", "TestBasicAgree2B_0.log"), "utf8")).toMatch(
      /my-raft\.ts:12:\d+/,
    );
  });

  it.each(["virtual", "real"])(
    "that prints on the %s clock has its output in the log, and not in the JSON lines",
    async (clock) => {
      const cwd = newDirectory();
      const args = `TestBasicAgree2B -n 2 -a -o logs --clock ${clock} --json -`.split(" ");
      const { stdout } = await start([...args, "--raft", fixtures.prints], { cwd });
      expect(runLines(stdout)).toHaveLength(2);
      expect(stdout).not.toContain("printed");
      expect(readFileSync(join(cwd, "logs", "TestBasicAgree2B_0.log"), "utf8")).toMatch(
        /^\d{6} INFO S2 #\d+ printed by a run$/m,
      );
    },
  );
});
