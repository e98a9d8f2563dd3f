import { existsSync, lstatSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import {
  type ExternalJob,
  judgeProcess,
  namedTest,
  type ProcessExit,
  type ProcessSpec,
  type ProcessTarget,
  prepareProcesses,
  processSuite,
  shellWords,
} from "@raft-stress/processes";
import { setCheckouts } from "@raft-stress/results";
import type { OpenRequest, Suite } from "@raft-stress/runner";
import { Scratch } from "@raft-stress/runner";
import { failingCode, Project, reportName } from "@raft-stress/runner/results";
import { runTimeoutMs } from "@raft-stress/runner/settings";
import { attempt } from "@raft-stress/system/attempt";
import { exitCodes, UserError } from "@raft-stress/system/exit-codes";
import { isDirectory, isExecutable } from "@raft-stress/system/files";
import { pathsOnPath } from "@raft-stress/system/paths";
import { shQuote } from "@raft-stress/system/shell";
import { fillIn, type Placeholders, splitWords } from "./command-line.ts";
import { withFact } from "./doubtful-pass.ts";
import { invocationOf, packageCommand, runnerOf, withRunners } from "./invocation.ts";
import { judgeRun } from "./judge-run.ts";
import { junitReader } from "./junit/xml.ts";
import { retrySettings } from "./retry-settings.ts";
import { runners } from "./runners/all.ts";
import { installGoWrapper } from "./runners/go-wrapper.ts";
import type { Runner, Variables } from "./runners/runner.ts";
import { execType } from "./subject-type.ts";

/** Prepares the command of `--exec`. Throws UserError if it cannot be started. */
export async function openExec(opened: OpenRequest, command: string): Promise<Suite> {
  await prepareProcesses(opened);
  const { options, request } = opened;
  const { shell } = options;
  if (shell && process.platform === "win32")
    throw new UserError(
      `--shell needs /bin/sh, which Windows does not have: write --exec "cmd /c 'COMMANDS'"`,
    );
  const words = shell ? [] : splitWords(command);
  const check = process.platform === "win32" ? checkWindowsProgram : checkProgram;
  const mayBeUnbuilt = options.dryRun && request.skipsBefore;
  if (!shell && !/\{\w/.test(words[0]!) && !mayBeUnbuilt) check(words[0]!, request.directory);
  const project = new Project(request.directory);
  setCheckouts([project.root]);
  const retriesFor = retrySettings(project);
  const scratch = new Scratch();
  const target = await execTarget(command, project, opened, scratch);
  const used = { ...opened, options: { ...options, race: target.checks !== undefined } };
  // The patterns are the names of the rows in the table.
  const names = request.patterns.length > 0 ? request.patterns : [rowName(command, words[0])];
  const tests = [...new Set(names)].map((name) => namedTest("exec", name));
  return {
    ...processSuite(used, target, scratch, async () => tests),
    // Failure locations from the test report are relative to the project root.
    codeOf(test, location) {
      const code = failingCode(
        location,
        (name) => (test.command && project.find(join(project.root, name))) || project.find(name),
      );
      return code && { ...code, retries: retriesFor(code.path!) };
    },
  };
}

/** Returns the command with the arguments and variables that its runners need. Throws UserError. */
async function forRunners(given: string, directory: string, opened: OpenRequest) {
  const { options, request, warn } = opened;
  const started = new Set<Runner>();
  const named = withRunners(given, (text, runner) => {
    started.add(runner);
    return runner.withTestNames?.(text, directory) ?? text;
  });
  const command = options.race
    ? withRunners(named, (text, { withRaceDetector }) => withRaceDetector?.(text) ?? text)
    : named;
  const lacksDetector = options.race && command === named;
  const why = `'${given}' starts no test runner with a race detector itself, or hides its output`;
  // The other logs of a replay may have one.
  if (lacksDetector && request.loggedCommands) warn(`--race has no effect: ${why}`, "checksOff");
  else if (lacksDetector)
    throw new UserError(`--race: ${why}. Turn the detector on in the command, without --race`);
  // Variables may also change other programs, so they are set only if needed.
  const asked = runners.filter(
    (runner) =>
      request.namesTests ||
      (started.has(runner) && !runner.withTestNames && !/\{junit/.test(given)),
  );
  const all = await Promise.all(
    asked.map(({ namingVariables }) => namingVariables?.(directory, given)),
  );
  const advice = [...started].flatMap(({ advice }) => advice ?? []);
  return {
    command,
    variables: Object.assign({}, ...all) as Variables,
    advice,
    hasDetector: command !== named,
  };
}

const isRunner = (text: string) => runnerOf(text) !== undefined || packageCommand.test(text);

async function execTarget(
  given: string,
  project: Project,
  opened: OpenRequest,
  scratch: Scratch,
): Promise<ProcessTarget> {
  const { options } = opened;
  const [timeoutMs, { failOnFlaky, shell }] = [runTimeoutMs(options, execType), options];
  const { directory } = project;
  const readJunit = given.includes("{junit}") ? await junitReader() : undefined;
  const invocation = invocationOf(given, directory);
  const { command, variables, advice, hasDetector } = await forRunners(given, directory, opened);
  const notes = advice.map((text) => ({ kind: "runnerAdvice", text }) as const);
  const { runner } = invocationOf(given, "");
  const wrapper = !runner || runner.isTaskRunner ? installGoWrapper(scratch) : {};
  const launch = (job: ExternalJob, keepDirectory?: string): ProcessSpec => {
    const { test, seed, iteration, worker, artifacts } = job;
    const values: Placeholders = {
      test,
      seed,
      // Limited to 31 bits, because some programs parse the seed as a signed 32-bit integer.
      "seed:int": String(BigInt(`0x${seed}`) & 0x7fff_ffffn),
      iter: String(iteration),
      worker: String(worker),
      junit: join(keepDirectory ?? artifacts, reportName),
    };
    const [file, ...args] = shell
      ? shellWords(fillIn(command, values, shQuote), isRunner)
      : splitWords(command).map((word) => fillIn(word, values));
    const withoutCaches = runners.map((each) => each.withoutCache?.());
    const unlistedVariables = Object.assign({}, wrapper, ...withoutCaches);
    return { file: file!, args, directory, variables, unlistedVariables };
  };
  return {
    subject: `--exec ${given}${hasDetector ? " with the race detector" : ""}`,
    ...(hasDetector && { checks: ["raceDetector"] }),
    timeoutMs,
    launch,
    judge({ test, artifacts }, ending, log, limits) {
      const judgeWhole = (exit: ProcessExit) =>
        judgeProcess(exit, log, limits, { test, timeoutMs });
      const run = {
        ...ending,
        ...invocation,
        ...{ failOnFlaky, output: log.whole(), isCut: log.isCut },
        whole: judgeWhole(ending),
        asFailed: () => judgeWhole({ ...ending, exitCode: 1 }),
        junit: readJunit?.(join(artifacts, reportName)),
      };
      return notes.reduce(withFact, judgeRun(run, project));
    },
  };
}

/** Returns the default name for the command's table row, which is the name of the program. */
function rowName(command: string, program: string | undefined): string {
  const name = basename(program ?? /\S+/.exec(command)?.[0] ?? "command");
  return name.replace(/[^\w.-]/g, "_") || "command";
}

/** Throws UserError if the program does not exist or is not executable. */
function checkProgram(program: string, directory: string): void {
  const isPath = program.includes("/");
  const paths = (isPath ? [resolve(directory, program)] : pathsOnPath(program)).filter(existsSync);
  if (paths.some(isExecutable)) return;
  if (paths[0] !== undefined)
    throw cannotStart(
      `'${program}' is ${isDirectory(paths[0]) ? "a directory" : "not executable"}`,
    );
  if (isPath) throw cannotStart(`the program '${program}' does not exist`);
  throw cannotStart(`there is no program '${program}' on the PATH`);
}

/** Windows would pass an unknown name to cmd, whose error looks like a failed test. */
function checkWindowsProgram(program: string, directory: string): void {
  if (/[\\/]/.test(program)) return;
  const { PATHEXT = ".COM;.EXE;.BAT;.CMD" } = process.env;
  const names = ["", ...PATHEXT.split(";")].map((extension) => program + extension);
  const paths = names.flatMap((name) => [join(directory, name), ...pathsOnPath(name)]);
  // The aliases of Microsoft Store apps are links that `stat` cannot follow.
  if (!paths.some((path) => attempt(() => !lstatSync(path).isDirectory())))
    throw cannotStart(
      `there is no program '${program}' on the PATH; a command of cmd needs cmd /c`,
    );
}

function cannotStart(why: string): UserError {
  return new UserError(`--exec: ${why}`, exitCodes.notLoaded);
}
