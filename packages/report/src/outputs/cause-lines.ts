// Lays out the causes of a report for the terminal.

import { pluralise } from "@raft-stress/results";
import type { CauseReport, Report } from "../report.ts";
import { causeBlock, fixedLines, maxBlockWidth, rootsOf } from "./cause-block.ts";
import { type ClosingOptions, isWhole } from "./closing-options.ts";
import type { Paints } from "./paints.ts";
import { hardWrap, labelledLines } from "./rows.ts";

const maxBlocks = 3;
/** The number of further causes that get two lines each. */
const maxListed = 20;

export function causeLines(
  report: Report,
  options: ClosingOptions,
  paint: Paints,
): readonly string[] {
  const width = Math.min(options.width, maxBlockWidth);
  const isBrief = !isWhole(options);
  const shown = rootsOf(report).slice(0, isBrief ? maxBlocks : undefined);
  const keys = new Set(shown.map(({ key }) => key));
  const others = report.causes.filter(({ key, root = key }) => !keys.has(root));
  const blocks = shown.flatMap((cause) => {
    const [title, ...lines] = causeBlock(cause, { width, isBrief });
    const head = hardWrap(title!, width, "    ").map((line) => line.replace("\u00a0", " "));
    return ["", ...head.map(paint.red), ...lines];
  });
  const overlap = report.overlap === undefined ? [] : labelledLines("note", report.overlap, width);
  const common = [...overlap, ...fixedLines(report)];
  // These are about all causes, so they must not look like a part of the last block.
  const gap = common.length > 0 && (shown.length > 1 || others.length > 0) ? [""] : [];
  return [...blocks, ...otherLines(others, width), ...gap, ...common];
}

function otherLines(causes: readonly CauseReport[], width: number): readonly string[] {
  if (causes.length === 0) return [];
  const listed = causes.slice(0, maxListed).flatMap(({ headline, runs, tags, commands }) => {
    const labelled = (label: string) => commands.filter((each) => each.label === label);
    const [run] = [...labelled("log"), ...labelled("replay")];
    return [
      ...hardWrap(`  ${headline}: ${[pluralise(runs, "run"), ...tags].join("; ")}`, width),
      `    ${run!.text}`,
      ...labelled("accept").map(({ text }) => `    accept: ${text}`),
    ];
  });
  const hidden = causes.length - maxListed;
  const rest = hidden > 0 ? [`  and ${hidden} more, which report.html and --stats show`] : [];
  return ["", `${pluralise(causes.length, "more cause")}:`, ...listed, ...rest];
}
