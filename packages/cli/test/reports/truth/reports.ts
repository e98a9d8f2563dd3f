import type { CommandOptions } from "../../support/command.ts";
import { untrueStatements } from "./check.ts";
import { goClaims } from "./go-claims.ts";
import { raftClaims } from "./raft-claims.ts";
import { recordingOf, reportsIn } from "./recording.ts";

/** Checks every report of the session whose logs are in a directory. */
export async function untrueIn(directory: string, options: CommandOptions): Promise<string[]> {
  const untrue: string[] = [];
  for (const report of reportsIn(directory).filter(({ failure }) => failure.explanation)) {
    const recording = await recordingOf(report, options);
    const isGo = recording.entries.some(({ goroutine }) => goroutine !== undefined);
    const claims = isGo ? [...goClaims, ...raftClaims] : raftClaims;
    untrue.push(...untrueStatements(report.failure, recording, claims));
  }
  return untrue;
}
