import { spawn } from "node:child_process";
import { formatSeconds, withScriptPositions } from "@raft-stress/results";
import type { Debugging, Notifier } from "@raft-stress/runner";
import { notDebuggable, openSession, parseBreakAt, sourceLines } from "@raft-stress/runner";
import { hasSameHashes } from "@raft-stress/runner/results";
import { exitCodes, UserError } from "@raft-stress/system/exit-codes";
import { wholeRun } from "@raft-stress/timeline";
import { hashesOf, selectBuiltIn, subjectOf } from "./built-in-suite.ts";
import { bundle, hasUserCode, implementationFiles } from "./implementation.ts";
import { findUserTests } from "./user-tests.ts";
import type { DebugMessage } from "./workers/debugged.ts";
import { type DebuggedRun, type Ended, runDebugged } from "./workers/debugged-run.ts";

/** Repeats a run in a debugger, or prints it event by event. Returns the exit status. */
export async function debugRun(debugging: Debugging) {
  const { request, breakAt, step, isInteractive, open, printSteps } = debugging;
  const opened = await open(request, true);
  const { options, output, settings } = opened;
  const event = parseBreakAt(breakAt ?? "1");
  if (options.clock === "real") throw notDebuggable();
  const files = implementationFiles(opened);
  if (!step && !hasUserCode(files))
    throw new UserError(
      "replay: --break-at stops in your own code, and this run has the built-in Raft; --step " +
        "works with it",
    );
  const bundles = await bundle(files, opened);
  const selected = await selectBuiltIn(opened, await findUserTests(opened));
  const session = await openSession(opened, selected, subjectOf(opened));
  const { tests, seed } = session;
  if (tests.length > 1)
    throw new UserError(`replay: --break-at and --step need one test, got ${tests.length}`);
  const run = {
    setup: { ...bundles, settings },
    job: { test: tests[0]!.name, iteration: 0, seed },
  };
  if (!step) return stopAt(run, event, output, isInteractive);
  const { result } = await runDebugged(run);
  const origin = { options, ...hashesOf(run.setup) };
  const comparison = request.comment?.({ result, test: 0, log: undefined }, origin);
  if (comparison !== undefined) output.notify(comparison);
  const recorded = await runDebugged({ ...run, scope: wholeRun });
  const hasSameFailure = recorded.result.failure?.cause === result.failure?.cause;
  const isSame = hasSameFailure && hasSameHashes(result, recorded.result);
  if (!isSame)
    output.notify(
      "raft-stress: the hooks that record your code change this run, so these are the events " +
        "of another run",
    );
  const shown = isSame ? result : recorded.result;
  return printSteps({ ...shown, timeline: recorded.timeline! }, event);
}

/**
 * Repeats a run that waits for a debugger before an event, and stops at the first statement of the
 * user's code in that event. In a terminal, also starts `node inspect`. Returns the exit status.
 */
async function stopAt(run: DebuggedRun, event: number, output: Notifier, hasClient: boolean) {
  const end = await runDebugged(run, event, (message) => {
    if (message.type === "stopped") output.notify(stoppedText(message, event));
    else {
      output.notify(waitingText(message, event, hasClient));
      // The debugger uses the terminal until the user quits it.
      if (hasClient) spawn(process.execPath, ["inspect", message.address], { stdio: "inherit" });
    }
  });
  output.notify(endText(end, event));
  return end.result.failure === undefined ? exitCodes.passed : exitCodes.failed;
}

function waitingText(
  { address, atMs }: Extract<DebugMessage, { readonly type: "waits" }>,
  event: number,
  hasClient: boolean,
): string {
  const others = "Chrome (chrome://inspect) and VS Code (Attach to Node Process)";
  return (
    `The run waits before event ${event}, at ${formatSeconds(atMs)}, for a debugger on ` +
    `${address}.\n` +
    (hasClient
      ? `${others} can attach, too.`
      : `Attach one with 'node inspect ${address}'; ${others} work, too.`)
  );
}

function stoppedText(
  { event, frame }: Extract<DebugMessage, { readonly type: "stopped" }>,
  wanted: number,
): string {
  const skipped = event === wanted ? "" : ` (event ${wanted} runs none of your code)`;
  const location = withScriptPositions(frame.trim().replace(/^at (Object\.)?/, "at "));
  // Print the original source lines, because Node's debugger shows only compiled code.
  const [, file = "", line] = /^at (?:.*? \()?(.+):(\d+):\d+/.exec(location) ?? [];
  const lines = sourceLines(file, Number(line));
  return [`Stopped in event ${event}${skipped} ${location}`, ...lines].join("\n");
}

function endText({ result: { events, failure } }: Ended, event: number): string {
  const early = events < event ? `, before event ${event}` : "";
  return failure === undefined
    ? `The run passed after ${events} events${early}.`
    : `The run failed after ${events} events${early}: ${failure.reason}`;
}
