// Chooses the lines at which a run failed or waited that a report lists.

import type { Site } from "@raft-stress/results";
import type { CodeLine } from "../report.ts";
import type { ShownCause } from "./shown-cause.ts";

export function listedSites(shown: ShownCause): readonly CodeLine[] {
  return sitesToShow(shown).map(({ role, place, source, wait, callers }) => ({
    label: role,
    place,
    source,
    comment: callers ? `called from ${callers.join(", ")}` : wait,
  }));
}

function sitesToShow(shown: ShownCause): readonly Site[] {
  const { failure, place } = shown;
  const isPanic = failure.kind === "panic";
  // An event shows neither the code that has panicked nor the close of a channel.
  const unmentioned = shown.sites.filter(
    (site, i) => site.role === "closed" || (i === 0 && isPanic) || !isMentioned(site, shown),
  );
  const [first, ...others] = unmentioned;
  if (first === undefined) return [];
  // The label "from" makes sense only directly below the line of the callee.
  const isCaller = first.role === "from" && place === undefined;
  if (!shown.isExplained) return isCaller ? [{ ...first, role: "caller" }, ...others] : unmentioned;
  // Events are more useful than the call stack of the test.
  const count = isCaller ? 0 : isPanic ? 2 : 1;
  return unmentioned.filter(({ role }, i) => i < count || role === "waits" || role === "loop");
}

function isMentioned({ place }: Site, { headline, sentences, events, isExplained }: ShownCause) {
  if (sentences.some((text) => `${text} `.includes(` ${place} `))) return true;
  if (!isExplained) return false;
  return headline.startsWith(`${place}:`) || events.some((event) => event.place === place);
}
