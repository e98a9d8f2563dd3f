import { basename } from "node:path";
import { type CommandOptions, start } from "../../support/command.ts";
import { type CallLines, untrueInAnswer } from "./answers.ts";
import { untrueStatements } from "./check.ts";
import { goClaims } from "./go-claims.ts";
import { raftClaims } from "./raft-claims.ts";
import { ask, recordingOf, reportsIn } from "./recording.ts";

/**
 * Checks every report of the session whose logs are in a directory, and the answer to the `next:`
 * command in `printed`.
 */
export async function untrueIn(
  directory: string,
  options: CommandOptions,
  printed = "",
): Promise<string[]> {
  const [, log = "", events] = /^ {2}next: .* logs (\S+) --code "?([^ "]+)"?$/m.exec(printed) ?? [];
  const untrue: string[] = [];
  for (const report of reportsIn(directory).filter(({ failure }) => failure.explanation)) {
    const recording = await recordingOf(report, options);
    const isGo = recording.entries.some(({ goroutine }) => goroutine !== undefined);
    const claims = isGo ? [...goClaims, ...raftClaims] : raftClaims;
    untrue.push(...untrueStatements(report.failure, recording, claims));
    if (events === undefined || basename(report.log) !== basename(log)) continue;
    const question = [log, "--code", events];
    const { stdout } = await start(["logs", ...question], options);
    const calls = await ask<CallLines>(question, options);
    const numbers = events.split(",").map((word) => Number.parseInt(word, 10));
    untrue.push(...untrueInAnswer(stdout, numbers, calls, recording.entries));
  }
  return untrue;
}
