// Executes command lines in the process of the test. Half of a short command's CPU time is Node's
// cold start, which a test need not pay again for every case of a path.
import { setNamedBuiltIns } from "../../../options/src/invocation.ts";
import { newDirectory } from "../../../system/test/support/project.ts";
import { runProgram } from "../../src/program.ts";
import { describeError } from "../../src/terminal/error-text.ts";
import { bin, type CommandOptions, environment } from "./command.ts";

export type ExecutionOptions = Pick<CommandOptions, "cwd" | "env">;

/** Node reads the first when it starts, and the cache's directory is chosen once in a process. */
const processVariables = ["NODE_OPTIONS", "XDG_CACHE_HOME", "HOME"];

/** A command owns the directory, variables and output of the process, so commands take turns. */
let previous: Promise<unknown> = Promise.resolve();

/**
 * Returns what `await start(args, options)` returns. Use `start` in concurrent tests, and for what
 * belongs to the process: signals, a terminal, --commit, files that cannot be written, and the
 * reports of an early end.
 */
export async function execute(args: readonly string[], options: ExecutionOptions = {}) {
  const { result, stdout, stderr } = await asCommand(options, async () => {
    process.argv = [process.execPath, bin, ...args];
    return runProgram().catch(printError);
  });
  return { stdout, stderr, exitCode: result };
}

/** Calls `work` in the directory and with the variables that `start` would give to a command. */
export function asCommand<Result>(options: ExecutionOptions, work: () => Promise<Result>) {
  const turn = previous.then(() => withProcess(options, work));
  previous = turn.catch(() => {});
  return turn;
}

async function withProcess<Result>(
  { cwd = newDirectory(), env = {} }: ExecutionOptions,
  work: () => Promise<Result>,
) {
  const fixed = processVariables.find((name) => name in env);
  if (fixed !== undefined) throw new Error(`${fixed} applies only to a new process: use start()`);
  const before = { argv: process.argv, directory: process.cwd(), variables: { ...process.env } };
  process.chdir(cwd);
  replaceVariables({ ...before.variables, ...environment, ...env });
  const stdout = capture(process.stdout);
  const stderr = capture(process.stderr);
  try {
    const result = await work();
    return { result, stdout: stdout.text(), stderr: stderr.text() };
  } finally {
    stdout.stop();
    stderr.stop();
    replaceVariables(before.variables);
    process.chdir(before.directory);
    process.argv = before.argv;
    setNamedBuiltIns([]);
  }
}

function printError(error: unknown): number {
  const { text, exitCode } = describeError(error);
  if (text !== "") process.stderr.write(`${text}\n`);
  return exitCode;
}

/** Threads and child processes would not see an object that is assigned to `process.env`. */
function replaceVariables(variables: Readonly<Record<string, string | undefined>>): void {
  for (const name of Object.keys({ ...process.env, ...variables })) {
    const value = variables[name];
    if (value === undefined) delete process.env[name];
    else process.env[name] = value;
  }
}

function capture(stream: NodeJS.WriteStream) {
  const { write } = stream;
  let text = "";
  const append = (chunk: string | Uint8Array, ...rest: readonly unknown[]) => {
    text += Buffer.from(chunk).toString();
    const onWritten = rest.at(-1);
    if (typeof onWritten === "function") onWritten();
    return true;
  };
  stream.write = append;
  return {
    /** Without the final newline, as execa returns it. */
    text: () => text.replace(/\n$/, ""),
    stop() {
      stream.write = write;
    },
  };
}
