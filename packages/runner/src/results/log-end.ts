import { attempt } from "@raft-stress/system/attempt";
import { tailOf } from "@raft-stress/system/file-parts";

const maxBytes = 64 * 1024;

/** Returns the body of a log, or only its tail if it is long. Empty if the log cannot be read. */
export function endOfLog(path: string): string {
  // The user may have removed the logs of an earlier command.
  const { bytes = "", start = 0 } = attempt(() => tailOf(path, maxBytes)) ?? {};
  const text = bytes.toString();
  if (start === 0) return text.slice(text.indexOf("\n\n") + 2);
  return `(the log has the beginning)${text.slice(text.indexOf("\n"))}`;
}
