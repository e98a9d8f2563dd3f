import type { Omission } from "../sim/seed.ts";
import type { Suspect } from "./draft.ts";
import type { History } from "./history.ts";
import { isPacket, type TracedCall } from "./packets.ts";

interface NamedOmission {
  readonly without: Omission;
  /** `this reply`. */
  readonly text: string;
}

/**
 * Returns the step to leave out so that the server does not do what it is suspected of: the message
 * that it handled, its restart or the command that it accepted. Undefined for a timer.
 */
export function omissionOf(history: History, suspect: Suspect): NamedOmission | undefined {
  const { server, event, request } = suspect;
  if (request !== undefined)
    return { without: requestStep(history, request), text: "this request" };
  const packet = history.packetOf({ server, event });
  if (packet?.detail.kind === "reply")
    return { without: { reply: packet.detail.call }, text: "this reply" };
  const answer = history
    .entriesOf(event)
    .filter(isPacket)
    .find(({ server: by, detail }) => by === server && detail.kind === "answer");
  const handled = packet ?? answer;
  const call = handled && history.callOf(handled);
  if (call !== undefined) return { without: requestStep(history, call), text: "this request" };
  const own = history.changesOf(server).find(({ entry }) => entry.event === event);
  const isStart = history.entriesOf(event).some(({ detail }) => detail?.kind === "start");
  if (own?.hasRestarted ?? isStart) {
    const crashes = history.entries.filter(
      (entry) =>
        entry.event <= event &&
        entry.detail?.kind === "crash" &&
        entry.detail.servers.includes(server),
    );
    return { without: { kind: `x${server}`, number: crashes.length }, text: "this restart" };
  }
  const command = history
    .entriesOf(event)
    .map(({ detail }) => detail)
    .find((detail) => detail?.kind === "command" && detail.server === server);
  return command?.kind === "command"
    ? { without: { kind: `c${server}`, number: command.number }, text: "this command" }
    : undefined;
}

/** Calls are numbered on each link. */
function requestStep({ calls }: History, { from, to, sent }: TracedCall): Omission {
  const earlier = calls.filter(
    (call) => call.from === from && call.to === to && call.sent.event <= sent.event,
  );
  return { kind: `${from}-${to}`, number: earlier.findIndex((call) => call.sent === sent) + 1 };
}
