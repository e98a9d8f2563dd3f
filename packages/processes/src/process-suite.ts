import { closeSync, openSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { Backend, Frontend, OpenRequest, Suite } from "@raft-stress/runner";
import { Scratch } from "@raft-stress/runner";
import type { TestInfo } from "@raft-stress/runner/jobs";
import type { Settings } from "@raft-stress/runner/settings";
import { exitCodes, UserError } from "@raft-stress/system/exit-codes";
import { execa } from "execa";
import { ExternalExecutor } from "./external-executor.ts";
import { keepBinary } from "./kept-binary.ts";
import { descriptor } from "./run-process.ts";
import { shellWords } from "./shell.ts";
import type { ProcessTarget } from "./target.ts";

/** Runs the command of --before. Throws UserError with its output if it fails. */
export async function prepareProcesses({ options, request, output }: OpenRequest): Promise<void> {
  const { dryRun, before } = options;
  const { loggedCommands: line } = request;
  if (line !== undefined && dryRun) output.print(line);
  else if (line !== undefined) output.notify(`raft-stress: ${line}`);
  if (before === undefined || request.skipsBefore) return;
  const { exitCode, all } = await runShell(before, request.directory);
  if (exitCode !== 0)
    throw new UserError(`--before: '${before}' failed${all && `:\n${all}`}`, exitCodes.notLoaded);
}

/** The output goes to a file, because a process in the background would keep a pipe open. */
async function runShell(command: string, cwd: string) {
  const scratch = new Scratch();
  const file = join(scratch.path, "output");
  const output = descriptor(openSync(file, "w"));
  try {
    const stdio = ["ignore", output, output] as const;
    const shell = process.platform === "win32";
    const [program, ...args] = shell ? [command] : shellWords(command);
    const { exitCode } = await execa(program!, args, { cwd, shell, stdio, reject: false });
    return { exitCode, all: readFileSync(file, "utf8").trimEnd() };
  } finally {
    closeSync(output);
    scratch.remove();
  }
}

/** Returns the suite for a target whose runs are subprocesses on the real clock. */
export function processSuite(
  opened: OpenRequest,
  target: ProcessTarget,
  scratch: Scratch,
  select: () => Promise<readonly TestInfo[]>,
): Suite {
  const options: Settings = { ...opened.options, clock: "real" };
  let executor: ExternalExecutor | undefined;
  return {
    opened: {
      ...opened,
      options,
      settings: { ...opened.settings, clock: "real" },
      maxWorkers: undefined,
    },
    subject: target.subject,
    select,
    async start({ request }, order, keepDirectory) {
      const firstIteration = request.iteration ?? 0;
      const parts = { options, target, scratch, order, keepDirectory, firstIteration };
      executor = new ExternalExecutor(parts);
      return backend(
        { ...options, ...target.settings },
        request.directory,
        target,
        executor,
        opened,
      );
    },
    async close() {
      await executor?.close();
      target.places?.close();
      scratch.remove();
    },
  };
}

function backend(
  options: Settings,
  directory: string,
  { keep }: ProcessTarget,
  executor: ExternalExecutor,
  { commandLine, output: { notify } }: Frontend,
): Backend {
  let kept = false;
  return {
    executor,
    origin: { options: commandLine.recorded(options) },
    replayCommand: commandLine.repeat(options, 1, directory),
    saved({ outcome }, logs) {
      if (kept || outcome === "pass" || keep === undefined) return;
      kept = true;
      keepBinary(keep, logs, notify);
    },
  };
}
