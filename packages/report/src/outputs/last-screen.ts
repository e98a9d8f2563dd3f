// The report of the first cause often scrolls out of a small terminal before the command ends.

import { stripVTControlCharacters } from "node:util";
import type { Report } from "../report.ts";
import { commandLine } from "./cause-block.ts";
import type { Paints } from "./paints.ts";
import { hardWrap, labelWidth, truncate } from "./rows.ts";

export interface Screen {
  readonly columns: number;
  readonly rows: number;
}

/**
 * Returns the headline, a line of the user's code and a command of the first cause, unless they are
 * still on the screen. `printed` has all lines from that headline on.
 */
export function recapLines(
  { causes: [cause] }: Report,
  printed: readonly string[],
  { columns, rows }: Screen,
  paint: Paints,
): readonly string[] {
  const heightOf = (line: string) =>
    Math.ceil(stripVTControlCharacters(line).length / columns) || 1;
  // The shell's prompt takes a row.
  if (!cause || printed.reduce((sum, line) => sum + heightOf(line), 0) < rows) return [];
  const marked = cause.events.find(({ isMarked }) => isMarked);
  const code = [marked, ...cause.leads, ...cause.sites].find((each) => each?.place);
  const place = code?.place ?? cause.places[0];
  const source = truncate(code?.source ?? "", columns - labelWidth - (place?.length ?? 0) - 2);
  const [command] = ["next", "replay"].flatMap((label) =>
    cause.commands.filter((each) => each.label === label),
  );
  return [
    "",
    ...hardWrap(cause.headline, columns, "    ").slice(0, 3).map(paint.red),
    ...(place ? [commandLine({ label: "at", text: `${place}  ${source}`.trimEnd() })] : []),
    ...(command ? [commandLine(command, true)] : []),
  ];
}
