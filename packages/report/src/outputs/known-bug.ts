// Words a failure that matches a known bug outside the user's code.
import { dirname } from "node:path";
import { formatOptions, programCommand } from "@raft-stress/options";
import type { KnownBug } from "@raft-stress/results";
import { defaultAcceptedFile } from "@raft-stress/runner/accepted";
import type { Cause } from "@raft-stress/runner/results";
import { type Diagnosis, diagnosedRuns, mergeDiagnoses } from "@raft-stress/runner/results";
import { shellWord } from "@raft-stress/system/shell";

function knownBugName({ library, issue }: KnownBug): string {
  return `a known bug of ${library}${issue === undefined ? "" : `, its issue ${issue}`}`;
}

function diagnosesIn({ tests }: Cause): readonly Diagnosis[] {
  return mergeDiagnoses(tests.flatMap(({ found }) => found.diagnoses ?? []));
}

const describe = (bug: KnownBug) =>
  `${knownBugName(bug)}: ${bug.summary}; see raft-stress help bugs-found`;

/** `shown` is the diagnosis of the run in the report, which may be a shortened one. */
export function knownBugNotes(cause: Cause, shown: KnownBug | undefined): readonly string[] {
  const diagnoses = diagnosesIn(cause);
  if (diagnoses.length === 0) {
    if (shown === undefined) return [];
    if (shown.name === undefined) return [`this matches ${describe(shown)}`];
    return [`only the shortened run, and not the original, matches ${describe(shown)}`];
  }
  if (diagnoses[0]!.runs === cause.count) return [`this matches ${describe(diagnoses[0]!)}`];
  const others = cause.count - diagnosedRuns(diagnoses);
  return [
    ...diagnoses.map((bug) => `in ${bug.runs} of ${cause.count} runs, this is ${describe(bug)}`),
    ...(others > 0 ? ["the other runs match no known bug, so accepting one leaves them"] : []),
  ];
}

/**
 * Returns the command that accepts a cause's known bugs, and no bug of the user's. `acceptedFile`
 * is the file that the failed command has used, if any.
 */
export function acceptCommands(cause: Cause, acceptedFile?: string): readonly string[] {
  const { log } = cause.shortest;
  const directory = log === undefined ? "DIR" : shellWord(dirname(log));
  const isOtherFile = acceptedFile !== defaultAcceptedFile && acceptedFile !== "none";
  const file = isOtherFile ? formatOptions({ accepted: acceptedFile }) : "";
  return diagnosesIn(cause)
    .slice(0, 1)
    .map(
      ({ name }) => `${programCommand()} accept ${directory} --known-bug ${shellWord(name)}${file}`,
    );
}
