// Finds the writes of the driver in the commands that servers propose. Each value, such as `v12`,
// is written once. But three bytes may also occur by chance, so a second fact must agree: the
// command has the key too, or the proposer is handling that call.
import type { ClientCall } from "./record.ts";
import type { LoggedProposal } from "./service-log.ts";

/** Returns the proposals of each write that has any. */
export function proposalsByWrite(
  calls: readonly ClientCall[],
  proposals: readonly LoggedProposal[],
): ReadonlyMap<ClientCall, readonly LoggedProposal[]> {
  const writes = new Map(calls.map((call) => [call.value, call]));
  const linked = new Map<ClientCall, readonly LoggedProposal[]>();
  for (const proposal of proposals) {
    const { command, server, atMs } = proposal;
    const words = wordsIn(command);
    const named = words.flatMap((word) => writes.get(word) ?? []);
    const owners = named.filter((write) => {
      if (atMs < write.callMs) return false;
      const isPending = atMs <= (write.end?.atMs ?? Infinity);
      if (!words.includes(write.key))
        return isPending && server === write.server && named.length === 1;
      // A later command may only mention the value, as a compare-and-swap does.
      return isPending || (linked.get(write)?.[0]?.command ?? command) === command;
    });
    for (const write of owners) linked.set(write, [...(linked.get(write) ?? []), proposal]);
  }
  return linked;
}

/** Returns what looks like a key or a value. JSON has a `[]byte` in base64. */
function wordsIn(command: string): readonly string[] {
  const strings = command.match(/(?<=")[A-Za-z\d+/]+=*(?="|$)/g) ?? [];
  const decoded = strings.map((text) => Buffer.from(text, "base64").toString("latin1"));
  return [...new Set([command, ...decoded].flatMap((text) => text.match(/[fkv]\d+/g) ?? []))];
}
