// What a report says first: what the simulation of a Go test has contributed to a failure.

import type { Cause } from "@raft-stress/runner/results";
import { neededDelayOf } from "@raft-stress/runner/results";
import type { ShownCause } from "./shown-cause.ts";

const controlTexts = {
  pass: "The simulation may be at fault: the test fails in every run, but passed in real time.",
  skip: "The simulation may be at fault: the test fails in every run, but is skipped in real time.",
  unfinished: "The test fails in every run. A control run in real time had no result in time.",
  fail: undefined,
};

/** Returns a sentence, if there is one, and the command of the control run that it mentions. */
export function simulationRemark(cause: Cause, { failure }: ShownCause) {
  const { control } = cause.shortest;
  // The control group of an experiment has passed in the simulation.
  const sentence = control && !failure.proof?.lines && controlTexts[control.outcome];
  if (sentence) return { sentence, command: control.command };
  const ms = neededDelayOf(cause, failure);
  if (ms === undefined) return undefined;
  const amount = ms === 0 ? "no injected delay" : `about ${ms} ms of injected delay in total`;
  return { sentence: `This failure needs ${amount}.`, command: undefined };
}
