// Lays out the leads of a cause, with their code and their evidence.
import type { CodeLine } from "../report.ts";
import { hardWrap, truncate } from "./rows.ts";

export function leadLines(leads: readonly CodeLine[], width: number): readonly string[] {
  return leads.flatMap((lead) => {
    const label = `  ${lead.label}: `;
    const room = width - label.length;
    const lines = [
      ...placeLines(lead, room),
      ...(lead.comment ? hardWrap(lead.comment, room) : []),
    ];
    return lines.map((line, row) => (row === 0 ? label : " ".repeat(label.length)) + line);
  });
}

function placeLines({ place, source }: CodeLine, width: number): readonly string[] {
  if (!source) return [place];
  const whole = `${place}  ${shortened(source, width)}`;
  return whole.length <= width ? [whole] : [place, shortened(source, width)];
}

/** The result of a branch's condition must stay. */
function shortened(source: string, width: number): string {
  const [, code = "", result = ""] = /^(.*?)( is (?:true|false))?$/s.exec(source)!;
  return truncate(code, width - result.length) + result;
}
