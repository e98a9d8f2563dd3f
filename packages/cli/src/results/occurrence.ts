import type { Occurrence } from "../fingerprint/fingerprint.ts";
import { exitStatusSuffix } from "../fingerprint/message.ts";
import type { TestInfo } from "../jobs/select.ts";
import type { CauseCount } from "./cause-count.ts";

/** Returns what a fingerprint is made from, and compared with. */
export function occurrenceOf(
  test: Pick<TestInfo, "package" | "command">,
  { cause, code, shortest: { failure } }: CauseCount,
): Occurrence {
  const isCommand = test.package === undefined && test.command === undefined;
  const status = isCommand ? exitStatusSuffix.exec(failure?.reason ?? "")?.[1] : undefined;
  return {
    cause,
    code,
    exitStatus: status === undefined ? undefined : Number(status),
    formerCause: failure?.cause === cause ? failure.formerCause : undefined,
  };
}
