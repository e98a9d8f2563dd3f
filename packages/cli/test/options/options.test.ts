import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import {
  commandLineSource,
  completeOptions,
  environmentSource,
  misspeltVariables,
  type RawOptions,
} from "../../../options/src/complete.ts";
import { configSources } from "../../../options/src/config-file.ts";
import { optionsDocument } from "../../../options/src/document.ts";
import { optionNames, optionTable } from "../../../options/src/table.ts";
import { traceLevel } from "../../../runner/src/settings/run-settings.ts";
import { wantsColour } from "../../src/terminal/output.ts";

const complete = (values: RawOptions) => completeOptions([commandLineSource(values)]).options;

describe("options", () => {
  it("have the defaults of dstest.py where it has the letter", () => {
    expect(complete({})).toMatchObject({
      workers: 1,
      iter: 10,
      sequential: false,
      loop: false,
      growth: 10,
      archive: false,
      verbose: 0,
      timing: false,
    });
  });

  it("have different letters", () => {
    const letters = optionNames.flatMap((name) => {
      const spec = optionTable[name];
      return [spec.letter, "oppositeLetter" in spec ? spec.oppositeLetter : undefined].filter(
        (letter) => letter !== undefined,
      );
    });
    expect(letters).toEqual([...new Set(letters)]);
    for (const letter of "pnsovarRlgtTxq") expect(letters).toContain(letter);
  });

  it.each<[RawOptions, string]>([
    [{ iter: "0" }, "--iter must be a whole number of at least 1, got '0'"],
    [{ workers: "-1" }, "--workers must be a whole number of at least 1, got '-1'"],
    [{ iter: "x" }, "--iter must be a whole number of at least 1, got 'x'"],
    [{ iter: "1e3" }, "--iter must be a whole number of at least 1, got '1e3'"],
    [
      { for: "5" },
      "--for must be a duration above zero with its unit, such as 90s, 2m or 8h, got '5'",
    ],
    [{ clock: "fast" }, "--clock must be virtual or real, got 'fast'"],
    [
      { seed: "xyz" },
      "--seed must be 1 to 16 hexadecimal digits, or the seed from a replay command, got 'xyz'",
    ],
    [{ until: "1%" }, "--until must be a failure rate and a confidence such as 1%@95%, got '1%'"],
    [
      { require: "0%@95%" },
      "--require must be a failure rate and a confidence such as 1%@95%, got '0%@95%'",
    ],
    [{ growth: "0.5" }, "--growth must be a number of at least 1, got '0.5'"],
    [
      { reporter: "panel,xml" },
      "--reporter must be a list of panel, line, json, junit, github and markdown, got 'panel,xml'",
    ],
    [
      { race: true, clock: "real" },
      "--race needs the virtual clock, but these tests run in real time",
    ],
    [
      { until: "1%@95%", iter: "5" },
      "--until sets the number of runs: use either --until or --iter",
    ],
    [{ growth: "2" }, "--growth needs --loop"],
    [
      { checkDeterminism: true, clock: "real" },
      "--check-determinism needs the virtual clock, but these tests run in real time",
    ],
    [{ exec: "" }, "--exec must be a command line, got ''"],
    [{ exec: "true", go: true }, "--exec and --go both select what to run"],
    [{ exec: "true", raft: "x.mjs" }, "--raft does not apply to --exec"],
    [{ exec: "true", clock: "virtual" }, "--clock virtual does not apply to --exec"],
    [
      { go: true, clock: "real", checkDeterminism: true },
      "--check-determinism needs the virtual clock",
    ],
    [{ exec: "true", logLimit: "1KB" }, "--log-limit must be a size of at least 4KB with its unit"],
    [{ exec: "true", timeoutSignal: "BANG" }, "--timeout-signal must be the name of a signal"],
    [{ loadLimit: "0" }, "--load-limit must be a number above zero"],
    [{ resume: "a", output: "b" }, "--resume a writes to that directory, got --output b"],
    [{ shell: true }, "--shell needs --exec"],
    [{ tags: "x" }, "--tags needs --go"],
  ])("rejects %o: %s", (values, message) => {
    expect(() => complete(values)).toThrow(message);
  });

  it("accepts -r and -R", () => {
    expect(complete({ race: true }).race).toBe(true);
    expect(complete({ race: false }).race).toBe(false);
  });

  it("parses a failure rate and a confidence", () => {
    expect(complete({ until: "0.5%@99.9%" }).until).toEqual({
      rate: 0.005,
      confidence: expect.closeTo(0.999),
      text: "0.5%@99.9%",
    });
  });
});

describe("the sources of options", () => {
  const directory = mkdtempSync(join(tmpdir(), "raft-stress-config-"));
  const file = (name: string, text: string) => writeFileSync(join(directory, name), text);
  file(
    "a.json",
    JSON.stringify({
      iter: 30,
      workers: 3,
      "check-determinism": true,
      profiles: { nightly: { iter: 40, loop: true } },
    }),
  );

  it("takes the first of command line, environment, profile, file and default", async () => {
    const config = await configSources("a.json", "nightly", directory);
    const environment = environmentSource({
      RAFT_STRESS_WORKERS: "7",
      RAFT_STRESS_SEED: "abc",
      RAFT_STRESS_STATS: "",
    });
    const { options, given } = completeOptions([
      commandLineSource({ seed: "def" }),
      environment,
      ...config,
    ]);
    expect(options).toMatchObject({
      seed: "def",
      workers: 7,
      iter: 40,
      loop: true,
      checkDeterminism: true,
      stats: false,
      growth: 10,
    });
    expect([...given].toSorted()).toEqual(["seed"]);
  });

  it("names the source of an invalid value", async () => {
    expect(() => completeOptions([environmentSource({ RAFT_STRESS_ITER: "many" })])).toThrow(
      "RAFT_STRESS_ITER must be a whole number",
    );
    file("bad.json", '{ "iter": "many" }');
    expect(() => completeOptions([environmentSource({})])).not.toThrow();
    expect(misspeltVariables({ RAFT_STRESS_WORKER: "2", RAFT_STRESS_MINE: "3" })).toEqual([
      "RAFT_STRESS_WORKER does not correspond to an option; nearest: RAFT_STRESS_WORKERS",
    ]);
    expect(misspeltVariables({ RAFT_STRESS: "1", RAFT_STRESS_WORKER: "2" })).toEqual([]);
    const sources = await configSources("bad.json", undefined, directory);
    expect(() => completeOptions(sources)).toThrow(
      "bad.json: iter must be a whole number of at least 1, got 'many'",
    );
  });

  it("reads a file with a default name, if there is one", async () => {
    expect(await configSources(undefined, undefined, directory)).toEqual([]);
    file("raft-stress.config.mjs", "export default { stats: true };");
    expect(
      completeOptions(await configSources(undefined, undefined, directory)).options.stats,
    ).toBe(true);
  });

  it("reads JSON with comments and trailing commas, as editors save it", async () => {
    const text = '\uFEFF// nightly runs\r\n{\r\n  "iter": 3, /* , */ "exec": "a // ,}",\r\n}\r\n';
    const pasted = `\`\`\`json\n${text.slice(1)}\`\`\``.replaceAll(/^(?=.)/gm, "> ");
    for (const saved of [text, Buffer.from(text, "utf16le"), pasted]) {
      writeFileSync(join(directory, "comments.jsonc"), saved);
      const sources = await configSources("comments.jsonc", undefined, directory);
      expect(completeOptions(sources).options).toMatchObject({ iter: 3, exec: "a // ,}" });
    }
  });

  it.each<[string, string, string | undefined, string]>([
    ["unknown.json", '{ "iterr": 1 }', undefined, "there is no option 'iterr'; nearest: iter"],
    ["broken.json", "{", undefined, "cannot be read"],
    ["apart.json", '{ "iter": 1 2 }', undefined, "cannot be read"],
    ["wide.mjs", "e\0x\0", undefined, "'wide.mjs' is in UTF-16"],
    ["wide.json", "{\0}\0", undefined, "in UTF-16 without a byte order mark: save it in UTF-8"],
    ["list.json", "[]", undefined, "must contain an object of options"],
    ["inner.json", '{ "config": "x" }', undefined, "there is no option 'config'"],
    [
      "profiles.json",
      '{ "profiles": { "day": {} } }',
      "night",
      "no profile 'night' in profiles.json; it has day",
    ],
  ])("rejects %s with %s", async (name, text, profile, message) => {
    file(name, text);
    await expect(configSources(name, profile, directory)).rejects.toThrow(message);
  });

  it("rejects a file that does not exist", async () => {
    await expect(configSources("nowhere.json", undefined, directory)).rejects.toThrow(
      "configuration file 'nowhere.json' does not exist",
    );
  });
});

describe("docs/reference/options.md", () => {
  it("is up to date (run node packages/cli/scripts/write-options-doc.mjs)", () => {
    expect(
      readFileSync(new URL("../../../../docs/reference/options.md", import.meta.url), "utf8"),
    ).toBe(optionsDocument());
  });
});

describe("environment", () => {
  it.each([
    ["auto", true, {}, true],
    ["auto", false, {}, false],
    ["auto", true, { NO_COLOR: "1" }, false],
    ["auto", true, { NO_COLOR: "" }, true],
    ["auto", false, { FORCE_COLOR: "1" }, true],
    ["auto", true, { FORCE_COLOR: "0" }, false],
    ["auto", false, { FORCE_COLOR: "1", NO_COLOR: "1" }, false],
    ["auto", true, { TERM: "dumb" }, false],
    ["always", false, { NO_COLOR: "1" }, true],
    ["never", true, { FORCE_COLOR: "1" }, false],
  ] as const)("--color %s, terminal %s, %o: %s", (color, isTerminal, environment, expected) => {
    expect(wantsColour(color, isTerminal, environment)).toBe(expected);
  });

  it("RAFT_LOG selects the trace level, and -v raises it by one", () => {
    expect(traceLevel(undefined, 0)).toBe("debug");
    expect(traceLevel("none", 0)).toBe("none");
    expect(traceLevel("none", 1)).toBe("debug");
    expect(traceLevel("debug", 5)).toBe("trace");
    expect(() => traceLevel("all", 0)).toThrow("RAFT_LOG must be none, debug or trace, got 'all'");
  });
});

it("gives Go's drivers a plan with plain spaces", () => {
  const values = { go: ".", plan: "\uFEFFservers:3\u00A0elect:0\r\n\uFEFFsubmit:2\r\n" };
  const { options } = completeOptions([{ values, label: (name) => name }]);
  expect(options.plan).toBe("servers:3 elect:0 submit:2");
});
