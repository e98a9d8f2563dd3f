import { formatSeconds } from "../failure/wording.ts";
import type { TraceHistory } from "./history.ts";

interface IncompleteWrite {
  readonly server: number;
  readonly isRejected: boolean;
  readonly text: string;
}

/** Describes the last call of persister.write() up to an event, unless it had succeeded. */
export function incompleteWrite(
  history: TraceHistory,
  server: number,
  event: number,
): readonly IncompleteWrite[] {
  const last = history.last("write", server, event);
  if (last === undefined || last.event < history.bootOf(server, event)) return [];
  const [call, at] = [`S${server}'s call of persister.write()`, `at ${formatSeconds(last.atMs)}`];
  const isRejected = last.detail.state === "rejected";
  const text = isRejected
    ? `${call} was rejected ${at}, and it has not written since`
    : `${call} ${at} had not resolved`;
  return last.detail.state === "resolved" ? [] : [{ server, isRejected, text }];
}
