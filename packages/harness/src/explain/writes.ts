import type { History } from "./history.ts";
import { seconds } from "./texts.ts";

/** States that the last call of persister.write() up to an event had not succeeded, if so. */
export function openWrite(history: History, server: number, event: number): readonly string[] {
  const last = history.last("write", server, event);
  if (last === undefined || last.event < history.bootOf(server, event)) return [];
  const [call, at] = [`S${server}'s call of persister.write()`, `at ${seconds(last.atMs)}`];
  if (last.detail.state === "called") return [`${call} ${at} had not resolved`];
  return last.detail.state === "rejected"
    ? [`${call} was rejected ${at}, and it has not written since`]
    : [];
}
