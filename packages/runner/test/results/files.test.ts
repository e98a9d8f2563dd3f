import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { completeOptions } from "../../../options/src/complete.ts";
import { parseLogHeader } from "../../../replay/src/log-header.ts";
import { typeScriptType } from "../../../typescript/src/subject-type.ts";
import { formatLogHeader } from "../../src/results/log-file.ts";
import { checkWritable, directoryNameFor, LogStore } from "../../src/results/log-store.ts";
import type { RunResult } from "../../src/results/run-result.ts";
import { runSettings } from "../../src/settings/run-settings.ts";
import { finished } from "../support/tests.ts";

const scratch = mkdtempSync(join(tmpdir(), "raft-stress-files-"));

describe("the directory of the logs", () => {
  it("is named after the time", () => {
    expect(directoryNameFor(new Date(2026, 10, 21, 4, 15, 0))).toBe("20261121_041500");
  });

  it("is created with the first log", () => {
    const directory = join(scratch, "made", "late");
    checkWritable(directory);
    expect(existsSync(join(scratch, "made"))).toBe(false);
    const store = new LogStore(directory);
    expect(existsSync(directory)).toBe(false);
    expect(store.save("TestX_0", { text: "text\n" })).toBe(join(directory, "TestX_0.log"));
    expect(readFileSync(join(directory, "TestX_0.log"), "utf8")).toBe("text\n");
  });

  it("is not that of a command that started in the same second", () => {
    const directory = join(scratch, "20261121_041500");
    const bodyFile = join(scratch, "body");
    writeFileSync(bodyFile, "x".repeat(3_000_000));
    const logs = [1, 2].map(() => new LogStore(directory).save("T_0", { text: "a\n", bodyFile })!);
    expect(logs).toEqual([join(directory, "T_0.log"), join(`${directory}-2`, "T_0.log")]);
    expect(readFileSync(logs[1]!, "utf8")).toHaveLength(3_000_003);
  });

  it("must be a writable directory", () => {
    const file = join(scratch, "file");
    writeFileSync(file, "");
    expect(() => checkWritable(file)).toThrow(
      `--output must be a directory, but '${file}' is a file`,
    );
    expect(() => checkWritable(join(file, "below"))).toThrow(`'${file}' is a file`);
    const readOnly = join(scratch, "read-only");
    mkdirSync(readOnly);
    chmodSync(readOnly, 0o555);
    // The superuser may write anywhere, and Windows ignores the mode of a directory.
    if (process.getuid !== undefined && process.getuid() !== 0)
      expect(() => checkWritable(readOnly)).toThrow("permission denied");
  });
});

describe("a log", () => {
  const { options } = completeOptions([]);
  const session = {
    settings: runSettings(options, typeScriptType, undefined),
    type: typeScriptType,
    directory: "/somewhere",
  };
  const { result } = finished({ outcome: "fail", iteration: 31 });
  const formatLog = (run: RunResult, replay: string, checks?: "race") => {
    const settings = { ...session.settings, ...(checks && { checks }) };
    const header = formatLogHeader(
      run,
      { ...session, settings },
      { options: { raft: "./my raft.mjs" } },
      replay,
    );
    return `${header}${run.log ?? ""}`;
  };

  it("starts with a header that contains what is needed to repeat the run", () => {
    const text = formatLog(
      { ...result, log: "Test (2A): x ...\n000000 TEST start S0\n" },
      "raft-stress TestX --seed 1f -n 1",
    );
    expect(parseLogHeader(text)).toEqual({
      test: "TestInitialElection2A",
      iteration: 31,
      events: 100,
      realMs: 1,
      seed: "000000000000001f",
      options: { raft: "./my raft.mjs", clock: "virtual" },
      lacksBefore: false,
      cause: "the cause",
      directory: "/somewhere",
      readFiles: {},
      variableHashes: {},
      variableSalt: "",
      outputHash: "4a90b52b5cd687f9",
      version: expect.stringMatching(/^\d+\.\d+\.\d+$/),
      outcome: "fail",
      traceHash: "0123456789abcdef",
    });
    expect(text).toContain("\nflags: ");
    expect(text).toContain("\nreason: the reason of 31\n");
    expect(text.endsWith("\n\nTest (2A): x ...\n000000 TEST start S0\n")).toBe(true);
  });

  it("contains the schedule of a run with adversarial scheduling", () => {
    const schedule = "random ties, instants of 5 ms (fair: safety and progress are checked)";
    const text = formatLog({ ...result, schedule, excused: "too\nslow" }, "x", "race");
    expect(parseLogHeader(text)).toMatchObject({ options: { race: true } });
    expect(text).toContain(`\nclock: virtual\nmode: adversarial\nschedule: ${schedule}\n`);
    expect(text).toContain("\nexcused: too slow\n");
  });

  it("has no trace hash if the run was stopped", () => {
    expect(parseLogHeader(formatLog({ ...result, traceHash: "" }, "x"))).toMatchObject({
      traceHash: undefined,
    });
  });

  it.each(["", "hello\n", "raft-stress log, format 1\n"])("is not %j", (text) => {
    expect(parseLogHeader(text)).toBeUndefined();
  });
});
