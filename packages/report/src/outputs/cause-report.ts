// Words the report of one cause.
import { existsSync } from "node:fs";
import { replayOfLog } from "@raft-stress/options";
import { formatSeconds, isThrown, locationsOf, sourceLocationsIn } from "@raft-stress/results";
import type { Cause } from "@raft-stress/runner/results";
import { hasOtherTests, runsToConfirm } from "@raft-stress/runner/results";
import { commitCopy } from "@raft-stress/system/commit-copy";
import { userShell } from "@raft-stress/system/shell";
import type { CauseReport, CodeLine, Command, FailedTest, ReportedEvent } from "../report.ts";
import type { GroupMember } from "./cause-groups.ts";
import { frequency, remarksOf } from "./cause-notes.ts";
import type { ClosingOptions } from "./closing-options.ts";
import type { Course } from "./course.ts";
import { acceptCommands } from "./known-bug.ts";
import { abbreviatePlan } from "./plan-steps.ts";
import { headlineOf, type ListedLead, type ShownCause } from "./shown-cause.ts";
import { briefEvents } from "./shown-events.ts";
import { listedSites } from "./shown-sites.ts";
import { simulationRemark } from "./simulation-remark.ts";

export function causeReport(
  { cause, shown }: GroupMember,
  course: Course | undefined,
  ending: ClosingOptions,
): CauseReport {
  const { failure } = shown;
  const { explanation, story, knownBug } = failure.findings;
  const { proof, excerpt = [] } = failure;
  const plan = failure.context.plan?.lines ?? [];
  const { timeline = [] } = failure.kind === "error" || failure.kind === "failed" ? failure : {};
  const standing = cause.standing ?? (knownBug && "known");
  const tags = [cause.standing, knownBug && "known bug", course?.verdictOn(cause)];
  const remark = simulationRemark(cause, shown);
  const investigation = ending.explained?.get(cause.key);
  return {
    key: cause.key,
    headline: shown.headline,
    runs: cause.count,
    standing,
    tags: tags.filter((tag) => tag !== undefined),
    tests: failedTests(cause, shown, ending),
    doubt: remark && { text: remark.sentence, command: remark.command },
    excerpt,
    wholeMessage: failure.wholeMessage,
    frequency: frequency(cause, ending.goal.maxFailures),
    sentences: shown.sentences,
    story: story?.sentence,
    diagram: explanation ? [] : timeline,
    details: shown.details,
    // That a plan was shrunk says little beside the plan itself.
    experiments: shown.experiments.map((text) => ({
      text,
      isDetail: proof?.type === "plan" && text === proof.sentence,
    })),
    leads: shown.listedLeads.map(leadLine),
    plan: { whole: plan, short: ending.isReplay ? plan : abbreviatePlan(failure) },
    events: reportedEvents(shown),
    failedAt: failedAt(shown),
    sites: listedSites(shown),
    remarks: remarksOf(cause, shown, investigation, ending.fixVerdicts !== undefined),
    commands: commandsOf(cause, shown, ending),
    places: placesOf(cause, shown),
  };
}

function failedTests(cause: Cause, shown: ShownCause, ending: ClosingOptions): FailedTest[] {
  return cause.tests.map(({ tally: { test, total }, found }) => {
    const { job, log, outcome } = found.shortest;
    const isShown = (test.command ?? test.name) === shown.run.job.test;
    const commands = [
      ...command("log", log),
      ...command("replay", ending.replayCommand(job.test, job.seed, log)),
    ];
    return {
      test: test.name,
      command: test.command,
      failed: found.count,
      total,
      headline: cause.tests.length === 1 ? shown.headline : headlineOf(found),
      outcome,
      commands: isShown && (test.command === undefined || log === shown.run.log) ? [] : commands,
    };
  });
}

function leadLine(
  { place, source, text, caller, isInExperiment }: ListedLead,
  i: number,
): CodeLine {
  const clauses = [...(isInExperiment ? [] : [text]), ...(caller ? [`called from ${caller}`] : [])];
  return {
    label: `lead ${i + 1}`,
    place: place!,
    source,
    comment: clauses.join(", ") || undefined,
  };
}

function reportedEvents({ events, failure, leads, mark }: ShownCause): readonly ReportedEvent[] {
  const brief = new Set(briefEvents(events, failure, leads));
  return events.map((event) => ({
    ...event,
    isDetail: !brief.has(event),
    ...(event === mark?.step && { isMarked: true, source: mark.source }),
  }));
}

function failedAt({ place, failure }: ShownCause): string | undefined {
  const { event, atMs } = failure.context;
  if (place === undefined || event === undefined || atMs === undefined) return place;
  return `${place}, event ${event} at ${formatSeconds(atMs)}`;
}

function command(label: string, text: string | undefined, more?: Partial<Command>): Command[] {
  return text === undefined ? [] : [{ label, text, ...more }];
}

function commandsOf(cause: Cause, shown: ShownCause, ending: ClosingOptions): readonly Command[] {
  const { job, log, external } = shown.run;
  const { proof } = shown.failure;
  const isProven = proof?.lines !== undefined || proof?.rate !== undefined;
  // With --commit, only a command that names the log tests the same code.
  const isInCopy = commitCopy() !== undefined;
  const withLog = replayByLog(shown);
  // The whole order of a shared process is too long for a command.
  const hasLongOrder = hasOtherTests(shown.run) && proof?.rate === undefined;
  const replay = (isInCopy || hasLongOrder || job.plan ? withLog : undefined) ?? proof?.command;
  const exact = !isInCopy && userShell() === "posix" ? external?.command : undefined;
  // An external run may have written files.
  const files = log?.replace(/\.log$/, ".artifacts");
  return [
    ...command("log", log),
    ...command("files", files && existsSync(files) ? files : undefined),
    ...command("next", shown.next),
    ...command("replay", replay ?? ending.replayCommand(job.test, job.seed, log), { withLog }),
    ...command("resume", shown.resume, { isDetail: isProven }),
    ...command("exact", exact, { isDetail: true }),
    ...acceptCommands(cause, ending.accepted?.file).flatMap((text) => command("accept", text)),
  ];
}

/** Returns undefined if the log is not that of the run that the experiments have found. */
function replayByLog({ run: { log, variation }, failure: { proof } }: ShownCause) {
  if (log === undefined || (proof?.rate !== undefined && variation === undefined)) return undefined;
  const runs = runsToConfirm(proof?.rate);
  return replayOfLog(log) + (runs > 1 ? ` -n ${runs}` : "");
}

function placesOf(cause: Cause, { failure, leads, listedLeads, mark }: ShownCause): string[] {
  const [{ id, sites = [] }, { dependencyLines = [] }] = [failure, failure.findings];
  // A failure without an id has its location only in its cause.
  const ofCheck = id
    ? locationsOf(id).filter((place) => !dependencyLines.includes(place))
    : sourceLocationsIn(cause.text).map(({ file, line }) => `${file}:${line}`);
  const thrown = isThrown(failure) ? failure : undefined;
  const before = [mark?.step, ...listedLeads, thrown, ...sites].map((each) => each?.place);
  const all = [...before, ...ofCheck, ...leads.map(({ place }) => place)];
  return [...new Set(all)].filter((place) => place !== undefined);
}
