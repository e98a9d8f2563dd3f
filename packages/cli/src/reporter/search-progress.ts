import type { Options } from "@raft-stress/options";
import { pluralise } from "@raft-stress/results";
import { plainText } from "@raft-stress/system/plain-text";
import type { Output } from "../terminal/output.ts";
import { progressKind } from "./progress.ts";

/** Without a spinner, one line is printed if the search takes this long. */
const lineMs = 5000;

/** Shows the progress of the work that follows the runs, such as `shrinking TestA`. */
export async function startSearchProgress(
  activity: string,
  budgetMs: number,
  options: Options,
  output: Output,
) {
  const kind = progressKind(options, () => {});
  const startMs = performance.now();
  let state = "";
  const line = () => {
    const seconds = Math.floor((performance.now() - startMs) / 1000);
    if (seconds > budgetMs / 1000 + 1) return `${plainText(activity)}, ${seconds} s`;
    const limit = budgetMs < 1000 ? "" : ` of ${Math.ceil(budgetMs / 1000)}`;
    return `${plainText(activity)}${state}, ${seconds}${limit} s`;
  };
  const ora = kind === "panel" ? (await import("ora")).default : undefined;
  const spinner = ora?.({ text: line(), discardStdin: false, isEnabled: true, color: false });
  const print = () => {
    if (spinner) spinner.text = line();
    else if (kind !== "none") output.notify(`raft-stress: ${line()}`);
    if (!spinner) clearInterval(timer);
  };
  spinner?.start();
  const timer = setInterval(print, spinner ? 100 : lineMs);
  return {
    update(stage: string, runs: number) {
      state = `: ${stage}, ${pluralise(runs, "run")}`;
    },
    stop() {
      clearInterval(timer);
      spinner?.stop();
    },
  };
}
