import {
  changesValue,
  endOfEvent,
  formatPath,
  formatValue,
  hasParts,
  isUnreadRow,
  type Path,
  rowsBelow,
  type ServerState,
  type StateRow,
  typeOfObject,
  type Value,
  valueAt,
} from "@raft-stress/timeline";
import type { JSX } from "preact";
import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { scrollable } from "./layout.tsx";
import type { RunModel } from "./run-model.ts";
import type { FieldChoice } from "./selection.tsx";

interface FieldProps {
  readonly model: RunModel;
  readonly states: readonly ServerState[];
  /** The index of the selected entry. */
  readonly position: number;
  choose(position: number): void;
  /** Shows a value whole. */
  show(field: FieldChoice): void;
}

/** An integer or a name, as a term or a role is. Those are never cut. */
const word = /^(?:-?\d+|["a-z][\w "()-]{0,31})$/i;

const cellText = (value: Value | undefined) => (value === undefined ? "-" : formatValue(value));

/**
 * Ranks the fields that change: 2 if they do so in a key event, else 1. The selected event has no
 * say, so that a row stays under the pointer while the reader follows its writes.
 */
function ranksOf({ entries, keyEvents }: RunModel) {
  const ranks = new Map<string, number>();
  for (const { event, changes = [] } of entries)
    for (const { path, old, length } of changes) {
      const field = formatPath(path.slice(0, 2));
      if (old === undefined && length === undefined && path.length <= 2) continue;
      ranks.set(field, keyEvents.some((it) => it.event === event) ? 2 : (ranks.get(field) ?? 1));
    }
  return ranks;
}

/** Go code may have thousands of numbered objects. Those that were written last are shown. */
const maxObjects = 12;

function shownObjects(all: readonly StateRow[], entries: RunModel["entries"]): readonly StateRow[] {
  const isNumbered = (name = "") => typeOfObject(name) !== name;
  if (all.filter(({ path }) => isNumbered(path[0])).length <= maxObjects) return all;
  const written = entries.flatMap(({ topic, changes }) =>
    topic === "SETS" ? (changes?.[0]?.path[0] ?? []) : [],
  );
  const latest = [...new Set(written.reverse())].filter(isNumbered).slice(0, maxObjects);
  return all.filter(({ path }) => !isNumbered(path[0]) || latest.includes(path[0]!));
}

/** The servers' fields side by side. Those that the selected event has changed are marked. */
export function FieldTable({ model, states, position, choose, show }: FieldProps) {
  const { entries, fieldsNote } = model;
  const [open, setOpen] = useState<ReadonlySet<string>>(new Set());
  const box = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    const pane = box.current!;
    const cell = pane.querySelector<HTMLElement>("td.changed");
    if (cell === null) return;
    const { scrollTop, clientHeight, scrollLeft, clientWidth } = pane;
    if (Math.abs(cell.offsetTop - scrollTop - clientHeight / 2) > clientHeight / 2 - 20)
      pane.scrollTop = cell.offsetTop - clientHeight / 2;
    // The names of the fields cover the left of the pane.
    const maxLeft = cell.offsetLeft - pane.querySelector("th")!.offsetWidth;
    const minLeft = cell.offsetLeft + cell.offsetWidth - clientWidth;
    pane.scrollLeft = Math.min(Math.max(scrollLeft, minLeft), maxLeft);
  }, [position]);
  const start = entries.findIndex(({ event }) => event === entries[position]?.event);
  const ofEvent = entries.slice(start, position + 1).filter(({ changes }) => changes);
  const showWhole = (state: ServerState, path: Path, shownAt: number) => {
    const name = `${formatPath(path)} of ${state.name} at #${entries[position]!.event}`;
    show({ name, text: cellText(valueAt(state.fields, path)), position: shownAt });
  };
  // If the selected entry is the write itself, this goes to the previous write.
  const goToWrite = (state: ServerState, path: Path) => {
    const found = entries.findLastIndex((it, i) => i < position && changesValue(it, state, path));
    if (found !== -1) choose(found);
    showWhole(state, path, found === -1 ? position : found);
  };
  const isOpen = (path: Path) => open.has(formatPath(path));
  const toggle = (path: Path) => {
    const next = new Set(open);
    if (!next.delete(formatPath(path))) next.add(formatPath(path));
    setOpen(next);
  };
  const lines = (row: StateRow): JSX.Element[] => {
    const { path, values } = row;
    const line = (
      <tr key={formatPath(path)} class={isUnreadRow(row) ? "faint" : ""}>
        <th title={formatPath(path)} style={{ paddingLeft: `${path.length - 0.5}em` }}>
          {values.some(hasParts) ? (
            <button type="button" aria-expanded={isOpen(path)} onClick={() => toggle(path)}>
              {path.at(-1)}
            </button>
          ) : (
            path.at(-1)
          )}
        </th>
        {states.map((state, i) => {
          const text = cellText(values[i]).slice(0, 1000);
          const hasObject = path[0]! in state.fields;
          const isChanged = hasObject && ofEvent.some((entry) => changesValue(entry, state, path));
          return (
            <td key={state.name} class={isChanged ? "changed" : ""}>
              <button
                type="button"
                class={word.test(text) ? "" : "long"}
                title={text}
                onFocus={() => showWhole(state, path, position)}
                onClick={() => goToWrite(state, path)}
              >
                {text}
              </button>
            </td>
          );
        })}
      </tr>
    );
    return [line, ...(isOpen(path) ? rowsBelow(states, path).flatMap(lines) : [])];
  };
  const ranks = useMemo(() => ranksOf(model), [model]);
  const rankOf = (row: StateRow) => ranks.get(formatPath(row.path)) ?? 0;
  const fields = shownObjects(rowsBelow(states, []), entries.slice(0, position + 1)).flatMap(
    ({ path }) => rowsBelow(states, path),
  );
  const rows = fields.filter((row) => !isUnreadRow(row)).sort((a, b) => rankOf(b) - rankOf(a));
  const unread = fields.filter(isUnreadRow).map(({ path }) => path[1]);
  const event = entries[position]?.event;
  const end = endOfEvent(model, event ?? 0);
  const isInMiddle = entries.slice(position + 1, end + 1).some(({ changes }) => changes);
  const titleOf = (row: StateRow) => `${row.path[0]}${rankOf(row) > 0 ? "" : ", unchanged"}`;
  return (
    <div class="fields" ref={box} {...scrollable}>
      <table>
        <thead>
          {isInMiddle && (
            <tr>
              <td colSpan={states.length + 1}>
                <span class="partial">
                  In the middle of #{event}, after the selected entry.{" "}
                  <button type="button" onClick={() => choose(end)}>
                    Go to its end
                  </button>
                </span>
              </td>
            </tr>
          )}
          <tr>
            <th class="faint">field</th>
            {states.map(({ name, isDown }) => (
              <th key={name}>{isDown ? `${name} (down)` : name}</th>
            ))}
          </tr>
        </thead>
        {[...new Set(rows.map(titleOf))].map((title) => (
          <tbody key={title}>
            <tr class="faint">
              <th colSpan={states.length + 1}>{title}</th>
            </tr>
            {rows.filter((row) => titleOf(row) === title).flatMap(lines)}
          </tbody>
        ))}
      </table>
      {fields.length === 0 && (
        <p class="partial">
          No fields are recorded at this event. The page has them only near the key events.
        </p>
      )}
      {unread.length > 0 && <p class="faint">Not read: {[...new Set(unread)].join(", ")}.</p>}
      {fieldsNote && <p class="faint">Note: {fieldsNote}.</p>}
    </div>
  );
}
