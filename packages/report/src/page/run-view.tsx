import { endOfEvent, type ServerState, stateAt, type Timeline } from "@raft-stress/timeline";
import type { ComponentChildren } from "preact";
import { useEffect, useMemo, useState } from "preact/hooks";
import type { PackedRun } from "../data.ts";
import { DiagramView } from "./diagram-view.tsx";
import { EventList } from "./event-list.tsx";
import { FieldTable } from "./field-table.tsx";
import { type Filter, FilterToggles, SearchBox, shownPositions } from "./filter.tsx";
import { Pane, Split } from "./layout.tsx";
import type { GoTo, Route } from "./location.ts";
import { failedEventOf, type KeyEvent, loadRun, modelOf, type RunModel } from "./run-model.ts";
import { type FieldChoice, Selection } from "./selection.tsx";
import { ServerTable } from "./server-table.tsx";
import { framesOf, positionOf } from "./source-places.ts";
import { SourceView } from "./source-view.tsx";
import { Tabs } from "./tabs.tsx";
import { useKeys } from "./use-keys.ts";
import { useWholeLines } from "./use-whole-lines.ts";

interface RunProps {
  readonly run: PackedRun;
  /** What the report says about the failure. */
  readonly summary: ComponentChildren;
  readonly keyEvents: readonly KeyEvent[];
  /** Number of the selected event. */
  readonly event: number | undefined;
  /** The key event that was chosen last, if it is the selected one. Several may share a number. */
  readonly keyEvent: KeyEvent | undefined;
  /** The command that shows the rest of the run. */
  readonly logsCommand: string | undefined;
  readonly route: Route;
  readonly goTo: GoTo;
  select(event: number | KeyEvent): void;
}

export function RunView(props: RunProps) {
  const [timeline, setTimeline] = useState<Timeline | undefined>(undefined);
  useEffect(() => void loadRun(props.run).then(setTimeline), [props.run]);
  const entries = timeline?.entries ?? [];
  const event = props.event ?? failedEventOf(entries);
  const groups = useMemo(() => [...new Set(entries.flatMap((it) => it.group ?? []))], [timeline]);
  // The diagram follows the selected event into its group, until another group is chosen.
  const groupAt = (number?: number) => entries.find((it) => it.event === number && it.group)?.group;
  // A clerk belongs to no group, but the servers that it calls do.
  const ofKeyEvents = props.keyEvents.map((it) => groupAt(it.event)).findLast(Boolean);
  const ownGroup = groupAt(event) ?? ofKeyEvents;
  const group = groups.find((it) => it === props.route.group) ?? ownGroup ?? groups.at(-1);
  const model = useMemo(
    () => timeline && modelOf(timeline, props.run.servers, props.keyEvents, group),
    [timeline, group],
  );
  if (model === undefined) return <p class="faint">Unpacking the run ...</p>;
  return (
    <LoadedRun {...props} event={event} model={model}>
      {groups.length > 1 && (
        <select
          aria-label="group"
          value={group}
          onChange={({ currentTarget }) => props.goTo({ group: currentTarget.value })}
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
  readonly children: ComponentChildren;
}

function LoadedRun({ run, model, select, route, goTo, ...props }: LoadedProps) {
  const { entries } = model;
  const { event = 0, keyEvent, logsCommand } = props;
  const [hidden, setHidden] = useState<Filter["hidden"]>(new Set());
  const filter = { hidden, words: route.search ?? "" };
  const shown = useMemo(() => shownPositions(model, filter), [model, hidden, filter.words]);
  const [field, setField] = useState<FieldChoice | undefined>(undefined);
  const { entry: chosen = -1, tab = "Events" } = route;
  const isChosen = keyEvent === undefined && entries[chosen]?.event === event;
  const position = isChosen ? chosen : positionOf(model, event, keyEvent);
  const selected = position === -1 ? undefined : position;
  const states = useMemo(() => stateAt(model, position), [model, position]);
  const frames = useMemo(
    () => framesOf(run, model, position, keyEvent),
    [model, position, keyEvent],
  );

  function choose(next: number | undefined, how?: "replace"): void {
    if (next !== undefined)
      goTo({ event: entries[next]!.event, entry: next, group: route.group }, how);
  }

  // The first step leaves the view that Back returns to.
  const step = (next: number | undefined) => choose(next, isChosen ? "replace" : undefined);
  useKeys({
    j: () => step(shown.find((next) => next > position)),
    k: () => step(shown.findLast((next) => next < position)),
  });
  useWholeLines('[aria-label="Failure"] :is(.summary, .summary > *)');

  const hasFields = entries.some(({ changes }) => changes) || model.fieldsNote !== undefined;
  const search = (words: string) =>
    goTo({ search: words || undefined, tab: undefined }, filter.words ? "replace" : undefined);
  const failure = <Pane title="Failure">{props.summary}</Pane>;
  const hasSource = Object.keys(run.sources ?? {}).length > 0;
  const source = (
    <>
      <Selection entries={entries} position={position} field={field} about={keyEvent?.text} />
      {hasSource && (
        <SourceView
          key={event}
          frames={frames}
          chosen={route.place}
          choose={(place) => goTo({ place })}
          ran={run.code?.[event] ?? []}
          sources={run.sources ?? {}}
          getters={run.getters?.[event] ?? {}}
          search={(place) => search(place.includes(" ") ? `"${place}"` : place)}
        />
      )}
    </>
  );
  const toggles = (
    <>
      <FilterToggles model={model} hidden={hidden} setHidden={setHidden} />
      {props.children}
    </>
  );
  const diagram = (
    <Pane title="Diagram" tools={toggles}>
      <DiagramView {...{ model, event, keyEvent, select, hidden, goTo }} zoom={route.zoom} />
    </Pane>
  );
  const events = (
    <EventList
      entries={entries}
      shown={shown}
      selected={selected}
      choose={choose}
      isPartial={!isWhole(model)}
    />
  );
  const logs = model.servers > 0 && (
    <ServerTable model={model} position={endOfEvent(model, event)} />
  );
  const fields = hasFields && (
    <FieldTable
      {...{ model, position, choose }}
      states={columnsOf(model, states, filter)}
      show={setField}
    />
  );
  const tabs = [
    { title: "Events", content: events },
    { title: "Fields", content: fields },
    { title: "Logs", content: logs },
  ];
  const searchBox = <SearchBox words={filter.words} search={search} />;
  const details = (
    <Tabs
      label="Details"
      tabs={tabs}
      chosen={tab}
      choose={(tab) => goTo({ tab })}
      tools={searchBox}
    />
  );
  const Panes = model.isPlainTest && hasSource ? PlainTestPanes : ClusterPanes;
  return (
    <>
      <Panes {...{ failure, diagram, source, details }} />
      {run.whyNarrowCode && (
        <p class="partial">Calls that waited long are shown only in part: {run.whyNarrowCode}.</p>
      )}
      <ScopeNote model={model} command={logsCommand && `${logsCommand} --around ${event}`} />
      <p class="faint">
        Lines with a bar ran in this event's calls, and grey ones did not. Click a fold to open it,
        or a value to go to its write. Keys: / search, j k events, n p key events, h l move the
        diagram, 0 key events or all.
      </p>
    </>
  );
}

type PanesProps = Readonly<Record<"failure" | "diagram" | "source" | "details", ComponentChildren>>;

function ClusterPanes({ failure, diagram, source, details }: PanesProps) {
  return (
    <Split direction="row" label="Width of the left side" initial="55%">
      <Split direction="column" label="Height of the failure" initial="auto">
        {failure}
        {diagram}
      </Split>
      <Split direction="column" label="Height of the source" initial="66%">
        {source}
        {details}
      </Split>
    </Split>
  );
}

/** The failure and the diagram of a plain test are small, so its source gets a whole side. */
function PlainTestPanes({ failure, diagram, source, details }: PanesProps) {
  return (
    <Split direction="row" label="Width of the left side" initial="53%">
      <Split direction="column" label="Height of the failure" initial="content">
        {failure}
        <Split direction="column" label="Height of the diagram" initial="content">
          {diagram}
          {details}
        </Split>
      </Split>
      {source}
    </Split>
  );
}

/** Returns the states whose fields are shown. A plain Go test has objects of its own. */
function columnsOf(model: RunModel, states: readonly ServerState[], { hidden }: Filter) {
  if (model.servers === 0) return states;
  // A server that has done nothing yet has no state.
  const servers = [...model.lanes.keys()]
    .filter((server) => !hidden.has(server))
    .map((server) => ({ name: `S${server}`, server, group: undefined, isDown: false, fields: {} }))
    .map((empty) => states.find(({ server }) => server === empty.server) ?? empty);
  return model.hasObjects ? [...servers, ...states.filter(({ server }) => server < 0)] : servers;
}

function isWhole({ scope, entries }: RunModel): boolean {
  return scope.windows.some(([first, last]) => first <= 0 && last >= (entries.at(-1)?.event ?? 0));
}

function ScopeNote({ model, command }: { model: RunModel; command: string | undefined }) {
  const { windows } = model.scope;
  const lastEvent = model.entries.at(-1)?.event ?? 0;
  if (isWhole(model)) return null;
  return (
    <p class="partial">
      The page has all details only for{" "}
      {windows.map(([first, last]) => `#${first}–${Math.min(last, lastEvent)}`).join(", ")}.{" "}
      {model.isImplied && model.messages.length > 0 && "Elsewhere, roles come from messages. "}
      {command && (
        <>
          For any event: <code>{command}</code>
        </>
      )}
    </p>
  );
}
