import {
  wholeRun as everything,
  placesOf,
  stateAt,
  type Timeline,
} from "@raft-stress/harness/timeline";
import type { ComponentChildren } from "preact";
import { useEffect, useLayoutEffect, useMemo, useState } from "preact/hooks";
import type { CauseReport } from "../data.ts";
import { DiagramView, Legend } from "./diagram-view.tsx";
import { EventList } from "./event-list.tsx";
import { FieldTable } from "./field-table.tsx";
import { type Filter, FilterBar, shownPositions } from "./filter.tsx";
import { loadRun, modelOf, type PackedRun, type RunModel } from "./run-model.ts";
import { ServerTable } from "./server-table.tsx";
import { SourceView } from "./source-view.tsx";
import { pan, type View, viewAround, wholeRun, zoom } from "./view.ts";

interface RunProps {
  readonly run: PackedRun;
  /** Another run to compare with. It is drawn below, for the same period. */
  readonly otherRun: PackedRun | undefined;
  readonly keyEvents: CauseReport["keyEvents"];
  /** Whether the initial view shows the whole run, rather than the time range of the key events. */
  readonly startsWhole: boolean;
  /** Number of the selected event. */
  readonly event: number | undefined;
  /** The key event that was chosen last, if it is the selected one. Several may share a number. */
  readonly keyEvent: CauseReport["keyEvents"][number] | undefined;
  /** The command that shows the rest of the run. */
  readonly logsCommand: string | undefined;
  select(event: number): void;
}

function useTimeline(run: PackedRun | undefined): Timeline | undefined {
  const [timeline, setTimeline] = useState<Timeline | undefined>(undefined);
  useEffect(() => {
    setTimeline(undefined);
    if (run !== undefined) void loadRun(run).then(setTimeline);
  }, [run]);
  return timeline;
}

export function RunView(props: RunProps) {
  const [timeline, other] = [useTimeline(props.run), useTimeline(props.otherRun)];
  const entries = timeline?.entries ?? [];
  const event =
    props.event ??
    (
      entries.findLast(({ topic, detail }) => topic === "FAIL" || detail?.kind === "failure") ??
      entries.at(-1)
    )?.event;
  const groups = useMemo(() => [...new Set(entries.flatMap((it) => it.group ?? []))], [timeline]);
  // The diagram follows the selected event into its group, until another group is chosen.
  const ownGroup = entries.find((entry) => entry.event === event && entry.group)?.group;
  const [chosenGroup, setGroup] = useState<string | undefined>(undefined);
  useEffect(() => setGroup(ownGroup ?? chosenGroup), [event, ownGroup]);
  const group = chosenGroup ?? ownGroup ?? groups.at(-1);
  const model = useMemo(
    () => timeline && modelOf(timeline, props.run.servers, group),
    [timeline, group],
  );
  const otherModel = useMemo(() => other && modelOf(other, props.otherRun!.servers), [other]);
  if (model === undefined) return <p class="faint">Unpacking the run ...</p>;
  return (
    <LoadedRun {...props} event={event} model={model} otherModel={props.otherRun && otherModel}>
      {groups.length > 1 && (
        <select
          aria-label="group"
          value={group}
          onChange={({ currentTarget }) => setGroup(currentTarget.value)}
        >
          {groups.map((name) => (
            <option key={name} value={name}>
              group {name}
            </option>
          ))}
        </select>
      )}
    </LoadedRun>
  );
}

interface LoadedProps extends RunProps {
  readonly model: RunModel;
  readonly otherModel: RunModel | undefined;
  readonly children: ComponentChildren;
}

/** Returns the entry of an event that is at a line, or else the last one up to that event. */
function positionOf(model: RunModel, event: number, place: string | undefined): number {
  const { entries } = model;
  const atLine = entries.findLastIndex(
    (it) => it.event === event && placesOf(model, it)[0] === (place ?? ""),
  );
  return atLine === -1 ? entries.findLastIndex((entry) => entry.event <= event) : atLine;
}

function LoadedRun({ run, otherRun, model, otherModel, keyEvents, select, ...props }: LoadedProps) {
  const { entries, endMs } = model;
  const { event = 0, keyEvent, logsCommand } = props;
  const failure = useMemo(
    () => entries.find(({ detail }) => detail?.kind === "failure"),
    [entries],
  );
  // Without key events, show the last second before the failure. Real servers have few key events,
  // so they always get that context.
  const failedMs = failure?.atMs ?? endMs;
  const lastSecond =
    failure || keyEvents.length === 0 ? [Math.max(failedMs - 1000, 0), failedMs] : [];
  const keyTimesMs = [...keyEvents.map(({ atMs }) => atMs), ...lastSecond];
  const [view, setView] = useState<View>(() =>
    props.startsWhole ? wholeRun(endMs) : viewAround(keyTimesMs, endMs),
  );
  const [filter, setFilter] = useState<Filter>({ hidden: new Set(), words: "" });
  const shown = useMemo(() => shownPositions(model, filter), [model, filter]);
  /** The index of the chosen entry. It is needed because one event can have several entries. */
  const [chosen, setChosen] = useState(-1);
  const isChosen = keyEvent === undefined && entries[chosen]?.event === event;
  const position = isChosen ? chosen : positionOf(model, event, keyEvent?.place);
  const selected = position === -1 ? undefined : position;
  const states = useMemo(() => stateAt(model, position), [model, position]);
  const places = useMemo(() => {
    const own = entries[position] ? placesOf(model, entries[position]) : [];
    const { place, caller } = keyEvent ?? {};
    if (place !== undefined && place !== own[0]) return caller ? [place, caller] : [place];
    // A message has no line when it arrives or is answered, but its handler has.
    const isRelated = ({ stack, goroutine, event }: (typeof entries)[number]) =>
      stack !== undefined &&
      (goroutine ? goroutine === entries[position]?.goroutine : event === entries[position]?.event);
    const related = entries.slice(0, position + 1).findLast(isRelated) ?? entries.find(isRelated);
    return related ? placesOf(model, related) : [];
  }, [model, position, keyEvent]);

  function choose(next: number | undefined): void {
    if (next === undefined) return;
    setChosen(next);
    select(entries[next]!.event);
  }

  useEffect(() => {
    if (selected === undefined) return;
    const { atMs } = entries[selected]!;
    if (atMs < view.fromMs || atMs > view.toMs)
      setView(pan(view, atMs - (view.fromMs + view.toMs) / 2, endMs));
  }, [selected]);

  useLayoutEffect(() => {
    const onKey = ({ key, target, ctrlKey, metaKey, altKey }: KeyboardEvent) => {
      if (target instanceof HTMLInputElement || target instanceof HTMLSelectElement) return;
      if (ctrlKey || metaKey || altKey) return;
      const middle =
        selected === undefined ? (view.fromMs + view.toMs) / 2 : entries[selected]!.atMs;
      const step = (view.toMs - view.fromMs) / 5;
      const actions: Record<string, () => void> = {
        j: () => choose(shown.find((next) => next > position)),
        k: () => choose(shown.findLast((next) => next < position)),
        "+": () => setView(zoom(view, middle, 0.6, endMs)),
        "-": () => setView(zoom(view, middle, 1 / 0.6, endMs)),
        h: () => setView(pan(view, -step, endMs)),
        l: () => setView(pan(view, step, endMs)),
        0: () => setView(wholeRun(endMs)),
      };
      actions[key]?.();
    };
    addEventListener("keydown", onKey);
    return () => removeEventListener("keydown", onKey);
  });

  const [{ windows }, lastEvent] = [run.scope ?? everything, entries.at(-1)?.event ?? 0];
  const drawing = { view, hidden: filter.hidden, setView };
  return (
    <section class="run">
      <FilterBar servers={model.servers} filter={filter} setFilter={setFilter}>
        <button type="button" onClick={() => setView(wholeRun(endMs))}>
          whole run
        </button>
        <button type="button" onClick={() => setView(viewAround(keyTimesMs, endMs))}>
          key events
        </button>
        {props.children}
      </FilterBar>
      {windows.every(([first, last]) => first > 0 || last < lastEvent) && (
        <p class="partial">
          This run is long, so the page has all details only for{" "}
          {windows.map(([first, last]) => `#${first}–${Math.min(last, lastEvent)}`).join(", ")}.{" "}
          {logsCommand && (
            <>
              For the rest:{" "}
              <code>
                {logsCommand} --around {event}
              </code>
            </>
          )}
        </p>
      )}
      <DiagramView
        {...drawing}
        model={model}
        selected={selected}
        keyEvents={keyEvents.filter(({ group }) => !group || `${group}` === states[0]?.group)}
        failureRates={run.failureRates}
        choose={choose}
      />
      {otherModel !== undefined && (
        <DiagramView
          {...drawing}
          model={otherModel}
          selected={undefined}
          keyEvents={[]}
          failureRates={otherRun!.failureRates}
          choose={() => {}}
        />
      )}
      <div class="panes">
        <div>
          <EventList entries={entries} shown={shown} selected={selected} choose={choose} />
          {model.stacks.length > 0 && (
            <SourceView
              key={places.join()}
              places={places}
              sources={run.sources ?? {}}
              search={(place) =>
                setFilter({ ...filter, words: place.includes(" ") ? `"${place}"` : place })
              }
            />
          )}
        </div>
        <div>
          <ServerTable model={model} states={states} position={position} />
          <FieldTable
            timeline={model}
            states={states.filter(
              ({ server }) => server < model.servers && !filter.hidden.has(server),
            )}
            position={position}
            choose={choose}
          />
        </div>
      </div>
      <details class="faint">
        <summary>
          Click a value to go to the write that set it. j and k step through events. More keys and
          legend
        </summary>
        <Legend hasSpans={model.spans.length > 0} />
        <p>
          Keys: n and p next and previous key event, + and - zoom, h and l move, 0 whole run, Tab
          and Enter for all else. Diagram: drag to move, scroll or pinch to zoom, click to select an
          event.
        </p>
      </details>
    </section>
  );
}
