// The possible results of the experiments on a Go test's failure, and the sentence for each.

import {
  formatTimeOfDay,
  type StartWindow,
  type Variation,
} from "@raft-stress/engine/run/variation";
import { isUsersLine } from "@raft-stress/go-output";
import type { Proof } from "@raft-stress/results";
import { pluralise } from "@raft-stress/results";
import type { Line } from "@raft-stress/results/variation";
import type { ProvenLines } from "@raft-stress/runner";
import { formatPercent } from "@raft-stress/runner/results";
import { formatDuration } from "@raft-stress/system/durations";
import type { ChoiceEvidence } from "./choices/find-choices.ts";
import { choiceRowOf, choicesText } from "./choices/wording.ts";
import type { TunedLine } from "./lines/tuning.ts";
import { clauseOf, formatList, namedPlaceOf, placeOf, rowOf } from "./lines/wording.ts";
import type { FailingRun, Rate } from "./trials.ts";

/** Options that reproduce a failure, and seeds that fail under those options. */
interface Replay {
  readonly variation: Variation;
  readonly seeds: readonly string[];
}

/** The two arms of an experiment. They share the same fresh seeds. */
interface Arms {
  readonly replay: Replay;
  readonly rate: Rate;
  readonly control: Rate;
}

interface PlanSize {
  readonly steps: number;
  readonly stepsBefore: number;
}

export type SlowLinesFinding = Arms & {
  readonly type: "slowLines";
  readonly lines: readonly TunedLine[];
  /** The place from which the function of the only line is called. */
  readonly caller?: string | undefined;
  /** How often the lines delayed a goroutine in the run that is shown, and the total delay. */
  readonly delays?: { readonly count: number; readonly totalMs: number } | undefined;
  /** See `Switches`. */
  readonly delayedMs?: number | undefined;
  readonly withGoTest?: string | undefined;
  readonly size?: PlanSize;
  /** The selects that decide whether a run with these delays fails. */
  readonly choices?: ChoiceEvidence | undefined;
  /** Absent if the lines need a plan or a time of day, which other causes do not have. */
  readonly provenLines?: ProvenLines;
};

export type ExperimentFinding =
  /** The failure occurs if goroutines are delayed at certain lines. */
  | SlowLinesFinding
  /**
   * The failure depends on the order of a map or the case of a select. `rate` is that of ordinary
   * runs, and `choices` has the two arms.
   */
  | (Arms & { readonly type: "choice"; readonly choices: ChoiceEvidence })
  /** The failure occurs if other tests share the process. The control arm has `test` alone. */
  | (Arms & {
      readonly type: "testOrder";
      readonly test: string;
      readonly order: readonly string[];
      readonly repeat: number;
      readonly isUnfinished: boolean;
    })
  /** A test that has failed beside others also fails without them. */
  | (Omit<Arms, "control"> & {
      readonly type: "alone";
      /** The tests after which it passes. */
      readonly needed: readonly string[] | undefined;
    })
  /** The failure occurs if the test starts at certain times of day. */
  | (Arms & { readonly type: "timeOfDay"; readonly window: StartWindow })
  /**
   * The failure occurs under FIFO scheduling. The control arm delays goroutines at `lines`, or
   * anywhere if that is empty.
   */
  | (Arms & { readonly type: "inTurn"; readonly lines: readonly TunedLine[] })
  | {
      readonly type: "plan";
      readonly replay: Replay;
      readonly size: PlanSize;
      readonly rate: Rate;
      readonly isUnfinished: boolean;
    }
  /**
   * The failure also occurs without preemption, either in `control` or in the original failed run.
   */
  | {
      readonly type: "noPreemption";
      readonly control: Rate;
      readonly witness: FailingRun;
      readonly start: "any" | "clockSeed" | "timeOfDay";
    }
  | {
      readonly type: "unproven";
      readonly control: Rate;
      readonly witness?: FailingRun | undefined;
      /** The last line at which the failed run needs a preemption. */
      readonly last: Line | undefined;
      readonly isUnfinished: boolean;
    }
  /** Without preemption the test fails in other ways, so no control group would pass. */
  | { readonly type: "noPassingControl"; readonly control: Rate }
  /** The budget ran out before the failed run was repeated. */
  | { readonly type: "outOfTime"; readonly isUnfinished: true }
  /** Repeating the failed run did not reproduce the failure. */
  | { readonly type: "notRepeated" }
  /** The shrunk runs fail with the same message, but their explanation shows a different bug. */
  | { readonly type: "otherFault" };

/** Converts a finding to the form used by the failure report, the log and the JSON lines. */
export function proofOf(finding: ExperimentFinding, hungAfterMs?: number): Omit<Proof, "command"> {
  const counts = ({ failed, runs }: Rate) => ({ failed, runs });
  const slowLines = "lines" in finding ? finding.lines : [];
  const choiceLines = "choices" in finding ? (finding.choices?.lines ?? []) : [];
  const lines = [...slowLines.flatMap(rowOf), ...choiceLines.flatMap(choiceRowOf)];
  const last = finding.type === "unproven" ? finding.last : undefined;
  const needsNoDelay =
    finding.type === "slowLines" && finding.lines.every(({ delayMs }) => delayMs === 0);
  return {
    type: finding.type,
    sentence: sentenceOf(finding) + earlyEndText(finding, hungAfterMs),
    ...("rate" in finding && finding.rate.runs > 0 && { rate: counts(finding.rate) }),
    ...("rate" in finding && "control" in finding && { control: counts(finding.control) }),
    ...(lines.length > 0 && { lines }),
    ...(finding.type === "slowLines" && { caller: finding.caller, delays: finding.delays?.count }),
    ...(finding.type === "slowLines" && finding.delayedMs && { delayedMs: finding.delayedMs }),
    ...(needsNoDelay && { needsNoDelay }),
    ...("withGoTest" in finding && finding.withGoTest && { withGoTest: finding.withGoTest }),
    ...(finding.type === "unproven" &&
      (finding.last !== undefined || finding.control.runs > 0) && { needsPreemption: true }),
    ...(last && isUsersLine(last) && { lastPreemption: placeOf(last) }),
    ...("isUnfinished" in finding && { isUnfinished: finding.isUnfinished }),
  };
}

/** Qualifies the counts of failed runs, if hangs were ended before the time limit. */
function earlyEndText(finding: ExperimentFinding, hungAfterMs: number | undefined): string {
  const hasCounts = "rate" in finding || ("control" in finding && finding.control.failed > 1);
  if (hungAfterMs === undefined || !hasCounts) return "";
  return `; runs counted as hanging after ${formatDuration(hungAfterMs)}`;
}

function sentenceOf(finding: ExperimentFinding): string {
  switch (finding.type) {
    case "slowLines": {
      const { startTime } = finding.replay.variation;
      const start = startTime ? `; all of them start at ${startTime} UTC` : "";
      const size = finding.size ? `${planSizeText(finding.size, false)}, and ` : "";
      const { count = 0, totalMs = 0 } = finding.delays ?? {};
      const total = `${Number(totalMs.toPrecision(3))} ms in total`;
      const sum =
        count > finding.lines.length ? `; this run is delayed ${count} times, ${total}` : "";
      const condition = formatList(finding.lines.map(clauseOf));
      const choices = finding.choices
        ? `; with that delay, the failure depends on ${choicesText(finding.choices)}`
        : "";
      return `${size}${comparisonText(finding, condition)}${sum}${start}${choices}`;
    }
    case "choice":
      return `the failure depends on ${choicesText(finding.choices)}`;
    case "testOrder":
      return comparisonText(finding, otherTestsText(finding), "alone");
    case "alone": {
      const { failed, runs } = finding.rate;
      const rate = `in ${failed} of ${runs} runs`;
      return finding.needed
        ? `fails ${rate} alone, and passes after ${formatList(finding.needed)}`
        : `no other test interferes: it also fails ${rate} alone`;
    }
    case "timeOfDay":
      return (
        comparisonText(finding, `the test starts ${windowText(finding.window)}`) +
        realRateText(finding)
      );
    case "inTurn": {
      const { lines } = finding;
      const other =
        lines.length > 0
          ? `if ${formatList(lines.map(clauseOf))}`
          : "if goroutines are preempted at random";
      return comparisonText(finding, "no goroutine is ever preempted", other);
    }
    case "plan":
      return planSizeText(finding.size, finding.isUnfinished) + planRateText(finding);
    case "noPreemption":
      return noPreemptionText(finding);
    case "unproven":
      return unprovenText(finding);
    case "noPassingControl": {
      const { others, runs } = finding.control;
      return (
        `if no goroutine is ever preempted, ${others} of ${runs} new runs fail in another way, ` +
        "so fix that failure first"
      );
    }
    case "outOfTime":
      return "the time for shrinking ran out before the run could be replayed";
    case "notRepeated":
      return "the failure was not shrunk, because replaying its seed did not reproduce it";
    case "otherFault":
      return (
        "the failure was not shrunk: the smaller runs fail with the same message, but for a " +
        "different reason"
      );
  }
}

/** A later test matters only if both are parallel. */
function otherTestsText({
  test,
  order,
  repeat,
}: ExperimentFinding & { type: "testOrder" }): string {
  const position = order.indexOf(test);
  const clause = (tests: readonly string[], verbs: readonly string[]) => {
    const names = tests.length > maxNamedTests ? `${tests.length} other tests` : formatList(tests);
    return tests.length === 0 ? [] : `${names} ${verbs[Math.min(tests.length - 1, 1)]}`;
  };
  return [
    clause(order.slice(0, position), ["starts before it", "start before it"]),
    clause(order.slice(position + 1), ["runs beside it", "run beside it"]),
    repeat > 1 ? `it runs ${repeat} times in one process` : [],
  ]
    .flat()
    .join(" and ");
}

const maxNamedTests = 5;

function comparisonText(
  { rate, control }: Arms,
  condition: string,
  otherwise = "otherwise",
): string {
  const others = control.others > 0 ? ` (${control.others} of these fail in another way)` : "";
  return (
    `fails in ${rate.failed} of ${rate.runs} runs if ${condition}, and in ${control.failed} of ` +
    `${control.runs} ${otherwise}${others}`
  );
}

/**
 * Maps a period in milliseconds to its name and to the offset in a time such as `23:59:58.250` from
 * which digits are shown.
 */
const periods = new Map([
  [1000, { name: "second", from: 9 }],
  [60_000, { name: "minute", from: 6 }],
  [3_600_000, { name: "hour", from: 3 }],
]);

function windowText({ fromMs, widthMs, periodMs }: StartWindow): string {
  const { name, from } = periods.get(periodMs) ?? { from: 0 };
  const [first, last] = [fromMs, fromMs + widthMs - 1].map((ms) => formatTimeOfDay(ms).slice(from));
  const time = widthMs === 1 ? `at ${first}` : `from ${first} to ${last}`;
  const unit = { second: " ms", minute: " s" }[name ?? ""] ?? "";
  return name === undefined ? `${time} UTC` : `${time}${unit} into any ${name}`;
}

/**
 * Estimates the failure rate outside the simulation. Simulated runs start disproportionately often
 * just before the end of a minute, so their rate is an overestimate.
 */
function realRateText({
  window,
  rate,
  control,
}: ExperimentFinding & { type: "timeOfDay" }): string {
  const { widthMs, periodMs } = window;
  if (control.failed > 0) return "";
  const realRate = (widthMs / periodMs) * (rate.failed / rate.runs);
  const frequency =
    realRate < 0.001
      ? `1 in ${Math.round(1 / realRate).toLocaleString("en")}`
      : `${formatPercent(realRate)} of`;
  const name = periods.get(periodMs)?.name ?? "day";
  return `: ${formatDuration(widthMs)} of each ${name}, so about ${frequency} real runs`;
}

function planSizeText({ steps, stepsBefore }: PlanSize, isUnfinished: boolean): string {
  const status = isUnfinished ? "(not shrunk yet)" : "(no shorter one was found)";
  return steps < stepsBefore
    ? `the plan was shrunk from ${stepsBefore} to ${pluralise(steps, "step")}`
    : `the plan has ${pluralise(steps, "step")} ${status}`;
}

function planRateText({
  rate: { failed, runs },
  replay,
}: ExperimentFinding & { type: "plan" }): string {
  if (runs === 0) return "";
  const { schedules } = replay.variation;
  const kind = schedules === undefined ? "" : ` and --schedules ${schedules}`;
  const advice = failed === 0 ? ": verify a fix with the full test" : "";
  return `, and fails in ${failed} of ${runs} runs with new seeds${kind}${advice}`;
}

function noPreemptionText({ control, start }: ExperimentFinding & { type: "noPreemption" }) {
  const { failed, runs } = control;
  const when = start === "timeOfDay" ? " that start at the same time of day" : "";
  const which = failed > 0 ? `${failed} of ${pluralise(runs, "new run")}${when}` : "this run";
  const clock =
    "; the failure depends on the date or the exact time, which may be used as a random seed";
  const more = start === "clockSeed" ? clock : "";
  const verb = failed > 1 ? "fail" : "fails";
  return `${which} ${verb} this way even if no goroutine is ever preempted${more}`;
}

/** Says what is known. That the search has found nothing is said only if nothing is known. */
function unprovenText({
  control,
  last,
  isUnfinished,
}: ExperimentFinding & { type: "unproven" }): string {
  const newRuns = pluralise(control.runs, "new run");
  const facts = [
    ...(last ? [`this run needs a goroutine to be preempted at ${namedPlaceOf(last)}`] : []),
    ...(control.runs > 0 ? [`0 of ${newRuns} fail this way if no goroutine is preempted`] : []),
  ];
  if (facts.length > 0) return facts.join(", and ");
  return isUnfinished
    ? "the time for experiments ran out before they had a result"
    : "no delay that was tried makes this failure more likely";
}
