// The smallest subject: a run fails if its seed is odd.
import { causeOf, type Job, runFailure } from "@raft-stress/results";
import type { Executor, Subject } from "@raft-stress/runner";
import type { RunResult } from "@raft-stress/runner/results";
import type { SubjectType } from "@raft-stress/runner/settings";

export const coinType: SubjectType = {
  isSelected: ({ exec }) => exec === "coin",
  usesProcesses: true,
  codeOf: () => ({ path: ".", implementation: ".", files: [] }),
};

function toss(job: Job): RunResult {
  const common = { job, seconds: 0, realMs: 0, log: "tossed" };
  if (Number.parseInt(job.seed.at(-1)!, 16) % 2 === 0)
    return { ...common, outcome: "pass", evidence: { code: "user", hasEnded: true, checks: [] } };
  return {
    ...common,
    outcome: "fail",
    failure: runFailure({ kind: "failed", ...causeOf("tails") }),
  };
}

const executor: Executor = {
  capacity: 1,
  async run({ jobs }, onResults) {
    onResults(jobs.map((job, position) => [position, toss(job)]));
    return { type: "done" };
  },
  currentRuns: () => [],
  close: async () => {},
};

const test = { suite: "coin", name: "Toss", alias: "Toss", part: "", aliasPart: "", title: "" };

export const coinSubject: Subject = {
  locate: () => ({}),
  open: async (opened) => ({
    opened,
    subject: "a coin",
    select: async () => [{ ...test, servers: 0 }],
    start: async ({ options, commandLine }) => ({
      executor,
      origin: { options: commandLine.recorded(options) },
      replayCommand: commandLine.repeat(options),
    }),
    close: async () => {},
  }),
};
