import { basename } from "node:path";
import { type ExecutionOptions, execute } from "../../support/in-process.ts";
import { type CallLines, untrueInAnswer } from "./answers.ts";
import { untrueStatements } from "./check.ts";
import { goClaims } from "./go-claims.ts";
import { raftClaims } from "./raft-claims.ts";
import { recordingOf, reportsIn } from "./recording.ts";

/**
 * Checks every report of the session whose logs are in a directory, and the answer to the `next:`
 * command in `printed`.
 */
export async function untrueIn(
  directory: string,
  options: ExecutionOptions,
  printed = "",
): Promise<string[]> {
  const [, log = "", events] = /^ {2}next: .* logs (\S+) --code "?([^ "]+)"?$/m.exec(printed) ?? [];
  const untrue: string[] = [];
  for (const report of reportsIn(directory).filter(({ failure }) => failure.findings.explanation)) {
    const recording = await recordingOf(report, options);
    const isGo = recording.entries.some(({ goroutine }) => goroutine !== undefined);
    const claims = isGo ? [...goClaims, ...raftClaims] : raftClaims;
    untrue.push(...untrueStatements(report.failure, recording, claims));
    if (events === undefined || basename(report.log) !== basename(log)) continue;
    const stdout = await ask([log, "--code", events], options);
    const json = await ask([log, "--code", events, "--json", "-"], options);
    const calls = json.split("\n").map((line): CallLines => JSON.parse(line));
    const numbers = events.split(",").map((word) => Number.parseInt(word, 10));
    untrue.push(...untrueInAnswer(stdout, numbers, calls, recording.entries));
  }
  return untrue;
}

async function ask(args: readonly string[], options: ExecutionOptions): Promise<string> {
  const { exitCode, stdout, stderr } = await execute(["logs", ...args], options);
  if (exitCode !== 0 || /is partial|is so long/.test(stderr))
    throw new Error(`logs ${args.join(" ")}: ${stderr}`);
  return stdout;
}
