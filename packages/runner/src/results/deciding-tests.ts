// Says which controls the check of a fix will compare its runs with.
import { type Control, controlOf, type FailedTest, ownFailures } from "./control.ts";
import { samplesOf } from "./samples.ts";
import { type Cause, isLab, type Tally } from "./tally.ts";

export interface DecidingTest {
  readonly test: FailedTest;
  readonly control: Control;
}

/** Reports whether an experiment has provoked a cause, and so is its control. */
export const failsOnDemand = ({ shortest }: Cause) =>
  !!(shortest.variation && shortest.failure?.proof?.rate?.failed);

/** Of several controls, that with the highest value needs about the fewest runs. */
export const strengthOf = ({ failed, total }: Control) =>
  failed ** 2 / ((failed + 3) * (total + 1));

/** The tests of a Raft exercise the same code, so one decides. Other tests each need a control. */
export function decidingTests(tally: Tally, cause: Cause): readonly DecidingTest[] {
  const tests = cause.tests
    .filter((test) => ownFailures(test) > 0)
    .map((test) => ({ test, control: controlOf(samplesOf(tally, cause, test)) }));
  if (!isLab(cause.tests.map((test) => test.tally))) return tests;
  return tests.toSorted((a, b) => strengthOf(b.control) - strengthOf(a.control)).slice(0, 1);
}
