// Names the goroutine that sleeps or waits with a lock that others need when a test fails. Each
// wait may be short, so stuck.ts does not count it, but the server hardly answers.

import { ownFrames } from "../../../verdict/frames.ts";
import type { Goroutine } from "../../../verdict/goroutines.ts";
import { siteOf } from "../../../verdict/sites.ts";
import { holderOf } from "../../../verdict/waits.ts";
import type { Evidence } from "../slice/clues.ts";
import { placeOf } from "../words/steps.ts";

/** Returns at most one fact. `told`: the other texts, which may name the lock already. */
export function heldLocks({ story, processes }: Evidence, told: readonly string[]): string[] {
  const found = processes.flatMap((all) =>
    all.flatMap((waiter) => {
      const { holders, server, frames, waitedMs } = waiter;
      const [frame] = ownFrames(frames);
      if (holders.length === 0 || !frame || !server || server[3]) return [];
      const { id, line } = holderOf(waiter);
      const holder = all.find((each) => each.id === id);
      const doing = holder && blockedText(holder);
      if (!doing) return [];
      const text =
        `${story.name(server)} waits for a lock at ${placeOf(frame)}; a goroutine took it at ` +
        `${line}, and ${doing}`;
      return { text, line, waitedMs };
    }),
  );
  const [longest] = found.toSorted((a, b) => b.waitedMs - a.waitedMs);
  const words = told.flatMap((text) => text.split(/[ ,;]/));
  return longest && !words.includes(longest.line) ? [longest.text] : [];
}

/** Says where the holder of a lock sleeps or waits; undefined if it only runs late. */
export function blockedText({ state, frames, holders }: Goroutine): string | undefined {
  const [frame] = ownFrames(frames);
  if (frame === undefined || holders.length > 0) return undefined;
  const at = `at ${placeOf(frame)}`;
  if (frames.some(({ name }) => name.endsWith("(*ClientEnd).Call"))) return `calls an RPC ${at}`;
  // The schedule delays goroutines with a sleep, too.
  if (state === "sleep")
    return siteOf("", frame).source?.includes("Sleep(") ? `sleeps ${at}` : undefined;
  return /^(?:chan|select|sync\.(?:Cond|WaitGroup))/.test(state) ? `waits ${at}` : undefined;
}
