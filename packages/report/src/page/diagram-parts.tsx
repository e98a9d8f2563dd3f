// The marks of the diagram, and the legend that explains them.
import { useMemo } from "preact/hooks";
import type { Axis, Column } from "./axis.ts";
import type { DiagramMessage } from "./messages.ts";
import { faultsAt, type Instant, type LaneState, type RunModel } from "./run-model.ts";

export const secondsText = (atMs: number) => `${(atMs / 1000).toFixed(3)} s`;

interface LaneProps {
  readonly model: RunModel;
  readonly server: number;
  readonly width: number;
  readonly hasLabels?: boolean;
  x(at: Instant): number;
}

function lookOf({ isUp, isConnected, isPaused, shown }: LaneState): string {
  return isUp ? `${shown?.role ?? "unknown"}${isConnected && !isPaused ? "" : " cut"}` : "down";
}

/** The line of a server, in the colours of its roles. */
export function Lane({ model, server, width, hasLabels, x }: LaneProps) {
  const textsOf = ({ shown: { role, currentTerm } = {} }: LaneState) => {
    if (!hasLabels || !currentTerm) return [];
    return [...(role ? [`${role}, term ${currentTerm}`] : []), `term ${currentTerm}`];
  };
  const keyOf = (state?: LaneState) => state && lookOf(state) + textsOf(state).join();
  const states = (model.lanes[server] ?? []).filter(
    (it, i, all) => keyOf(it) !== keyOf(all[i - 1]),
  );
  const spans = model.spans.filter((span) => span.server === server);
  const faults = spans.filter(({ type }) => type === "fault");
  const edges = faults.flatMap(({ from, to }) => [from, to]).sort((a, b) => a.event - b.event);
  /** Returns the periods that begin at `starts`, except for those within one fold. */
  const periods = <Start extends Instant>(starts: readonly Start[]) =>
    starts
      .map((start, i) => ({ start, from: x(start), to: starts[i + 1] ? x(starts[i + 1]!) : width }))
      .filter(({ from, to }) => from < to);
  const label = (texts: readonly string[], from: number, to: number, y: number) => (
    <text x={from + 21} y={y}>
      {texts.find((text) => hasLabels && 5.6 * text.length + 21 < to - from)}
    </text>
  );
  return (
    <>
      <path class="lane down" d={`M0 0H${width}`} />
      {periods(edges).map(({ start, from, to }) => {
        const text = faultsAt(faults, server, start.atMs);
        return text === "" ? null : (
          <g key={from} class="fault">
            <rect x={from} width={to - from} y={-2} height={hasLabels ? 18 : 4} />
            {label([text], from, to, 13)}
          </g>
        );
      })}
      {periods(states).map(({ start, from, to }) => (
        <g key={from} class={`lane ${lookOf(start)}`}>
          <path d={`M${from} 0H${to}`} />
          {label(textsOf(start), from, to, -6)}
        </g>
      ))}
      {spans.map(({ type, from, to, text }, i) =>
        type === "fault" || !hasLabels || x(from) === x(to) ? null : (
          <path key={i} class={`call ${type}`} d={`M${x(from)} 6H${x(to)}`}>
            <title>{`${text}: ${type}`}</title>
          </path>
        ),
      )}
    </>
  );
}

type TimeProps = { readonly axis: Axis; readonly height: number; open(event: number): void };

/** Marks the folds with their durations, and writes times between them where there is room. */
export function TimeAxis({ axis: { columns, folds }, height, open }: TimeProps) {
  const ticks: Column[] = [];
  for (const column of columns.slice(0, -1)) {
    const { x = -100, atMs = -1 } = ticks.at(-1) ?? {};
    const hasRoom = column.x > x + 130 && folds.every((fold) => Math.abs(fold.x - column.x) > 56);
    if (hasRoom && Math.round(column.atMs) !== Math.round(atMs)) ticks.push(column);
  }
  return (
    <g class="time faint" transform={`translate(0 ${height + 11})`}>
      {ticks.map(({ x, atMs }) => (
        <text key={x} x={x}>{`at ${secondsText(atMs)}`}</text>
      ))}
      {folds.map(({ x, ms, hidden, kind }, i) => {
        // The folds at the ends continue the diagram. The others open in their middle.
        const share = x < columns[0]!.x ? 1 : x > columns.at(-1)!.x ? 0 : 0.5;
        const target = hidden[Math.floor(share * (hidden.length - 1))]?.event;
        const width = hidden.length > 0 ? 24 : 6;
        return (
          <g key={i} class={kind} onPointerDown={() => target !== undefined && open(target)}>
            <rect x={x - width / 2} width={width} y={-height - 12} height={height + 1} />
            <text x={x}>{ms < 999.5 ? `${Math.round(ms)} ms` : `${(ms / 1000).toFixed(1)} s`}</text>
            <text x={x} y={12}>
              {kind}
            </text>
          </g>
        );
      })}
    </g>
  );
}

type OverviewProps = Pick<LaneProps, "model" | "width"> & {
  readonly axis: Axis;
  select(event: number): void;
};

/** The whole run in proportion to its time, with marks at what the diagram shows. */
export function Overview({ model, axis, width, select }: OverviewProps) {
  const { moments, lanes, endMs } = model;
  const height = 3 * Math.max(lanes.length, 2) + 6;
  const x = ({ atMs }: Instant) => (atMs / (endMs || 1)) * width;
  const row = (_: unknown, server: number) => (
    <g key={server} transform={`translate(0 ${3 * server + 6})`}>
      <Lane model={model} server={server} width={width} x={x} />
    </g>
  );
  const rows = useMemo(() => lanes.map(row), [model, width]);
  const point = ({ clientX, currentTarget }: PointerEvent) => {
    const pointed = clientX - (currentTarget as Element).getBoundingClientRect().left;
    select((moments.find((moment) => x(moment) >= pointed) ?? moments.at(-1)!).event);
  };
  return (
    <>
      <span class="faint">whole run, {(endMs / 1000).toFixed(1)} s</span>
      <svg aria-hidden="true" width={width} height={height} onPointerDown={point}>
        {lanes.length > 0 ? rows : <path class="lane" d={`M0 7H${width}`} />}
        {axis.columns.map(({ keyEvent: isKey, ...at }, i) => (
          <path key={i} class={isKey ? "key" : "cursor"} d={`M${x(at)} 0v${isKey ? height : 4}`} />
        ))}
      </svg>
    </>
  );
}

/** The name and the arrowhead of each fate of a message. */
const fates: Record<DiagramMessage["fate"], readonly [name: string, head: string]> = {
  arrived: ["arrived", "M-2 0l-6 -2.5v5z"],
  lost: ["lost", "M-3 -3l6 6m0 -6l-6 6"],
  "in-flight": ["in flight at the end", "M0 0a3 3 0 1 0 6 0a3 3 0 1 0 -6 0"],
  unrecorded: ["arrival not recorded", ""],
};

type Point = readonly [x: number, y: number];

export function Arrow(props: Pick<DiagramMessage, "fate"> & Record<"from" | "to", Point>) {
  const { fate, from, to } = props;
  const angle =
    fate === "lost" ? 0 : (Math.atan2(to[1] - from[1], to[0] - from[0]) * 180) / Math.PI;
  return (
    <g class={`arrow ${fate}`}>
      <path d={`M${from}L${to}`} />
      <path d={fates[fate][1]} transform={`translate(${to}) rotate(${angle})`} />
    </g>
  );
}

/** Explains the marks that the run has. The filter's buttons show the colours of messages. */
export function Legend({ model: { messages, spans, lanes } }: { readonly model: RunModel }) {
  const hasUnknown = lanes.some((lane) => lane.some(({ isUp, shown }) => isUp && !shown?.role));
  const item = (text: string, look: string, mark = <path class={look} d="M0 6H18" />) => (
    <span key={text}>
      <svg aria-hidden="true">{mark}</svg> {text}
    </span>
  );
  return (
    <figcaption class="legend">
      {["leader", "candidate", "follower", "down"].map((role) => item(role, `lane ${role}`))}
      {hasUnknown && item("role unknown", "lane unknown")}
      {item("cut off or paused", "lane cut")}
      {[...new Set(messages.map(({ fate }) => fate))].map((fate) =>
        item(fates[fate][0], "", <Arrow fate={fate} from={[0, 6]} to={[13, 6]} />),
      )}
      {[...new Set(spans.map(({ type }) => type))].map((type) =>
        item(type === "fault" ? type : `call ${type}`, `call ${type}`),
      )}
    </figcaption>
  );
}
