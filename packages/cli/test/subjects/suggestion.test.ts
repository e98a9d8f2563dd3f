import { describe, expect, it } from "vitest";
import { completeOptions, type RawOptions } from "../../../options/src/complete.ts";
import { subjectFor } from "../../../options/src/subjects.ts";
import { suggestNextCommand } from "../../../report/src/outputs/suggestions.ts";
import { count, emptyTally } from "../../../runner/src/results/tally.ts";
import { finished, testInfo } from "../../../runner/test/support/tests.ts";
import { shellWord } from "../../../system/src/shell.ts";
import { catalogue } from "../../../typescript/src/catalogue.ts";
import { execute } from "../support/in-process.ts";
import { commandStart } from "../support/portable.ts";

describe("the next command after clean runs", () => {
  const lab = testInfo("TestBackup2B", "2B");
  const beyond = { ...testInfo("TestPartitions2X", "2X", "beyond"), isBeyond: true };
  const next = async (
    values: RawOptions,
    tests = [lab],
    patterns: readonly string[] = [],
    tally = emptyTally(tests),
  ) => {
    const { options } = completeOptions([{ values, label: (name) => name }]);
    const session = { options, tests, request: { patterns, options, directory: "." } };
    return suggestNextCommand(await subjectFor(options), session, tally)?.command.replace(
      new RegExp(`^${commandStart} `),
      "",
    );
  };

  it("is the next part of the lab for a user's Raft, and then 2X", async () => {
    const raft = "my raft.ts";
    const ofPart = (...parts: readonly string[]) =>
      catalogue.filter(({ part }) => parts.includes(part));
    expect(await next({ raft, iter: "50" }, ofPart("2A"))).toBe(
      `2B -n 50 --raft ${shellWord(raft)}`,
    );
    expect(await next({ raft }, ofPart("2A").slice(0, 1))).toBe(`2A --raft ${shellWord(raft)}`);
    expect(await next({ raft }, ofPart("2A", "2B", "2C"))).toBe(`2D --raft ${shellWord(raft)}`);
    expect(await next({ raft }, ofPart("2D"))).toBe(`2X --raft ${shellWord(raft)}`);
  });

  it("has long stalls for the tests of a Go lab that expect elections", async () => {
    const churn = testInfo("TestReliableChurn2C", "2C");
    expect(await next({ go: "raft" }, [lab, churn])).toBe(
      "--go raft Churn --schedules stalls --max-stall 500ms",
    );
    expect(await next({ go: "raft" }, [lab])).toBeUndefined();
  });

  it("has no stalls if every run fell back to real time", async () => {
    const tests = [testInfo("TestLock", "")];
    const [tally, run] = [emptyTally(tests), finished({})];
    count(tally, { ...run, result: { ...run.result, lostChecks: ["the virtual clock"] } });
    expect(await next({ go: "." }, tests, [], tally)).toBeUndefined();
    count(tally, run);
    expect(await next({ go: "." }, tests, [], tally)).toContain("--max-stall");
  });

  it("adds the tests beyond the lab, then adversarial scheduling, then more runs", async () => {
    expect(await next({ iter: "50", workers: "4" })).toBe("2X -n 50 -p 4");
    expect(await next({}, [lab, beyond], ["2B", "2X"])).toBe("2B 2X -r");
    expect(await next({ race: true }, [beyond], ["2X"])).toBe("2X -n 100 -r");
    const kv = { ...testInfo("TestBasic3A", "3A", "kv"), edition: "kv2024" };
    expect(await next({}, [kv])).toBe("kv2024:3X");
    expect(await next({}, [kv, { ...kv, edition: "kv2025" }])).toBe("kv2024:3X kv2025:3X");
  });

  it("does not depend on a command that an earlier test has executed", async () => {
    expect((await execute(["list", "--raft", "built-in"])).exitCode).toBe(0);
    expect(await next({})).toBe("2X");
  });

  it("is undefined for a replay, the real clock, external tests and other suites", async () => {
    expect(await next({ seed: "1", iter: "1" })).toBeUndefined();
    expect(await next({ clock: "real" })).toBeUndefined();
    expect(await next({ exec: "true" })).toBeUndefined();
    expect(await next({}, [testInfo("TestOther", "1", "other")])).toBeUndefined();
  });
});
