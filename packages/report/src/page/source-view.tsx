import { type CodeRow, notesText, splitPlace } from "@raft-stress/harness/timeline";
import { useLayoutEffect, useRef, useState } from "preact/hooks";

interface SourceProps {
  /** The line of the selected entry, and its callers. */
  readonly places: readonly string[];
  /** The lines that ran, if the selected event is a key event. */
  readonly ran: readonly CodeRow[];
  readonly sources: Readonly<Record<string, string>>;
  /** Lists everything that happened at a line. */
  search(place: string): void;
}

const linesAround = 60;

/** Returns the values of each line of a file that ran. A gap follows the line that waited. */
function valuesByLine(ran: readonly CodeRow[], file: string, lines: readonly string[]) {
  const found = new Map<number, string[]>();
  let latest: string[] = [];
  for (const row of ran) {
    if ("remark" in row) {
      if (row.isGap) latest.push(`… ${row.remark}`);
    } else if (row.file === file) {
      latest = found.get(row.line) ?? [];
      found.set(row.line, latest);
      latest.push(notesText(row.notes, lines[row.line - 1] ?? ""));
    }
  }
  return found;
}

export function SourceView({ places: stack, ran, sources, search }: SourceProps) {
  const firstLines = ran.toReversed().flatMap((it) => ("file" in it ? [[it.file, it.line]] : []));
  const others = Object.entries(Object.fromEntries(firstLines))
    .filter(([name]) => !stack.some((place) => splitPlace(place).file === name))
    .map((parts) => parts.join(":"));
  const places = [...stack, ...others];
  const [chosen, choose] = useState(0);
  const box = useRef<HTMLDivElement>(null);
  const { file, line } = splitPlace(places[chosen] ?? "");
  useLayoutEffect(() => {
    const current = box.current?.querySelector<HTMLElement>(`[data-line="${line}"]`);
    if (current) box.current!.scrollTop = current.offsetTop - box.current!.clientHeight * 0.6;
  }, [file, line]);
  const all = sources[file]?.split("\n") ?? [];
  const values = valuesByLine(ran, file, all);
  const first = Math.max(1, Math.min(line - linesAround, ...values.keys()));
  const lines = all.slice(first - 1, Math.max(line + linesAround, ...values.keys()));
  const classOf = (number: number) =>
    number === line && chosen < stack.length
      ? "current"
      : ran.length > 0 && !values.has(number)
        ? "skipped"
        : "";
  return (
    <section class="source" aria-label="Source">
      <div class="bar">
        {places.length === 0 && <span class="faint">This event has no line in your code.</span>}
        {places.map((place, i) => (
          <button
            type="button"
            key={place}
            title={place}
            aria-current={i === chosen}
            onClick={() => choose(i)}
          >
            {i >= stack.length ? "also " : i > 0 && "from "}
            {place.replace(/.*[\\/]/, "")}
          </button>
        ))}
      </div>
      <div class="code" ref={box}>
        {lines.map((text, i) => (
          <div key={first + i} data-line={first + i} class={classOf(first + i)}>
            <button
              type="button"
              title="List what happened at this line"
              tabIndex={first + i === line ? 0 : -1}
              onClick={() => search(`${file}:${first + i}`)}
            >
              {first + i}
            </button>
            {text}
            {[...new Set(values.get(first + i))].map((it) => it && <ins key={it}>{it}</ins>)}
          </div>
        ))}
      </div>
    </section>
  );
}
