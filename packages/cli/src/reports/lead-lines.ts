// Words the first leads of a cause, for the terminal and the reports of CI.
import type { Lead } from "@raft-stress/harness/failure";
import { hardWrap, truncate } from "./rows.ts";
import type { ShownCause } from "./shown-cause.ts";

/** A lead's sentence is left out if the block has it among its events. */
export function leadLines({ mainLeads, failure }: ShownCause, width: number): readonly string[] {
  const steps = [
    ...(failure.explanation?.steps ?? failure.evidence ?? []),
    ...(failure.story?.steps ?? []),
    ...(failure.state?.steps ?? []),
  ];
  const isTold = (lead: Lead) => steps.some(({ text }) => text === lead.text);
  return mainLeads.flatMap((lead, i) => {
    const label = `  lead ${i + 1}: `;
    const room = width - label.length;
    const lines = [...placeLines(lead, room), ...(isTold(lead) ? [] : sentenceLines(lead, room))];
    return lines.map((line, row) => (row === 0 ? label : " ".repeat(label.length)) + line);
  });
}

function placeLines({ place, source, basis, event }: Lead, width: number): readonly string[] {
  const origin = event === undefined ? `(${basis})` : `(${basis}, #${event})`;
  const bare = `${place}  ${origin}`;
  const rows = bare.length > width ? [place!, origin] : [bare];
  if (!source) return rows;
  const whole = `${place}  ${shortened(source, width)}  ${origin}`;
  return whole.length <= width ? [whole] : [...rows, shortened(source, width)];
}

/** The result of a branch's condition must stay. */
function shortened(source: string, width: number): string {
  const [, code = "", result = ""] = /^(.*?)( is (?:true|false))?$/s.exec(source)!;
  return truncate(code, width - result.length) + result;
}

function sentenceLines({ text, caller }: Lead, width: number): readonly string[] {
  return hardWrap(caller ? `${text}, called from ${caller}` : text, width);
}
