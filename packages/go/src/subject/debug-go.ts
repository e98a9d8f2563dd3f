// `replay --break-at` for a Go test: repeats its run, and stops it in Delve.

import { realpathSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import type { BreakPoint } from "@raft-stress/engine/run/runner";
import { isTesterFile } from "@raft-stress/go-output";
import {
  explainingSteps,
  formatSeconds,
  publicKind,
  type RunFailure,
  shownPath,
  type WrongDelivery,
} from "@raft-stress/results";
import type { Debugging, OpenRequest } from "@raft-stress/runner";
import { parseBreakAt, sourceLines } from "@raft-stress/runner";
import type { RunResult } from "@raft-stress/runner/results";
import { exitCodes, UserError } from "@raft-stress/system/exit-codes";
import { untilInterrupted } from "@raft-stress/system/interrupt";
import { endless, placesOf } from "@raft-stress/timeline";
import { execa } from "execa";
import type { CompiledTests } from "../compile.ts";
import type { GoJob } from "../go-run.ts";
import type { TestKind } from "../kind/test-kind.ts";
import { Delve, type DelveFrame } from "./delve.ts";
import { openGo } from "./go-suite.ts";
import type { Plugins } from "./plugin.ts";
import {
  type GoRuns,
  type GoSuite,
  type Repeat,
  recording,
  repeater,
  timelineOf,
} from "./record-timeline.ts";
import { RecordedRun } from "./recording/recorded-run.ts";

const needsNative =
  "replay: --break-at needs one Go test that runs as a native program on the virtual clock, " +
  "which only Linux can do; for other runs use dlv test";

/**
 * Runs `replay` as usual first, and then debugs the run. Returns the exit status of `replay`.
 * Throws UserError.
 */
export async function debugGo(
  plugins: Plugins,
  { request, breakAt = true, step, isInteractive, open, replay }: Debugging,
) {
  if (step) throw new UserError("replay: --step needs a TypeScript test; for Go, use --break-at");
  const event = breakAt === true ? undefined : parseBreakAt(breakAt);
  const { clock, engine, go } = request.options;
  if (clock === "real" || engine === "wasm") throw new UserError(needsNative);
  if ((await execa("dlv", ["version"], { reject: false })).failed)
    throw new UserError(
      "replay: --break-at needs Delve, and there is no 'dlv' on the PATH: " +
        "go install github.com/go-delve/delve/cmd/dlv@latest",
      exitCodes.notLoaded,
    );
  const results: RunResult[] = [];
  const status = await replay({
    ...request,
    // Turn shrinking off, because it would report another run than the one to debug.
    options: { ...request.options, explainBudget: 0, report: false },
    comment(run, ...rest) {
      results.push(run.result);
      return request.comment?.(run, ...rest);
    },
  });
  if (status >= exitCodes.interrupted) return status;
  const [result] = results;
  if (result === undefined || results.length > 1 || result.external)
    throw new UserError(needsNative);
  if (event === undefined && result.failure === undefined)
    throw new UserError("replay: this run passes, so --break-at needs an event number");
  const again = { ...request, notices: [], loggedCommands: undefined, skipsBefore: true };
  const suite = await openGo(plugins, await open({ ...again, isDebugged: true }), go!);
  try {
    return await untilInterrupted(async (cancelSignal) => {
      cancelSignal.addEventListener("abort", () => void suite.goRuns?.runner.close());
      await stopInDelve(suite, result, event, cancelSignal, isInteractive);
      cancelSignal.throwIfAborted();
      return status;
    });
  } finally {
    await suite.close();
  }
}

async function stopInDelve(
  { goRuns, opened }: GoSuite,
  result: RunResult,
  event: number | undefined,
  cancelSignal: AbortSignal,
  hasClient: boolean,
): Promise<void> {
  if (goRuns?.tests.engine !== "native") throw new UserError(needsNative);
  const { runner, tests, scratch } = goRuns;
  const { job, failure, traceHash } = result;
  const { notify } = opened.output;
  // A run that knows its violation would panic there, instead of waiting for the debugger.
  const { violationAt: _, ...debugged } = result;
  const run = await repeater(goRuns, opened.options, debugged);
  if (traceHash === undefined || (await run({})).traceHash !== traceHash)
    notify("raft-stress: this run is not deterministic, so Delve may see a different run");
  let delve: Delve | undefined;
  let onAttached: (point: BreakPoint) => void;
  const attached = new Promise<BreakPoint>((resolve) => {
    onAttached = resolve;
  });
  const isReported = ["violation", "failed", "race"].includes(publicKind(failure) ?? "");
  const delivery = event === undefined ? failure?.findings.delivery : undefined;
  const kind = runner.kindOf(job.test);
  const ended = run({
    breakAt: delivery?.event ?? (isReported ? kind.breakAt : "end"),
    ...(event !== undefined &&
      (await stopIn(event, kind, run, failure, await hooksFor(goRuns, opened, result, run)))),
    async onBreak(point) {
      delve = await Delve.attach(point.pid);
      onAttached(point);
    },
  });
  cancelSignal.addEventListener("abort", () => void delve?.close());
  try {
    const point = await Promise.race([attached, ended.then(() => undefined)]);
    if (point === undefined)
      throw new UserError(
        event === undefined
          ? "replay: this failure has no source location to stop at: pass an earlier event to " +
              "--break-at"
          : `replay: the run ended before event ${event}`,
      );
    const stop = await findUserFrame(delve!, point, tests, delivery);
    notify(stoppedText({ ...point, event: event ?? (tests.isLab ? point.event : 0) }, stop));
    notify(attachText(delve!.address, stop.frameIndex, hasClient));
    if (hasClient) await runClient(delve!.address, stop.frameIndex, scratch.path);
    else await ended.then(({ stopped }) => stopped ?? notify("The run has ended."));
  } finally {
    await delve?.close();
  }
}

/** The events of a plain test have statements only with code hooks. */
async function hooksFor(goRuns: GoRuns, opened: OpenRequest, result: RunResult, repeat: Repeat) {
  const { job, traceHash, outputHash } = result;
  const hasCodeHooks = opened.options.codeHooks;
  const original = { test: job.test, traceHash, outputHash, hasCodeHooks, repeat };
  const recorded = new RecordedRun(goRuns, original);
  if (!recorded.isPlainTest) return undefined;
  const noCode = await recorded.whyNoCode();
  if (noCode !== undefined) opened.output.notify(`raft-stress: ${noCode.why}`);
  return recorded.jobWith(noCode === undefined);
}

/**
 * Chooses where in an event to stop: at the statement that the report shows, or else at the first
 * that changes a field, or else at the first that was recorded.
 */
async function stopIn(
  event: number,
  kind: TestKind,
  run: Repeat,
  failure: RunFailure | undefined,
  hooks: Partial<GoJob> | undefined,
): Promise<Partial<GoJob>> {
  // The window starts well before the event, because a handler may answer long after it began.
  const recordsWindow = {
    ...recording({ windows: [[Math.max(event - 5000, 0), Math.min(event + 500, endless)]] }),
    ...hooks,
  };
  const timeline = timelineOf(kind, await run(recordsWindow));
  if (timeline === undefined) return { breakAt: event };
  const next = timeline.entries.find((entry) => entry.event >= event);
  if (next === undefined) throw new UserError(`replay: the run ended before event ${event}`);
  if (kind.numbersEventsLater) return { breakAt: { atMs: next.atMs } };
  const entries = timeline.entries.filter((entry) => entry.event === event);
  if (entries.length === 0)
    throw new UserError(`replay: nothing is recorded in event ${event}; the next is ${next.event}`);
  const steps = [...explainingSteps(failure), ...(failure?.findings.story?.steps ?? [])];
  const places = steps.flatMap((it) => (it.event === event ? it.place : []));
  const statements = entries.filter(({ record, stack }) => record && stack !== undefined);
  const cited = statements.findLast((entry) => places?.includes(placesOf(timeline, entry)[0]));
  const { record } = cited ?? statements.find(({ changes }) => changes) ?? statements[0] ?? {};
  // A handler has returned when it answers, so the debugger stops at its beginning. The engine does
  // that for the RPCs of the paper, which have a `detail`.
  const handled = timeline.entries.find(
    ({ goroutine, stack }) => goroutine === next.goroutine && stack !== undefined,
  );
  const chosen = record ?? (next.detail ? undefined : handled?.record);
  return chosen ? { ...recordsWindow, breakAt: { record: chosen } } : { breakAt: event };
}

interface Stop {
  readonly goroutine: number;
  /** The innermost frame in the user's code. `frameIndex` is its index in the stack. */
  readonly frame: DelveFrame | undefined;
  readonly frameIndex: number;
}

/** Continues the process to its breakpoint, and selects a goroutine in the user's code. */
async function findUserFrame(
  delve: Delve,
  point: BreakPoint,
  tests: CompiledTests,
  delivery: WrongDelivery | undefined,
): Promise<Stop> {
  let current = await delve.continue();
  if (delivery !== undefined) {
    const { file, line, goroutine } = delivery;
    await delve.continueTo([{ file, line }], goroutine);
    current = goroutine;
  } else if (point.isBeforeHandler) {
    const userPackages = tests.ownPackages.filter((path) => !isTesterFile(`${path}/file.go`));
    const names = userPackages.map((path) => basename(path).replaceAll(".", "%2e")).join("|");
    await delve.continueInto(`(^|/)(${names})\\.\\(\\*\\w+\\)\\.[A-Z]\\w*$`, current);
  }
  const root = join(realpathSync(tests.root), "/");
  const isInModule = ({ file }: DelveFrame) =>
    file.startsWith(root) && !file.includes("zz_raft_stress");
  const isUserFrame = (frame: DelveFrame) =>
    isInModule(frame) && !(tests.isLab && isTesterFile(frame.file));
  const isTest = (frame: DelveFrame) => isInModule(frame) && frame.file.endsWith("_test.go");
  // After a timeout, the current goroutine is a timer's, and the test runs in the oldest of the
  // others.
  for (const goroutine of [current, ...(await delve.goroutines()).filter((id) => id > 1)]) {
    const stack = await delve.stack(goroutine);
    const frame = stack.find(isUserFrame) ?? stack.find(isTest) ?? stack.find(isInModule);
    if (frame === undefined) continue;
    if (goroutine !== current) await delve.select(goroutine);
    return { goroutine, frame, frameIndex: stack.indexOf(frame) };
  }
  return { goroutine: current, frame: undefined, frameIndex: 0 };
}

function stoppedText({ event, virtualMs, isServer }: BreakPoint, stop: Stop): string {
  const { frame, goroutine, frameIndex } = stop;
  const when = `${event > 0 ? `event ${event}, ` : ""}${formatSeconds(virtualMs)}`;
  const name = frame?.function?.name.split("/").at(-1);
  const location = frame ? ` in ${name} (${shownPath(frame.file)}:${frame.line})` : "";
  return [
    `\nStopped at ${when}${location}: goroutine ${goroutine}, frame ${frameIndex}`,
    ...(frame ? sourceLines(frame.file, frame.line) : []),
    "Virtual time does not advance while the run is stopped.",
    ...(isServer ? ["Delve sees only this server's process. The others wait for it."] : []),
  ].join("\n");
}

function attachText(address: string, frame: number, hasClient: boolean): string {
  const port = address.split(":")[1];
  const launch =
    '{"name": "raft-stress", "type": "go", "request": "attach", "mode": "remote", ' +
    `"port": ${port}, "stopOnEntry": true}`;
  const nextStep = frame === 0 ? "" : `, then: frame ${frame}`;
  return [
    `Delve listens on ${address}${hasClient ? "" : ", until the run ends or you press Ctrl-C"}.`,
    ...(hasClient ? [] : [`  terminal: dlv connect ${address}${nextStep}`]),
    `  VS Code:  ${launch}`,
    `  GoLand:   Run, Edit Configurations, Go Remote, port ${port}`,
  ].join("\n");
}

/** Gives the terminal to Delve's client, until the user quits it. */
async function runClient(address: string, frame: number, directory: string): Promise<void> {
  const commands = join(directory, "delve-commands");
  writeFileSync(commands, `frame ${frame}\n`);
  // Let the client handle Ctrl-C.
  process.removeAllListeners("SIGINT").on("SIGINT", () => {});
  await execa("dlv", ["connect", address, "--init", commands], { stdio: "inherit", reject: false });
}
