// Observes what each option does in a command: when it is given to a run, to the replay of
// a log and to a suite of kept logs, and when a log or a printed command restores it. Options that
// do not get in each other's way share a command.

import { cpSync, existsSync, mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { describe, expect, it } from "vitest";
import { has } from "../../../../scripts/programs.mjs";
import {
  namesWithRole,
  type SubjectKind,
  scopes,
  settingRoles,
} from "../../../options/src/scopes.ts";
import { flagOf, type OptionName, optionNames } from "../../../options/src/table.ts";
import { shQuote } from "../../../system/src/shell.ts";
import { project } from "../../../system/test/support/project.ts";
import { bin, environment, logsIn, type RunLine, runLines } from "../support/command.ts";
import { execute } from "../support/in-process.ts";
import { commandStart } from "../support/portable.ts";
import { fileOf } from "../support/rafts.ts";

/** Each probe reports what it sees and fails, unless PROBE says `pass` or `hang`. */
const scriptProbe = (marker: string) => `import { test } from "raft-stress/test";
  test("TestProbe", { servers: 1 }, async () => {
    if (process.env.PROBE === "hang") for (;;);
    if (process.env.PROBE !== "pass") throw new Error("${marker} verbose=" + process.env.VERBOSE);
  });`;
const goProbe = (marker: string) => `package probe
import ("flag"; "fmt"; "os"; "strings"; "testing"; "time")
var word, tag, racy = flag.String("word", "", ""), "", false
func TestProbe(t *testing.T) {
  done, start := make(chan bool), time.Now()
  go func() {
    done <- true
  }()
  <-done
  if os.Getenv("PROBE") == "hang" { time.Sleep(time.Hour) }
  if os.Getenv("PROBE") == "pass" { return }
  at := time.Now().UTC().Format("Z07:00 15:04")
  // Some runs have long stalls only while a timer is due.
  defer time.AfterFunc(500*time.Millisecond, func() {}).Stop()
  for i := 0; i < 2000; i++ {
    go func() { done <- true }()
    <-done
    if time.Since(start) > time.Second { fmt.Println("stalled for seconds"); break }
  }
  fmt.Print(strings.Repeat("filler\\n", 2000))
  t.Fatalf("${marker} verbose=%s word=%s tag=%s racy=%v at=%s", os.Getenv("VERBOSE"), *word, tag,
    racy, at)
}`;
const goFiles = (directory: string, marker: string) => ({
  [`${directory}/probe_test.go`]: goProbe(marker),
  [`${directory}/tag_test.go`]: '//go:build extra\n\npackage probe\nfunc init() { tag = "extra" }',
  [`${directory}/race_test.go`]: "//go:build race\n\npackage probe\nfunc init() { racy = true }",
});
const files = {
  "go.mod": "module example.org/probe\ngo 1.23\n",
  ...goFiles("first", "first code"),
  ...goFiles("second", "second code"),
  "first.ts": scriptProbe("first code"),
  "second.ts": scriptProbe("second code"),
  "raft.ts": `import { makeRaft as make } from "@raft-stress/raft";
    export const makeRaft = (env) => { console.log("my raft"); return make(env); };`,
  "probe.sh": `[ "$PROBE" = pass ] && exit
    if [ "$PROBE" = hang ]; then trap 'echo got USR1' USR1; while :; do sleep 0.1; done; fi
    yes filler | head -2000; echo "Error: $1 code verbose=$VERBOSE $2"; exit 1`,
  "other.json": '{ "stats": true, "profiles": { "timed": { "for": "2h" } } }',
};

const subjectArguments: Record<SubjectKind, string[]> = {
  script: ["--tests", "first.ts", "--raft", "built-in"],
  realScript: ["--tests", "first.ts", "--raft", "built-in", "--clock", "real"],
  go: ["--go", "first"],
  realGo: ["--go", "first", "--clock", "real"],
  exec: ["--exec", "sh probe.sh first"],
};

interface Seen {
  readonly exitCode: number | undefined;
  /** Of stdout and stderr. */
  readonly text: string;
  readonly runs: readonly RunLine[];
  readonly logs: readonly string[];
  /** The first log, without its header. */
  readonly output: string;
  readonly header: string;
  /** Reports whether the command has written the file `OUTPUT.EXTENSION`. */
  wrote(extension: string): boolean;
}

interface Effect {
  /** OUTPUT stands for the name of the command's output directory. */
  readonly value?: string;
  readonly group: keyof typeof groups;
  shows(seen: Seen): unknown;
}

/** What the probe does in each group. */
const groups = {
  main: "fail",
  reports: "fail",
  lines: "fail",
  wasm: "fail",
  profile: "fail",
  clock: "fail",
  loop: "fail",
  failFast: "fail",
  bail: "fail",
  shard: "fail",
  dryRun: "fail",
  pass: "pass",
  until: "pass",
  hang: "hang",
};

const prints = (group: Effect["group"], value: string | undefined, text: RegExp): Effect => ({
  group,
  ...(value && { value }),
  shows: ({ output }) => text.test(output),
});
const says = (group: Effect["group"], value: string | undefined, pattern: RegExp): Effect => ({
  ...prints(group, value, pattern),
  shows: ({ text }) => pattern.test(text),
});
const writes = (group: Effect["group"], extension: string): Effect => ({
  group,
  value: `OUTPUT.${extension}`,
  shows: ({ wrote }) => wrote(extension),
});
const makesRuns = (group: Effect["group"], value: string | undefined, count: number): Effect => ({
  ...prints(group, value, /^/),
  shows: ({ runs }) => runs.length === count,
});

/** An option that needs more than these probes names the test that observes it. */
const effects: Record<OptionName, Effect | string> = {
  workers: says("reports", "2", / · 2 at a time/),
  iter: makesRuns("reports", "2", 2),
  sequential: "../../runner/test/jobs/order",
  loop: { group: "loop", shows: ({ runs }) => runs.length > 3 },
  watch: "commands/watch.slow",
  growth: says("loop", "2", /multiplied by 2/),
  shard: makesRuns("shard", "1/3", 1),
  loadLimit: "subjects/exec/exec.slow",
  raft: prints("main", "raft.ts", /my raft/),
  kv: "command.slow",
  tests: {
    group: "main",
    value: "second.ts",
    shows: ({ header }) => /^reason.*second/m.test(header),
  },
  clock: { group: "clock", value: "real", shows: ({ header }) => /^clock: real/m.test(header) },
  race: {
    group: "main",
    shows: ({ output, header }) => /racy=true|^schedule: .* instants/m.test(header + output),
  },
  skipInvariants: "options/skip-invariants.slow",
  timeout: { group: "hang", value: "1s", shows: ({ header }) => /^reason: .*\b1s\b/m.test(header) },
  go: prints("main", "second", /second code/),
  tags: prints("main", "extra", /tag=extra/),
  testArgs: prints("main", "-word=hello", /word=hello/),
  goNames: says("main", "Term=Epoch", /no method or field Epoch/),
  engine: { group: "wasm", value: "wasm", shows: ({ header }) => /^engine: wasm/m.test(header) },
  plan: "subjects/go/go-short-plans.slow",
  workloads: "subjects/go/go-server-workloads.slow",
  checkState: "subjects/go/go-state.slow",
  checkFields: "subjects/typescript/replicas.slow",
  assertions: "subjects/go/go-assertions.slow",
  schedules: {
    group: "main",
    value: "stalls",
    shows: ({ runs }) => runs.every(({ schedule }) => /stall/.test(schedule!)),
  },
  slowLines: says("lines", "probe_test.go:7=5ms", /Slow line probe_test.go:7/),
  maxStall: prints("main", "5s", /stalled for seconds/),
  startTime: prints("main", "07:31", /at=Z 07:31/),
  shuffle: "subjects/go/go-test-order.slow",
  testOrder: "subjects/go/go-test-order.slow",
  repeat: "subjects/go/go-test-order.slow",
  vet: "subjects/go/go-clean-runs.slow",
  codeHooks: "debugging/plain-go.slow",
  fastMachine: "results/evidence.slow",
  coverprofile: writes("profile", "profile"),
  exec: prints("main", "sh probe.sh second $0", /second code/),
  shell: prints("main", undefined, /verbose=\S* \/bin\/sh/),
  failOnFlaky: "subjects/exec/runners/real-runners",
  before: { ...writes("main", "built"), value: "touch $RAFT_STRESS_OUTPUT.built" },
  timeoutSignal: "subjects/process/stopping.slow",
  grace: "subjects/process/stopping.slow",
  keepHung: "subjects/process/stopping.slow",
  logLimit: { group: "reports", value: "4KB", shows: ({ output }) => output.length < 5000 },
  seed: { group: "reports", value: "abc", shows: ({ text }) => /seed 0+abc/.test(text) },
  checkDeterminism: "commands/replay-settings.slow",
  failFast: makesRuns("failFast", undefined, 1),
  bail: makesRuns("bail", undefined, 1),
  maxFailures: makesRuns("loop", "5", 5),
  for: says("loop", "1h", /for 1h/),
  until: makesRuns("until", "50%@90%", 4),
  require: says("pass", "1%@95%", /Not shown: 1%@95%/),
  strict: "commands/replay-settings.slow",
  output: writes("bail", "other"),
  resume: "sessions/resume.slow",
  verbose: { group: "main", shows: ({ header, output }) => /verbose=1/.test(header + output) },
  archive: { group: "pass", shows: ({ logs }) => logs.length === 3 },
  maxLogs: { group: "loop", value: "1", shows: ({ logs }) => logs.length === 1 },
  timing: says("reports", undefined, /User/),
  stats: says("failFast", undefined, /Rate \(95%\)/),
  coverage: "subjects/typescript/coverage/coverage.slow",
  report: "subjects/go/shrinking/lines.slow",
  explainBudget: "subjects/typescript/user-tests/command.slow",
  json: writes("pass", "other.jsonl"),
  junit: writes("reports", "xml"),
  summary: writes("reports", "md"),
  history: writes("reports", "history"),
  accepted: "commands/accept.slow",
  reporter: says("reports", "github", /^::error/m),
  progress: "reports/panel.slow",
  color: { group: "bail", value: "always", shows: ({ text }) => text.includes("\u001b[") },
  quiet: { group: "failFast", shows: ({ text }) => !text.includes(" × ") },
  slow: "subjects/exec/exec.slow",
  redis: "sessions/remote/serve.slow",
  config: says("shard", "other.json", /Rate \(95%\)/),
  profile: says("shard", "timed", /for 2h/),
  dryRun: says("dryRun", undefined, /^would execute/m),
};

const observed = optionNames.flatMap((name) => {
  const effect = effects[name];
  return typeof effect === "string" ? [] : { name, ...effect };
});

it("the other options are in the tests that the list names", () => {
  for (const [name, test] of Object.entries(effects)) {
    if (typeof test !== "string") continue;
    const text = readFileSync(fileOf(`packages/cli/test/${test}.test.ts`), "utf8");
    expect.soft(text.includes(flagOf(name as OptionName)) || text.includes(name), name).toBe(true);
  }
});

function probes(subject: SubjectKind) {
  const cwd = project(files);
  let commands = 0;
  /** A string is a line for the shell. */
  async function see(args: readonly string[] | string, PROBE: string): Promise<Seen> {
    const out = `out${++commands}`;
    const env = { PROBE, RAFT_STRESS_OUTPUT: out, RAFT_STRESS_JSON: `${out}.jsonl` };
    const { stdout, stderr, exitCode } =
      typeof args === "string"
        ? await execa("sh", ["-c", args], { cwd, env: { ...environment, ...env }, reject: false })
        : await execute(
            args.map((word) => word.replace(/OUTPUT(?=\.(?!built))/, out)),
            { cwd, env },
          );
    const read = (path: string) => (existsSync(path) ? readFileSync(path, "utf8") : "");
    const directory = join(cwd, out);
    const logs = existsSync(directory) ? logsIn(directory).map((log) => join(directory, log)) : [];
    const [, header = "", output = ""] = /(.*?)\n\n(.*)/s.exec(read(logs[0] ?? "")) ?? [];
    const runs = runLines(read(`${directory}.jsonl`));
    const wrote = (extension: string) => existsSync(`${directory}.${extension}`);
    return { exitCode, text: `${stdout}\n${stderr}`, runs, logs, header, output, wrote };
  }
  const keep = (log: string) => {
    const kept = join(cwd, `kept${commands}`);
    mkdirSync(kept);
    cpSync(log, join(kept, "probe.LOG"));
    return kept;
  };
  return { see, keep, run: [...subjectArguments[subject], "TestProbe"] };
}

function expectEffects(seen: Seen, expected: typeof observed, where: string, isShown = true) {
  const wrong = expected.filter(({ shows }) => !!shows(seen) !== isShown).map(({ name }) => name);
  expect.soft(wrong, `${where}\n${seen.text}\n${seen.header}`).toEqual([]);
}

const programs = { script: [], realScript: [], go: ["go", "cc"], realGo: ["go", "cc"], exec: [] };

/**
 * The groups that each subject gives to every command, and those that it only gives to a run, whose
 * log must restore them. Any other group takes the same path as for --exec.
 */
const groupsOf: readonly [SubjectKind, everywhere: string[], inRun: string[]][] = [
  ["script", ["main"], ["clock"]],
  ["go", ["main", "lines"], ["wasm", "profile", "clock"]],
  ["realGo", [], ["main"]],
  ["exec", Object.keys(groups), []],
];

for (const [subject, everywhere, inRun] of groupsOf)
  describe.runIf(has("coreutils", ...(programs[subject] as "go"[])))(subject, () => {
    const { see, keep, run } = probes(subject);
    const settings = namesWithRole(settingRoles, subject);
    // The clock is already real, and a profile needs the virtual one.
    const idle: string[] = /real/.test(subject) ? ["clock", "coverprofile"] : [];
    // It needs `go test` as the command: see subjects/exec/runners/go-test.slow.test.ts.
    if (subject === "exec") idle.push("race");
    const applying = observed.filter(
      ({ name }) => scopes[name].subjects.includes(subject) && !idle.includes(name),
    );
    let plain: Promise<Seen> | undefined;
    const withoutOptions = () => (plain ??= see([...run, "-n", "3"], "fail"));

    it("shows no effect without the options", async () => {
      expectEffects(
        await withoutOptions(),
        applying.filter(({ name }) => name !== "archive" && name !== "logLimit"),
        "run",
        false,
      );
    });

    for (const [group, probe] of Object.entries(groups)) {
      const members = applying.filter((each) => each.group === group);
      const restored = members.filter(({ name }) => settings.includes(name));
      if (members.length === 0 || ![...everywhere, ...inRun].includes(group)) continue;
      const isEverywhere = everywhere.includes(group);

      it(members.map(({ name }) => flagOf(name)).join(" "), async () => {
        const log = (await withoutOptions()).logs[0]!;
        const count = group === "until" ? [] : ["-n", group === "hang" ? "1" : "3"];
        const replays = { replay: ["replay", log], suite: ["replay", keep(log)] };
        const starts = { run, ...(isEverywhere && replays) };
        let first: Seen | undefined;
        for (const [command, words] of Object.entries(starts)) {
          const given = members.filter(({ name }) =>
            scopes[name].commands.includes(command as "run"),
          );
          const args = given.map(({ name, value }) => flagOf(name) + (value ? `=${value}` : ""));
          // A second --tests would add its file, and a second --go its package.
          const isReplaced =
            command === "run" && given.some(({ name }) => flagOf(name) === words[0]);
          const seen = await see([...words.slice(isReplaced ? 2 : 0), ...count, ...args], probe);
          expectEffects(seen, given, `given to ${command}`);
          first ??= seen;
        }
        if (restored.length === 0) return;
        const own = first!.logs[0]!;
        const printed = /^replay: (.*)/m.exec(first!.header)![1]!;
        const line = printed.replace(new RegExp(commandStart), `node ${shQuote(bin)}`);
        expectEffects(await see(line, probe), restored, printed);
        expectEffects(await see(["replay", own], probe), restored, "restored by replay");
        if (!isEverywhere) return;
        const kept = await see(["replay", keep(own), "-n", "1"], probe);
        expectEffects(kept, restored, "restored by a suite");
      });
    }
  });
