import type { Options } from "@raft-stress/options";
import {
  createPaints,
  type ProgressView,
  remainingMs,
  totalDone,
  totalExpected,
} from "@raft-stress/report/outputs";
import type { RunFinished } from "@raft-stress/runner/results";
import { failedParts, rowOf, type Tally } from "@raft-stress/runner/results";
import { formatElapsed } from "@raft-stress/system/durations";
import type { Output } from "../terminal/output.ts";

/** A progress line is printed when something has changed, but at most this often. */
const heartbeatMs = 30_000;
const lineMs = 2_000;

type Kind = "panel" | "line" | "heartbeat" | "none";

export function progressKind(
  { progress, reporter, quiet }: Options,
  notify: Output["notify"],
): Kind {
  if (quiet) return "none";
  const wanted = reporter?.find((name) => name === "panel" || name === "line") ?? progress;
  const { isTTY, columns } = process.stderr;
  // In a container or under `script`, a terminal may have no size.
  const canShowPanel = isTTY && columns > 0 && process.env.TERM !== "dumb";
  if (wanted === "auto") return canShowPanel && !process.env.CI ? "panel" : "heartbeat";
  if (wanted === "panel" && !canShowPanel) {
    notify("raft-stress: the panel needs a terminal, so progress is printed line by line");
    return "line";
  }
  return wanted;
}

/** Starts the progress display. Returns a function that ends it. */
export function startProgress(view: ProgressView, options: Options, output: Output): () => void {
  const kind = progressKind(options, output.notify);
  if (kind === "none") return () => {};
  if (kind === "panel") {
    // Lines that are printed meanwhile appear above the panel.
    const paint = createPaints(output.colour.notify);
    const panel = import("./panel-lines.ts").then(({ startPanel }) =>
      startPanel(view, paint, options.clock),
    );
    return () => void panel.then((started) => started.stop());
  }
  const everyMs = kind === "line" ? lineMs : heartbeatMs;
  let printed: string | undefined;
  const timer = setInterval(() => {
    const state = `${totalDone(view)} ${view.workerLines?.()}`;
    if (state !== printed) output.notify(heartbeatLine(view));
    printed = state;
  }, everyMs);
  return () => clearInterval(timer);
}

/** Returns a line with the totals. */
export function heartbeatLine(view: ProgressView): string {
  const remaining = remainingMs(view);
  const left = remaining === undefined ? "" : `, about ${formatElapsed(remaining)} left`;
  const failed = view.tally.failed > 0 ? `, ${view.tally.failed} failed` : "";
  const workers = ["", ...(view.workerLines?.() ?? [])].join("; ");
  return (
    `${formatElapsed(view.elapsedMs())} ${totalDone(view)} of ${totalExpected(view)} ` +
    `runs${failed}${left}${workers}`
  );
}

/** Returns the line for the first failed run of a test and cause; undefined for other runs. */
export function failureLine(
  { tests }: Tally,
  { result, test, log }: RunFinished,
  red: (text: string) => string,
): string | undefined {
  if (result.outcome === "pass") return undefined;
  const tally = tests[test]!;
  const lines = failedParts(tally.test, result).flatMap((part) => {
    const { outcome, failure } = part.result;
    const isFirst = rowOf(tally, part.test)?.causes.get(failure?.cause ?? outcome)?.count === 1;
    const where = log ?? failure?.reason ?? outcome;
    return isFirst ? `${red("Failed test")} ${part.test.name} - ${where}` : [];
  });
  return lines.length === 0 ? undefined : lines.join("\n");
}
