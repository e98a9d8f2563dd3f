// Measures how much injected delay each cause needs. Those that need none are explained first.
import { causesOf } from "../results/tally.ts";
import type { Budget } from "../running/budget.ts";
import type { Command } from "../running/command.ts";

/** Sets `neededDelayMs` in the counts of the causes. */
export async function measureNeededDelays(command: Command, budget: Budget): Promise<void> {
  const { tally, session, backend } = command;
  const causes = causesOf(tally);
  for (const [i, { text, shortest }] of causes.entries()) {
    const { job } = shortest;
    const { backend: owner = backend, test = job.test } = backend.partOf?.(job.test) ?? {};
    if (owner.neededDelayMs === undefined || budget.isOver) continue;
    // Most causes take a fraction of their share.
    const share = budget.part(Math.min(1, 3 / (causes.length - i + 1)));
    const activity = `shortening the delays of ${job.test}`;
    const progress = await session.output.startSearch(activity, share.ms);
    const run = { ...shortest, job: { ...job, test } };
    const ms = await owner.neededDelayMs(run, text, share).finally(progress.stop);
    for (const count of tally.tests.flatMap((each) => each.causes.get(text) ?? []))
      if (count.shortest === shortest && ms !== undefined) count.neededDelayMs = ms;
  }
}
