// Follows each option, in each command and for each kind of subject, from the command line to the
// request that is executed, and through everything that stores or sends it. effects.slow.test.ts
// observes what the request then does.

import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { toServedSubject, withShared, workerArguments } from "../../remote/src/subject.ts";
import { parseLogHeader } from "../../replay/src/log-header.ts";
import { logRequest } from "../../replay/src/log-request.ts";
import { formatLogHeader } from "../../runner/src/results/log-file.ts";
import type { TestSubject } from "../../runner/src/running/subject.ts";
import type { ChosenOptions } from "../../runner/src/settings/chosen.ts";
import { runSettings } from "../../runner/src/settings/run-settings.ts";
import { UserError } from "../../system/src/exit-codes.ts";
import { newDirectory } from "../../system/test/support/project.ts";
import { forCommand, forSubject } from "../src/applicable.ts";
import { commandLineSource, completeOptions, type RawOptions } from "../src/complete.ts";
import { replayCommandFor, runCommand } from "../src/invocation.ts";
import {
  type CommandKind,
  commandKinds,
  type SubjectKind,
  scopes,
  settingsOf,
  subjects,
} from "../src/scopes.ts";
import { choicesOf } from "../src/spec.ts";
import { subjectTypeOf } from "../src/subjects.ts";
import { flagOf, type OptionName, type Options, optionNames, optionTable } from "../src/table.ts";

/** Two Go packages that exist, so that no replay looks for a package that has moved. */
const [goPackage, otherPackage] = ["raft", "labrpc"].map((name) =>
  join(process.cwd(), "examples", "go-lab", name).slice(process.cwd().length + 1),
);

const subjectOptions: Record<SubjectKind, RawOptions> = {
  script: {},
  realScript: { clock: "real" },
  go: { go: goPackage },
  realGo: { go: goPackage, clock: "real" },
  exec: { exec: "check" },
};

const samples: RawOptions = {
  go: otherPackage,
  assertions: "on",
  engine: "wasm",
  skipInvariants: "commit-rule",
  goNames: "Term=Epoch",
  schedules: "stalls",
  slowLines: "raft.go:5=5ms",
  reporter: "line",
  report: false,
  failOnFlaky: false,
};

/** Returns a value that is not the default. A new option needs a sample only if none fits. */
function sampleOf(name: OptionName): unknown {
  const spec = optionTable[name];
  const texts = [choicesOf(spec)?.[1], "sample", "7", "7s", "2/3", "1%@95%", "9KB", "TERM", "7:00"];
  const fitting = [...texts, "07:00"].find((text) => text && spec.parse(text) !== undefined);
  return samples[name] ?? (spec.argument === undefined && !spec.isCounted ? true : fitting);
}

const parsedSample = (name: OptionName) => optionTable[name].parse(String(sampleOf(name)));

/** The option, with those that it needs. */
function valuesOf(name: OptionName): RawOptions {
  const needed = { growth: { loop: true }, shard: { seed: "1" } }[name as "shard"];
  return { ...needed, [name]: sampleOf(name) };
}

const configured = (values: RawOptions) => ({ values, label: String });
const optionsOf = (values: RawOptions) => completeOptions([commandLineSource(values)]).options;

const result = {
  job: { test: "TestInitialElection2A", iteration: 0, seed: "0000000000000001" },
  outcome: "pass",
  seconds: 0,
  realMs: 0,
  traceHash: "",
} as const;
const logFile = join(newDirectory(), "any.log");

/** Writes the header of a log, and reads it. */
function logOf(options: Options) {
  const type = subjectTypeOf(options);
  const settings = runSettings(options, type, undefined);
  const command = { settings, directory: process.cwd(), type };
  const engine = options.engine === "wasm" ? "wasm" : "native";
  const simulation = { engine, go: "go1", version: "1" } as const;
  const isSimulatedGo = options.go !== undefined && options.clock === "virtual";
  const origin = { options: settingsOf(options), ...(isSimulatedGo && { simulation }) };
  return parseLogHeader(formatLogHeader(result, command, origin, ""))!;
}

const logs = Object.fromEntries(
  subjects.map((subject) => [subject, logOf(optionsOf(subjectOptions[subject]))]),
);
const readingLogs: readonly CommandKind[] = ["replay", "suite", "step", "logs"];
const formOf = { suite: "replay", step: "replay", compareResults: "compare" } as const;

/** Takes the steps that a command takes before it opens its tests. */
async function requestOf(
  command: CommandKind,
  subject: SubjectKind,
  values: RawOptions,
  isConfigured = false,
): Promise<ChosenOptions> {
  const source = isConfigured ? configured(values) : commandLineSource(values);
  const named = readingLogs.includes(command) ? {} : subjectOptions[subject];
  const name = formOf[command as "suite"] ?? command;
  const chosen = forCommand(completeOptions([source, configured(named)], name), command);
  if (readingLogs.includes(command))
    return logRequest(logs[subject]!, chosen, logFile, command === "suite");
  return command === "bisect" ? forSubject(chosen) : chosen;
}

const refusalOf = (error: unknown) => {
  if (error instanceof UserError) return error.message;
  throw error;
};

describe.each(commandKinds)("%s", (command) => {
  it.each(subjects)("uses or reports each option for %s", async (subject) => {
    for (const name of optionNames) {
      const request = await requestOf(command, subject, valuesOf(name)).catch(refusalOf);
      const isRefused = typeof request === "string";
      const notices = isRefused ? [{ text: request }] : request.notices;
      const about = notices.filter(({ text }) => `${text} `.includes(`${flagOf(name)} `));
      const said = about.map(({ text }) => text).join();
      // The reason must hold for this subject.
      if (/go$/i.test(subject)) expect(said, name).not.toMatch(/needs --go/);
      if (subject === "script" || subject === "go") expect(said, name).not.toMatch(/real time/);
      if (isRefused) {
        // With a log, only the options that contradict the command are errors.
        if (readingLogs.includes(command)) expect(said, name).toMatch(/does not apply to (a|the) /);
        expect(said, name).not.toBe("");
      } else if (said.includes("has no effect")) {
        // The log's own clock may be the given one.
        if (name !== "clock") expect(request.options[name], name).not.toEqual(parsedSample(name));
        expect(about[0], name).toMatchObject({
          qualifies: scopes[name].isCheck ? "missing" : undefined,
        });
      } else if (
        sampleOf(name) !== false &&
        !(name === "clock" && !scopes.clock.commands.includes(command))
      )
        expect(request.options[name], name).toEqual(parsedSample(name));
    }
  });

  it.for(subjects)("says nothing about configured options for %s", async (subject) => {
    for (const name of optionNames) {
      const request = await requestOf(command, subject, valuesOf(name), true).catch(refusalOf);
      if (typeof request === "string") expect(readingLogs, request).not.toContain(command);
      else expect(request.notices, name).toEqual([]);
    }
  });
});

/** Reads the options of a printed command, whose sample values need no quotes. */
function optionsIn(command: string): RawOptions {
  const words = command.replaceAll(/['"]/g, "").split(" ");
  const values = optionNames.flatMap((name) => {
    const { letter, argument } = optionTable[name];
    if (words.includes(flagOf(name).replace("--", "--no-"))) return [[name, false]];
    const at = words.findIndex((word) => word === flagOf(name) || word === `-${letter}`);
    const rest = words.slice(at + 1);
    // The names of invariants have spaces.
    const value = name === "skipInvariants" ? rest.slice(0, 2).join(" ") : rest[0];
    return at === -1 ? [] : [[name, argument === undefined ? true : value]];
  });
  return Object.fromEntries(values);
}

/**
 * The options on which a run or its verdict depends. This list is independent of the table, so
 * that a wrong role there fails these tests.
 */
const everySetting = ["timeout"] as const;
const scriptSettings = [...everySetting, "raft", "kv", "tests", "skipInvariants"] as const;
const goSettings = [...everySetting, "go", "tags", "testArgs", "before", "race"] as const;
const settings: Record<SubjectKind, readonly OptionName[]> = {
  script: [...scriptSettings, "clock", "race", "checkDeterminism"],
  realScript: scriptSettings,
  go: [
    ...goSettings,
    ...(["clock", "skipInvariants", "goNames", "engine", "plan", "workloads"] as const),
    ...(["assertions", "schedules", "slowLines", "maxStall", "startTime"] as const),
    ...(["checkDeterminism", "coverage", "codeHooks", "fastMachine"] as const),
  ],
  realGo: goSettings,
  exec: [...everySetting, "exec", "shell", "before", "failOnFlaky"],
};

describe.each(subjects)("a setting of %s", (subject) => {
  describe.each(settings[subject])("%s", (name) => {
    const options = optionsOf({ ...subjectOptions[subject], ...valuesOf(name) });
    const expected = { [name]: parsedSample(name) };
    const usual = optionsOf(subjectOptions[subject]);

    it("is in printed commands, and comes back from a log", async () => {
      for (const command of [replayCommandFor(options)("T", "1"), runCommand(["T"], options)])
        expect(optionsOf(optionsIn(command)), command).toMatchObject(expected);
      for (const command of readingLogs) {
        const chosen = completeOptions([], formOf[command as "suite"] ?? command);
        const request = await logRequest(logOf(options), chosen, logFile, command === "suite");
        expect(request, command).toMatchObject({ options: expected, notices: [] });
      }
    });

    it("is named if it overrides a log, which overrides the configuration", async () => {
      const { notices } = await requestOf("replay", subject, valuesOf(name));
      const flag = flagOf(name).replace("--", "--(no-)?");
      expect(notices).toEqual([{ text: expect.stringMatching(`^${flag}.* overrides`) }]);
      const fromFile = await requestOf("replay", subject, valuesOf(name), true);
      const isOpen = name === "before" || (name === "timeout" && /script/i.test(subject));
      expect(fromFile.options[name]).toEqual((isOpen ? options : usual)[name]);
    });

    // Workers get TypeScript tests with the settings of their threads.
    if (/script/i.test(subject)) return;
    it("reaches a worker", () => {
      const typed = optionsIn(workerArguments({ options, patterns: [], directory: "." }));
      const own = completeOptions([commandLineSource(typed)], "worker");
      const sent = JSON.stringify(toServedSubject({} as TestSubject, options, {}));
      expect(own.notices).toEqual([]);
      expect(withShared(own.options, JSON.parse(sent).options)).toMatchObject(expected);
    });
  });
});

it("a worker takes no program or file from serve", () => {
  const own = optionsOf({ exec: "mine" });
  const named = { exec: "a", shell: true, before: "b", go: "c", testArgs: "d", output: "e" };
  expect(withShared(own, { ...own, ...named })).toEqual(own);
});
