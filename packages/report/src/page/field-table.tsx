import {
  changesValue,
  formatPath,
  formatValue,
  hasParts,
  isUnreadRow,
  type Path,
  rowsBelow,
  type ServerState,
  type StateRow,
  type Timeline,
} from "@raft-stress/harness/timeline";
import { useLayoutEffect, useRef, useState } from "preact/hooks";

interface FieldProps {
  readonly timeline: Timeline;
  readonly states: readonly ServerState[];
  /** The index of the selected entry. */
  readonly position: number;
  choose(position: number): void;
}

/** The servers' fields side by side. Those that the selected event has changed are marked. */
export function FieldTable({
  timeline: { entries, fieldsNote },
  states,
  position,
  choose,
}: FieldProps) {
  const [open, setOpen] = useState<ReadonlySet<string>>(new Set());
  const box = useRef<HTMLElement>(null);
  useLayoutEffect(() => {
    const row = box.current!.querySelector("td.changed")?.parentElement;
    const { scrollTop, clientHeight } = box.current!;
    if (row && Math.abs(row.offsetTop - scrollTop - clientHeight / 2) > clientHeight / 2 - 30)
      box.current!.scrollTop = row.offsetTop - clientHeight / 2;
  }, [position]);
  const start = entries.findIndex(({ event }) => event === entries[position]?.event);
  const ofEvent = entries.slice(start, position + 1).filter(({ changes }) => changes);
  // From the write itself, it goes on to the one before.
  const goToWrite = (state: ServerState, path: Path) => {
    const found = entries.findLastIndex((it, i) => i < position && changesValue(it, state, path));
    if (found !== -1) choose(found);
  };
  // Objects are open at first, and their fields are closed.
  const isOpen = (path: Path) => open.has(formatPath(path)) !== (path.length === 1);
  const toggle = (path: Path) => {
    const next = new Set(open);
    if (!next.delete(formatPath(path))) next.add(formatPath(path));
    setOpen(next);
  };
  const rowsOf = (path: Path): readonly StateRow[] =>
    rowsBelow(states, path)
      .toSorted((a, b) => Number(isUnreadRow(a)) - Number(isUnreadRow(b)))
      .flatMap((row) => [row, ...(isOpen(row.path) ? rowsOf(row.path) : [])]);
  return (
    <section class="fields" aria-label="Fields" ref={box}>
      <table>
        <thead>
          <tr>
            <th />
            {states.map(({ name, isDown }) => (
              <th key={name}>{isDown ? `${name} (down)` : name}</th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rowsOf([]).map((row) => {
            const { path, values } = row;
            return (
              <tr key={formatPath(path)} class={isUnreadRow(row) ? "faint" : ""}>
                <th title={formatPath(path)} style={{ paddingLeft: `${path.length}em` }}>
                  {values.some(hasParts) ? (
                    <button type="button" aria-expanded={isOpen(path)} onClick={() => toggle(path)}>
                      {path.at(-1)}
                    </button>
                  ) : (
                    path.at(-1)
                  )}
                </th>
                {states.map((state, i) => {
                  if (path.length === 1) return <td key={state.name} />;
                  const text =
                    values[i] === undefined ? "-" : formatValue(values[i]).slice(0, 1000);
                  const isChanged = ofEvent.some((entry) => changesValue(entry, state, path));
                  return (
                    <td key={state.name} class={isChanged ? "changed" : ""}>
                      <button type="button" title={text} onClick={() => goToWrite(state, path)}>
                        {text}
                      </button>
                    </td>
                  );
                })}
              </tr>
            );
          })}
        </tbody>
      </table>
      {fieldsNote && <p class="faint">Note: {fieldsNote}.</p>}
    </section>
  );
}
