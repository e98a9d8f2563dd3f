import { existsSync, lstatSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { setCheckouts } from "@raft-stress/results";
import { attempt } from "@raft-stress/system/attempt";
import { isDirectory, isExecutable } from "@raft-stress/system/files";
import { pathsOnPath } from "@raft-stress/system/paths";
import { runTimeoutMs } from "../../options/settings.ts";
import { shQuote } from "../../options/shell.ts";
import type { Options } from "../../options/table.ts";
import { failingCode } from "../../results/fingerprint/anchor.ts";
import { Project } from "../../results/fingerprint/project.ts";
import { reportName } from "../../results/relocate.ts";
import type { OpenRequest } from "../../running/request.ts";
import { Scratch } from "../../running/run-directory.ts";
import type { Suite } from "../../running/suite.ts";
import { exitCodes, UserError } from "../../terminal/exit-codes.ts";
import { judgePass, judgeProcess, type ProcessExit } from "../process/outcome.ts";
import { prepareProcesses, processSuite } from "../process/process-suite.ts";
import { shellWords } from "../process/shell.ts";
import {
  type ExternalJob,
  namedTest,
  type ProcessSpec,
  type ProcessTarget,
} from "../process/target.ts";
import { fillIn, type Placeholders, splitWords } from "./command-line.ts";
import { judgeRun } from "./judge-run.ts";
import { junitReader } from "./runners/junit-xml.ts";
import {
  namingVariables,
  programOf,
  pytestVariables,
  withoutGoCache,
  withRunnerArguments,
} from "./runners/name-tests.ts";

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
  const variables = request.namesTests
    ? await namingVariables(request.directory)
    : pytestVariables(command);
  const target = await execTarget(command, words, project, options, variables);
  // The patterns are the names of the rows in the table.
  const names = request.patterns.length > 0 ? request.patterns : [rowName(command, words[0])];
  const tests = [...new Set(names)].map((name) => namedTest("exec", name));
  return {
    ...processSuite(opened, target, new Scratch(), async () => tests),
    // Failure locations from the test report are relative to the project root.
    codeOf: (test, location) =>
      failingCode(location, (name) =>
        project.find(test.command === undefined ? name : join(project.root, name)),
      ),
  };
}

/** `words` is the command split into arguments; empty if it runs through /bin/sh. */
async function execTarget(
  command: string,
  words: readonly string[],
  project: Project,
  options: Options,
  variables: Readonly<Record<string, string>>,
): Promise<ProcessTarget> {
  const [timeoutMs, { failOnFlaky }] = [runTimeoutMs(options), options];
  const { directory } = project;
  const readJunit = command.includes("{junit}") ? await junitReader() : undefined;
  const [program, allWords] = [programOf(words), withRunnerArguments(words, directory)];
  const shell = words.length === 0;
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
      ? shellWords(fillIn(command, values, shQuote))
      : allWords.map((word) => fillIn(word, values));
    return { file: file!, args, directory, variables, unlistedVariables: withoutGoCache() };
  };
  return {
    subject: `--exec ${command}`,
    timeoutMs,
    launch,
    judge({ test, artifacts }, ending, log, limits) {
      const judgeWhole = (exit: ProcessExit) =>
        judgeProcess(exit, log, limits, { test, timeoutMs }, judgePass);
      const run = {
        ...ending,
        ...{ command, program, failOnFlaky, output: log.whole(), isCut: log.isCut },
        whole: judgeWhole(ending),
        asFailed: () => judgeWhole({ ...ending, exitCode: 1 }),
        junit: readJunit?.(join(artifacts, reportName)),
      };
      return judgeRun(run, project);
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
