import { performance } from "node:perf_hooks";
import process from "node:process";
import {
  explain,
  explainRun,
  explanationLines,
  type Repeat,
  withServiceStory,
} from "@raft-stress/checks/explain";
import type { KvModule } from "@raft-stress/kv/api";
import type { MakeRaft } from "@raft-stress/raft/api";
import type { IterationResult } from "@raft-stress/results";
import {
  checkedFields,
  type Failure,
  failureAt,
  formatSeed,
  invariantOf,
  type Job,
  type OtherFailure,
  type Outcome,
  type ThrownFailure,
  withFindings,
} from "@raft-stress/results";
import type { TraceLevel } from "@raft-stress/timeline/trace";
import { describeSchedule, drawSchedule } from "./adversary/schedule.ts";
import { logText } from "./failure-text.ts";
import { type Pass, type PassOptions, runPass } from "./run-pass.ts";
import type { RunSettings } from "./run-types.ts";
import { beyondTests } from "./scenarios/beyond/index.ts";
import { kvTests } from "./scenarios/kv/index.ts";
import { labTests } from "./scenarios/lab/index.ts";
import { clusterSize, type LabTest } from "./scenarios/lab/lab-test.ts";
import { paperTests } from "./scenarios/paper/index.ts";
import { HarnessFault } from "./sim/errors.ts";
import {
  describeDifference,
  describeOtherRuns,
  Journal,
  JournalComparison,
} from "./sim/journal.ts";
import { simulationSeed } from "./sim/random.ts";
import { EventReporter } from "./sim/run-observer.ts";
import type { Simulation } from "./sim/simulation.ts";
import { checkSimulationLimits } from "./simulation-limits.ts";

/** The implementation under test in the key/value service tests. */
export interface ServiceImplementation extends KvModule {
  /** The Raft underneath the service. Defaults to the one that the Raft tests use. */
  readonly makeRaft?: MakeRaft;
}

/**
 * Runs one test once on a new cluster. Errors of the implementation are returned in the result; a
 * rejection means a bug in the harness. On the virtual clock a failed run is executed again, to
 * confirm that the failure repeats and to write the log.
 */
export async function runIteration(
  job: Job,
  makeRaft: MakeRaft,
  settings: RunSettings,
  kv: ServiceImplementation = {},
): Promise<IterationResult> {
  return runTest(findTest(job.test), job, makeRaft, settings, kv);
}

/** Like `runIteration`, for a test that need not be a built-in one. */
export async function runTest(
  given: LabTest,
  job: Job,
  makeRaft: MakeRaft,
  settings: RunSettings,
  kv: ServiceImplementation = {},
  repeatsLeft = 3,
): Promise<IterationResult> {
  const seed = simulationSeed(job);
  const plan = job.plan ?? settings.plan;
  // Forks and omitted steps change a run, but not its plan.
  const test = given.withPlan?.(formatSeed({ high: seed.high, low: seed.low }), plan) ?? given;
  const raftOf = ({ service }: LabTest) => (service && kv.makeRaft) ?? makeRaft;
  const startMs = performance.now();
  const startCpu = settings.measureCpu ? process.cpuUsage() : undefined;
  const servers = clusterSize(test.servers, seed);
  const schedule = settings.checks === "race" ? drawSchedule(seed, servers) : undefined;
  let sharedChanges = false;
  const pass: RunPass = async (traceLevel, options) => {
    const input = { test, seed, schedule, makeRaft: raftOf(test), kv };
    const result = await runPass(input, { ...settings, traceLevel }, options);
    sharedChanges ||= result.sharedChanges;
    return result;
  };

  const { first, difference } = await runFirstPass(settings, pass);
  const realMs = performance.now() - startMs;
  const cpu = startCpu === undefined ? undefined : process.cpuUsage(startCpu);
  // A search makes its own runs fail, and a debugger stops them early.
  const isOrdinary =
    seed.steps === undefined && settings.confirmFailures !== false && !settings.stopAtEvent;
  if (isOrdinary)
    await checkSimulationLimits(first, (revealedPath) => pass("none", { revealedPath }));
  const { outcome, failure: found, log } = await conclude(first, difference, settings, pass);
  // Repeat a run whose servers shared changes of built-in objects: the sandbox now isolates them.
  if (sharedChanges && repeatsLeft > 0)
    return runTest(given, job, makeRaft, settings, kv, repeatsLeft - 1);
  const { recordTimeline, confirmFailures = true } = settings;
  const hasStory = found && test.service && recordTimeline && confirmFailures;
  const failure = hasStory ? await withServiceStory(found, recordTimeline) : found;
  const { simulation, counts, monitor, excused, goals, unreadable } = first;
  // A reduced seed leaves out faults on purpose, and another plan need not have them.
  const isAsWritten = seed.steps === undefined && (plan === undefined || test.plan === undefined);
  const requires = isAsWritten
    ? test.requires
    : monitor?.hasSkippedCrashes && (["restarts"] as const);
  const required = requires && monitor?.requiredCounts(requires);
  return {
    job,
    outcome,
    seconds: counts.seconds,
    realMs,
    ...(cpu === undefined ? {} : { userMs: cpu.user / 1000, systemMs: cpu.system / 1000 }),
    servers,
    rpcs: counts.rpcs,
    bytes: counts.bytes,
    commands: counts.commands,
    events: simulation.events,
    traceHash: simulation.hash.toString(),
    ...(monitor === undefined
      ? {}
      : { checkCounts: monitor.checkCounts(), coverage: monitor.coverage.values() }),
    ...(required && { required }),
    ...(test.plan !== undefined && { plan: test.plan }),
    ...(goals === undefined ? {} : { goals }),
    ...(unreadable.length === 0 ? {} : { unreadable }),
    ...(failure === undefined ? {} : { failure }),
    ...(schedule === undefined ? {} : { schedule: describeSchedule(schedule) }),
    ...(excused === undefined ? {} : { excused: excused.reason }),
    ...(log === undefined ? {} : { log }),
    ...(settings.record ? { entries: simulation.trace.entries } : {}),
  };
}

type RunPass = (traceLevel: TraceLevel, options?: PassOptions) => Promise<Pass>;

/**
 * Executes the run. With `checkDeterminism`, executes it again and describes the first difference.
 * The first pass records text only if the run cannot be repeated or its log is always returned.
 */
async function runFirstPass(
  settings: RunSettings,
  pass: RunPass,
): Promise<{ first: Pass; difference: string[] | undefined }> {
  const recordsFirstPass =
    settings.clock === "real" || settings.archive || settings.stopAtEvent !== undefined;
  const level = settings.record ? "trace" : recordsFirstPass ? settings.traceLevel : "none";
  const observer =
    settings.beforeEvent === undefined ? undefined : new EventReporter(settings.beforeEvent);
  if (!settings.checkDeterminism || settings.clock === "real")
    return { first: await pass(level, { observer }), difference: undefined };
  if (observer !== undefined) await pass("none", { observer });
  const journal = new Journal();
  const first = await pass(settings.traceLevel, { observer: journal });
  return { first, difference: await differenceOf(journal, pass) };
}

/** Repeats the run and describes the first difference; undefined if there is none. */
async function differenceOf(first: Journal, pass: RunPass): Promise<string[] | undefined> {
  const second = new JournalComparison(first);
  await pass("none", { observer: second });
  const { divergence } = second;
  if (divergence?.effect === undefined)
    return divergence && describeDifference(first, divergence, undefined);
  const { position } = divergence;
  const third = new Journal(position);
  await pass("none", { observer: third });
  if (third.effect(position) === first.effect(position))
    return describeDifference(first, divergence, third.effectAt(position));
  // The difference did not reproduce. Compare the third pass with a fourth instead.
  const fourth = new JournalComparison(third);
  await pass("none", { observer: fourth });
  return (
    describeOtherRuns(third, fourth.divergence) ?? describeDifference(first, divergence, undefined)
  );
}

interface Conclusion {
  readonly outcome: Outcome;
  readonly failure: Failure | undefined;
  readonly log: string | undefined;
}

async function conclude(
  first: Pass,
  difference: readonly string[] | undefined,
  settings: RunSettings,
  pass: RunPass,
): Promise<Conclusion> {
  const { outcome, failure, simulation } = first;
  if (difference !== undefined) return nondeterministic(first, difference);
  if (failure === undefined)
    return {
      outcome,
      failure,
      log: settings.archive ? logText(simulation.trace, settings.traceLevel) : undefined,
    };
  if (settings.confirmFailures === false) return { outcome, failure, log: undefined };
  if (settings.record) {
    const repeat: Repeat = (options) => pass("none", options);
    const { entries } = simulation.trace;
    const found = await explainRun(failure, entries, repeat, settings.recordTimeline);
    const explained = withLoggedExplanation(found, simulation);
    return { outcome, failure: explained, log: logText(simulation.trace, settings.traceLevel) };
  }
  if (settings.clock === "real" || settings.stopAtEvent !== undefined)
    return { outcome, failure, log: logText(simulation.trace, settings.traceLevel) };

  const replay = await pass("trace", {
    isReplay: true,
    diskAt: invariantOf(failure)?.evidence.map(({ event }) => event) ?? [],
  });
  const hash = simulation.hash.toString();
  const replayHash = replay.simulation.hash.toString();
  if (hash === replayHash) {
    const seen = replay.failure ?? failure;
    const explanation = explain(seen, replay.simulation.trace.entries);
    const explained = withLoggedExplanation(withFindings(seen, { explanation }), replay.simulation);
    const text = logText(replay.simulation.trace, settings.traceLevel);
    const log = `${text}replayed once: the same run, trace hash ${hash}\n`;
    return { outcome, failure: explained, log };
  }
  const events = `${simulation.events} events, then ${replay.simulation.events}`;
  return nondeterministic(first, [
    "the run failed, but its replay from the same seed was a different run (trace hash " +
      `${hash}, then ${replayHash}; ${events})`,
    `the failure was: ${failure.reason}`,
    "--check-determinism shows the first event that differs",
  ]);
}

/** Adds a failure's explanation to the log, and the field that its check has read. */
function withLoggedExplanation(failure: ThrownFailure, { trace }: Simulation): Failure {
  const { explanation } = failure.findings;
  if (explanation === undefined) return failure;
  trace.labLines.push(...explanationLines(explanation).map((line) => `      ${line}`));
  // With inspect(), a timeline has these fields whatever the Raft calls its own.
  const isInspected = trace.entries.some(({ detail }) => detail?.kind === "state");
  const field = isInspected && failure.symptom && checkedFields[failure.symptom.kind]?.name;
  return field ? { ...failure, observed: { field } } : failure;
}

function nondeterministic(first: Pass, explanation: readonly string[]): Conclusion {
  const cause = "the same seed produced a different run";
  const { simulation } = first;
  const isFrame = (line: string) => /^ +at .*:\d+:\d+\)?$/.test(line);
  const frames = explanation.filter(isFrame);
  const detected: OtherFailure = {
    kind: "other",
    id: { check: "determinism" },
    cause,
    reason: `${cause}: ${explanation
      .filter((line) => !isFrame(line))
      .map((line) => line.trim())
      .join("; ")}`,
    stack: frames.length === 0 ? undefined : frames.join("\n"),
  };
  const failure = failureAt(detected, { atMs: simulation.nowMs, event: simulation.events });
  const log = [
    ...simulation.trace.labLines,
    ...explanation,
    "",
    "the last events of the first run:",
    ...first.lastEvents,
    "",
  ].join("\n");
  return { outcome: "nondeterministic", failure, log };
}

const allTests: readonly LabTest[] = [...labTests, ...beyondTests, ...paperTests, ...kvTests];

function findTest(name: string): LabTest {
  const test = allTests.find((test) => test.name === name);
  if (test === undefined) throw new HarnessFault(`no test is called '${name}'`);
  return test;
}
