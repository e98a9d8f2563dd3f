import {
  isValid,
  type Language,
  type Step,
  withFewerServers,
  withSimplerStep,
} from "@raft-stress/plans";
import { leaveOut } from "./leave-out.ts";

type Steps = readonly Step[];

/**
 * Removes steps from a plan, then servers, then commands. `stillFails` is asked about each smaller
 * plan, and the last one that it accepts is the result.
 */
export async function shrinkSteps(
  language: Language,
  initial: Steps,
  stillFails: (steps: Steps) => Promise<boolean>,
  isOver: () => boolean,
): Promise<void> {
  let best = initial;
  const tryPlan = async (steps: Steps) => {
    const isAccepted = !isOver() && isValid(language, steps) && (await stillFails(steps));
    if (isAccepted) best = steps;
    return isAccepted;
  };
  const descend = async (smaller: (steps: Steps) => readonly Steps[]): Promise<void> => {
    for (const steps of smaller(best)) if (await tryPlan(steps)) return descend(smaller);
  };
  const removeSteps = () => {
    const [servers, ...rest] = best;
    return leaveOut(rest, {
      width: 1,
      isOver,
      isEnough: async ([fewer]) => [await tryPlan([servers!, ...fewer!])],
    });
  };
  await removeSteps();
  const before = best;
  await descend((steps) => withFewerServers(language, steps));
  // With fewer servers, some faults may no longer be needed.
  if (best !== before) await removeSteps();
  for (let index = best.length - 1; index > 0; index--)
    await descend((steps) => withSimplerStep(language, steps, index));
}
