// Chooses the question of `logs` that a report suggests: the code of its marked step or its leads.

import { basename } from "node:path";
import { commandForLog } from "@raft-stress/options";
import { type Lead, locationsOf, type RunFailure } from "@raft-stress/results";
import type { FailedRun } from "@raft-stress/runner/results";
import { isRepeatedGuess } from "@raft-stress/runner/results";
import { shellWord } from "@raft-stress/system/shell";

const maxEvents = 3;

export const logsCommand = (log: string): string => commandForLog("logs", log);

/** Returns undefined for a run that has no timeline, such as a stopped one. */
export function nextCommand(run: FailedRun, failure: RunFailure, leads: readonly Lead[]) {
  const { external, outcome, length } = run;
  const log = run.recorded?.log ?? run.log;
  if (log === undefined || external || outcome === "nondeterministic" || length === 0) return;
  // The report of a data race has both accesses, with their code and their callers.
  if (failure.kind === "race") return;
  const numbered = startingAtFailure(
    leads.filter(({ event }) => event !== undefined),
    failure,
  );
  const hasEnd =
    outcome !== "timeout" && (failure.context.event ?? failure.context.plan) !== undefined;
  if (numbered.length === 0 && !failure.observed && !hasEnd) return;
  return `${logsCommand(log)} ${questionFor(run, failure, numbered)}`;
}

/**
 * If nothing points further back, `next:` opens at the line that threw or that waits for its own
 * lock. Without that line, the answer may fold the round of a loop that threw, or show only the
 * goroutines that wait behind the lock.
 */
function startingAtFailure(leads: readonly Lead[], failure: RunFailure): readonly Lead[] {
  const [first, ...others] = leads;
  const [{ id = {} }, { event }] = [failure, failure.context];
  const [line] = locationsOf(id);
  if (first?.basis !== "check" || line === undefined) return leads;
  if (id.check === "thrown" && first.event === event)
    return [{ ...first, place: first.place ?? line }, ...others];
  if (id.check !== "deadlock/own-lock") return leads;
  const waiter = leads.find(({ place = "" }) => basename(place) === basename(line));
  return waiter ? [waiter, ...leads.filter((lead) => lead !== waiter)] : leads;
}

function questionFor({ outcome }: FailedRun, failure: RunFailure, leads: readonly Lead[]): string {
  const { hasCode, isPlainTest, isStall, field, value } = failure.observed ?? {};
  const hasStalled = isStall || outcome === "stuck" || outcome === "timeout";
  const code = `--code ${shellWord(codeList(leads, failure))}`;
  if (isPlainTest) {
    const close = closingLine(failure);
    if (close !== undefined) return `--code end --grep ${shellWord(close)}`;
    const hasOnlyCheck = leads.every(({ basis }) => basis === "check" || basis === "guess");
    if (!hasStalled || !hasOnlyCheck) return code;
    return leads.length === 0 ? "--state end" : `${code} --state end`;
  }

  const [first] = leads;
  const around = `--around ${first?.event ?? (failure.context.event || "end")}`;
  if (first?.basis === "progress" && !hasCode) return around;
  const isInServer = leads.some(({ server, place }) => (server ?? place) !== undefined);
  if (hasCode && isInServer) return code;
  if (value !== undefined)
    return hasCode ? `${code} --grep ${shellWord(value)}` : `--grep ${shellWord(value)} ${around}`;
  if (hasStalled || (failure.kind === "error" && failure.aspect === "progress"))
    return `--state end ${around}`;
  if (hasCode && failure.context.server !== undefined) return code;
  return field === undefined ? around : `--field ${shellWord(field)} ${around}`;
}

/** Returns the first events of the leads. */
function codeList(leads: readonly Lead[], { context, observed, proof }: RunFailure): string {
  const last = context.event;
  // A pinned line opens all calls around it, which leaves less room for the first lead. But a
  // helper would be folded, and an event of a plain test may run any amount of code.
  const isInHelper = ({ basis, caller }: Lead) => basis === "dependence" && caller !== undefined;
  const isPinned = (lead: Lead) =>
    lead === leads[0] || lead.basis === "correlation" || isInHelper(lead) || observed?.isPlainTest;
  // Beside a proven line, the slice of a plain test mostly finds the code that made its input.
  const isProven = observed?.isPlainTest && leads[0]?.basis === "experiment" && proof?.lines;
  const words = leads
    .filter(({ basis }) => !isProven || basis !== "dependence")
    .filter((lead) => !isRepeatedGuess(lead, leads))
    .filter((lead, _, all) => lead === all.find(({ event }) => event === lead.event))
    .filter(({ basis }, i) => i < maxEvents || basis === "correlation")
    .map((lead) =>
      lead.place && isPinned(lead) ? `${lead.event}@${basename(lead.place)}` : lead.event,
    );
  return words.join() || `${last || "end"}`;
}

/** Go names the close of a channel only by its line. */
function closingLine({ sites = [] }: RunFailure): string | undefined {
  return sites.find(({ role, source }) => role === "closed" && source?.startsWith("close("))?.place;
}
