import { judgeProcess, type ProcessExit } from "../../processes/src/outcome.ts";
import type { Project } from "../../runner/src/results/fingerprint/project.ts";
import { invocationOf } from "../src/invocation.ts";
import { judgeRun } from "../src/judge-run.ts";

type Run = Partial<Parameters<typeof judgeRun>[0] & ProcessExit> & { output: string };

const limits = { grace: 1000, timeoutSignal: "SIGQUIT", keepHung: false } as const;

/** Judges a finished run as `--exec` does. By default, its command is a script. */
export function judgeEnded(run: Run, project: Project, test = "run") {
  const log = { whole: () => run.output, tail: () => run.output };
  const judgeWhole = (ending: Run) =>
    judgeProcess(ending as ProcessExit, log, limits, { test, timeoutMs: 1 });
  const asFailed = () => judgeWhole({ ...run, exitCode: 1 });
  const invocation = invocationOf(run.command ?? "./test.sh", project.directory);
  const ended = { exitCode: undefined, timedOut: false };
  return judgeRun({ ...ended, ...invocation, ...run, whole: judgeWhole(run), asFailed }, project);
}
