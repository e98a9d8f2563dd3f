import { hideInBytes, hideInFiles, Secrets } from "@raft-stress/results/secrets";
import type { GoJob, GoRun } from "./go-run.ts";

/** Hides the variables that a run has read in all its data, and in the file with its output. */
export function withoutSecrets(run: GoRun, job: GoJob, directory: string): GoRun {
  const secrets = new Secrets({
    directories: [directory],
    read: run.readVariables,
    kept: [job.test, job.seed, job.variation?.testOrder],
  });
  if (secrets.isEmpty) return run;
  hideInFiles(secrets, job.outputFile);
  const { output, recordBytes, written, ...rest } = run;
  // These have only our own words and the names of variables and files.
  const { schedule, readVariables, variableHashes, reachedBlocks, ...data } = rest;
  const files = [...(written ?? [])].map(
    ([path, file]) => [path, { ...file, content: hideInBytes(secrets, file.content) }] as const,
  );
  return {
    ...run,
    ...secrets.hideIn(data),
    output: hideInBytes(secrets, output),
    ...(recordBytes && { recordBytes: hideInBytes(secrets, recordBytes, true) }),
    ...(written && { written: new Map(files) }),
  };
}
