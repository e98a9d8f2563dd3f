import { entriesText } from "../../invariants/violation.ts";
import type { Suspect } from "../draft.ts";
import type { History, StateChange } from "../history.ts";
import { whenText } from "../occasion.ts";
import { stepAt } from "../texts.ts";

/** Finds events in which a server gave up or changed its vote within a term. Latest first. */
export function voteChanges(history: History, server: number, event: number): readonly Suspect[] {
  return mistakes(history, server, event, ({ entry, before, after, hasRestarted }) => {
    const { currentTerm: term, votedFor } = before;
    const isSameTerm = after.currentTerm === term && !hasRestarted;
    if (!isSameTerm || votedFor === undefined || after.votedFor === votedFor) return undefined;
    const what =
      after.votedFor === undefined
        ? `cleared its vote for S${votedFor} in term ${term}`
        : `changed its vote in term ${term} from S${votedFor} to S${after.votedFor}`;
    return `${what}${whenText(history, server, entry.event)}`;
  });
}

/** Finds restarts after which a server lacked a part of its persistent state. Latest first. */
export function restartLosses(history: History, server: number, event: number): readonly Suspect[] {
  return mistakes(history, server, event, (change) => {
    const lost = change.hasRestarted ? lostBy(change) : [];
    return lost.length === 0
      ? undefined
      : `did not restore ${lost.join(" and ")} when it restarted`;
  });
}

function mistakes(
  history: History,
  server: number,
  event: number,
  mistakeIn: (change: StateChange) => string | undefined,
): readonly Suspect[] {
  return history
    .changesOf(server)
    .toReversed()
    .flatMap((change) => {
      const text = change.entry.event <= event ? mistakeIn(change) : undefined;
      return text === undefined ? [] : [stepAt(change.entry, text)];
    });
}

function lostBy({ before, after }: StateChange): readonly string[] {
  const isSameTerm = after.currentTerm === before.currentTerm;
  return [
    ...(after.currentTerm < before.currentTerm ? [`its term ${before.currentTerm}`] : []),
    ...(isSameTerm && before.votedFor !== undefined && after.votedFor === undefined
      ? [`its vote for S${before.votedFor}`]
      : []),
    ...(after.lastIndex < before.lastIndex
      ? [entriesText(after.lastIndex + 1, before.lastIndex)]
      : []),
  ];
}
