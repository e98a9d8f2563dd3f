import { formatSlowLines, isLine, parseKinds, parseSlowLines } from "@raft-stress/go/variation";
import type { Options } from "../../options/table.ts";
import { sourceOf } from "../../reduce/lines/wording.ts";
import { markIncomplete } from "../../terminal/output.ts";
import { counted } from "../../terminal/text.ts";
import type { VirtualExecutor } from "./virtual-executor.ts";

/** Returns sentences on what the options ask for and the runs of a Go package have not done. */
export function shortfallsOf(
  executor: VirtualExecutor,
  options: Options,
  isLab: boolean,
): readonly string[] {
  const hasReplies = parseKinds(options.schedules ?? "")?.some((kind) => kind.endsWith("replies"));
  return [
    ...undetectedLine(executor),
    ...slowLines(executor, options),
    ...(hasReplies && !isLab ? ["--schedules: no reply was delayed, as that needs labrpc"] : []),
  ];
}

function undetectedLine({ undetected }: VirtualExecutor): readonly string[] {
  const runs = [...undetected.values()].reduce((sum, count) => sum + count, 0);
  const each = [...undetected].map(([test, count]) => `${test} ${count}`).join(", ");
  const why = "with which a run takes over 20 s";
  return runs === 0 ? [] : [`${counted(runs, "run")} lacked the race detector, ${why}: ${each}`];
}

/** After an edit, a number may name another line, and runs that pass would seem to show a fix. */
function slowLines({ runs }: VirtualExecutor, { slowLines }: Options): readonly string[] {
  return (parseSlowLines(slowLines ?? "") ?? []).map((given) => {
    const found = [...runs.slowed.values()].find((line) => isLine(line, given));
    const name = formatSlowLines([given]);
    if (found !== undefined) return `Slow line ${name}: ${sourceOf(found)}`;
    markIncomplete();
    return `No goroutine was late at ${name}, so these runs show no fix: has the line moved?`;
  });
}
