import type { Occurrence } from "@raft-stress/results";
import type { TestInfo } from "../jobs/select.ts";
import type { CauseCount } from "./cause-count.ts";

/**
 * Returns the data from which a failure's fingerprint is created, and with which it is compared.
 */
export function occurrenceOf(
  test: Pick<TestInfo, "package" | "command">,
  { cause, id, idVersion, code, retired, shortest: { failure } }: CauseCount,
): Occurrence {
  const isCommand = test.package === undefined && test.command === undefined;
  const matching = [failure, ...(failure?.further ?? [])].find((each) => each?.cause === cause);
  const formerly = retired ?? matching?.formerly ?? [];
  return {
    cause,
    id,
    idVersion,
    code: code && {
      text: code.text,
      anchor: code.anchor,
      ...(code.twins && { twins: code.twins }),
    },
    exitStatus: isCommand ? failure?.context.exitStatus : undefined,
    formerly: formerly.length > 0 ? formerly : undefined,
  };
}
