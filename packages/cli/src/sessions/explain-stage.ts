// Decides how much is explained after a signal. Ctrl-C is the usual end of a long command, so it
// only shortens this stage. Other signals come from programs that will not wait, and skip it.

import type { Command } from "../running/command.ts";
import type { Investigation, Investigations } from "../running/reduction.ts";
import { errorReason } from "../terminal/exit-codes.ts";
import type { InterruptWatcher } from "../terminal/interrupt.ts";
import { type ExplainOptions, explain } from "./explain.ts";

/** The real time for the searches of all causes together, if Ctrl-C has stopped the runs. */
const shortSearchMs = 10_000;
/** The real time for the whole stage after Ctrl-C, because the repetition of a run may hang. */
const totalMs = 60_000;

/** Explains the failures as far as signals allow. */
export async function explainUntilStopped(
  command: Command,
  interruption: InterruptWatcher,
  listeners: Pick<ExplainOptions, "onReduced" | "onExplained">,
): Promise<Investigations> {
  const found = new Map<string, Investigation>();
  const results = { found, ...listeners };
  if (interruption.exitCode !== undefined) {
    await explainAfterCtrlC(command, interruption, { ...results, searchMs: shortSearchMs });
    return found;
  }
  const cancel = new AbortController();
  interruption.onSignal(() => cancel.abort());
  await explain(command, { ...results, cancelSignal: cancel.signal });
  // Go's failures have their source lines already. Others get them only when they are recorded.
  if (!command.subject.shrinksSlowly)
    await explainAfterCtrlC(command, interruption, { ...results, searchMs: 0 });
  return found;
}

/** Does nothing unless the command has had Ctrl-C. */
async function explainAfterCtrlC(
  command: Command,
  interruption: InterruptWatcher,
  work: Omit<ExplainOptions, "cancelSignal">,
): Promise<void> {
  if (!interruption.isCtrlC) return;
  const { options, output } = command.session;
  const cancel = new AbortController();
  interruption.onSecondSignal(() => cancel.abort());
  const giveUp = (why: string) => {
    if (cancel.signal.aborted) return;
    output.notify(`raft-stress: stopped explaining (${why}); replay a log for its full report`);
    cancel.abort();
  };
  // The next line overwrites the ^C that the terminal has echoed.
  if (process.stderr.isTTY) process.stderr.write("\r");
  if (!options.quiet)
    output.notify("raft-stress: explaining the failures; press Ctrl-C again to exit now ...");
  const timer = setTimeout(giveUp, totalMs, `it took more than ${totalMs / 1000} s`);
  try {
    await command.backend.executor.abandonRuns?.();
    await explain(command, { ...work, cancelSignal: cancel.signal });
  } catch (error) {
    // A terminal sends Ctrl-C to all its processes, so it may have ended a build that is needed.
    giveUp(errorReason(error));
  } finally {
    clearTimeout(timer);
  }
}
