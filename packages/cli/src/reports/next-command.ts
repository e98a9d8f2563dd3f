// Chooses the question of `logs` that a report suggests: the code of its first leads.

import { basename } from "node:path";
import { isTesterFile } from "@raft-stress/go/diagnose";
import type { Lead, RunFailure, Site } from "@raft-stress/harness/failure";
import { commandForLog } from "../options/invocation.ts";
import { shellWord } from "../options/shell.ts";
import { isRepeatedGuess } from "../results/rank-leads.ts";
import type { FailedRun } from "../results/tally.ts";

const maxEvents = 3;

export const logsCommand = (log: string): string => commandForLog("logs", log);

/** Returns undefined for a run that has no timeline, such as a stopped one. */
export function nextCommand(run: FailedRun, failure: RunFailure, leads: readonly Lead[]) {
  const { external, outcome, length } = run;
  const log = run.recorded?.log ?? run.log;
  if (log === undefined || external || outcome === "nondeterministic" || length === 0) return;
  const numbered = leads.filter(({ event }) => event !== undefined);
  const hasEnd = outcome !== "timeout" && (failure.event ?? failure.plan) !== undefined;
  if (numbered.length === 0 && !failure.observed && !hasEnd) return;
  return `${logsCommand(log)} ${questionFor(run, failure, numbered)}`;
}

function questionFor({ outcome }: FailedRun, failure: RunFailure, leads: readonly Lead[]): string {
  const { hasCode, isPlainTest, isStall, field, value } = failure.observed ?? {};
  const hasStalled = isStall || outcome === "stuck" || outcome === "timeout";
  const line = accessedLine(failure);
  const code = `--code ${shellWord(codeList(leads, failure))}`;
  if (isPlainTest) {
    if (line !== undefined) return `--code end --grep ${shellWord(line)}`;
    if (leads.length === 0 && hasStalled) return "--state end";
    const hasOnlyCheck = leads.every(({ basis }) => basis === "check" || basis === "guess");
    return hasOnlyCheck ? `${code} --state end` : code;
  }

  const [first] = leads;
  const around = `--around ${first?.event ?? (failure.event || "end")}`;
  if (line !== undefined) return `--grep ${shellWord(line)} ${around}`;
  const isInServer = leads.some(({ server, place }) => (server ?? place) !== undefined);
  if (hasCode && isInServer) return code;
  if (value !== undefined)
    return hasCode ? `${code} --grep ${shellWord(value)}` : `--grep ${shellWord(value)} ${around}`;
  if (hasStalled || failure.aspect === "progress") return `--state end ${around}`;
  if (hasCode && failure.server !== undefined) return code;
  return field === undefined ? around : `--field ${shellWord(field)} ${around}`;
}

/** Returns the first events of the leads. */
function codeList(leads: readonly Lead[], { event: last, observed }: RunFailure): string {
  // A pinned line opens all calls around it, which leaves less room for the first lead. But an
  // event of a plain test may run any amount of code.
  const isPinned = (lead: Lead) =>
    lead === leads[0] || lead.basis === "correlation" || observed?.isPlainTest;
  const words = leads
    .filter((lead) => !isRepeatedGuess(lead, leads))
    .filter((lead, _, all) => lead === all.find(({ event }) => event === lead.event))
    .slice(0, maxEvents)
    .map((lead) =>
      lead.place && isPinned(lead) ? `${lead.event}@${basename(lead.place)}` : lead.event,
    );
  return words.join() || `${last || "end"}`;
}

/** Go names the write of a data race and the close of a channel only by their lines. */
function accessedLine({ sites = [], plan, notes, observed }: RunFailure): string | undefined {
  const isAccess = ({ role, source = "" }: Site) =>
    role === "write" || (role === "closed" && source.startsWith("close("));
  if (observed?.isPlainTest) return sites.find(isAccess)?.place;

  // A note says that the test failed too, and then its timeline may end before the race.
  if (plan || notes?.[0]) return undefined;
  // A lab records only the assignments to the fields of its servers.
  const isRecorded = ({ place, source = "" }: Site) =>
    /^\w+\.[^(]+(?:[^=!<>:]= |\+\+)/.test(source) && !isTesterFile(place.replace(/:\d+$/, ""));
  return sites.filter(isAccess).find(isRecorded)?.place;
}
