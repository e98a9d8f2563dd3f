import { formatDuration } from "../options/durations.ts";
import { replayOfLog } from "../options/invocation.ts";
import { explainCauses } from "../reduce/explain-causes.ts";
import type { Investigations } from "../reduce/investigate.ts";
import { prove } from "../reduce/prove.ts";
import { startSearchProgress } from "../report/search-progress.ts";
import type { Command } from "../suites/suite.ts";

/** The defaults of --explain-budget. A Go test needs a process for each run. */
const builtInBudgetMs = 2000;
const goBudgetMs = 20_000;
/** No experiment with a Go test ends within less. */
const leastGoBudgetMs = 100;

/** Repeats failed runs to explain their causes. */
export async function explain(
  { session, tally, backend, saveLog }: Command,
  cancelSignal: AbortSignal,
): Promise<Investigations> {
  const { options, output, request } = session;
  const { explainBudget, plan, slowLines } = options;
  const isReplay = request.comment !== undefined;
  // A command with --plan or --slow-lines repeats what an earlier one has reduced.
  const budgetMs = slowLines ? 0 : (explainBudget ?? (plan ? 0 : goBudgetMs));
  return explainCauses(tally, {
    executor: backend.executor,
    budgetMs: isReplay || !backend.canContinue ? 0 : (explainBudget ?? builtInBudgetMs),
    cancelSignal,
    saveLog,
    async prove({ text, shortest: { job, log } }, name) {
      const { backend: own, test } = backend.partOf?.(job.test) ?? { backend, test: job.test };
      if (own.experiments === undefined || budgetMs < leastGoBudgetMs) return undefined;
      const progress = await startSearchProgress(job.test, budgetMs, options, output);
      const again = log === undefined ? own.replayCommand(test, job.seed) : replayOfLog(log);
      return prove(own.experiments, {
        job: { ...job, test },
        cause: text,
        budgetMs,
        cancelSignal,
        fullName: job.test,
        withMoreTime: `${again} --explain-budget ${formatDuration(Math.max(6 * budgetMs, 60_000))}`,
        onProgress: progress.update,
        saveLog: (result) => saveLog(result, name),
      }).finally(progress.stop);
    },
  });
}
