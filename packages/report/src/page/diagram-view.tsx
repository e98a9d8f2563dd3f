import { nameOf, textOf } from "@raft-stress/timeline";
import { useLayoutEffect, useMemo, useRef } from "preact/hooks";
import { type Axis, axisOf, indexAt, xOf } from "./axis.ts";
import { Arrow, Lane, Legend, Overview, secondsText, TimeAxis } from "./diagram-parts.tsx";
import type { Filter } from "./filter.tsx";
import type { GoTo, Route } from "./location.ts";
import type { DiagramMessage } from "./messages.ts";
import type { KeyEvent, RunModel } from "./run-model.ts";
import { useKeys } from "./use-keys.ts";
import { useSize } from "./use-size.ts";

interface DiagramProps {
  readonly model: RunModel;
  /** The selected event, and the key event if it is one. */
  readonly event: number;
  readonly keyEvent: KeyEvent | undefined;
  readonly hidden: Filter["hidden"];
  readonly zoom: Route["zoom"];
  readonly goTo: GoTo;
  select(event: number | KeyEvent): void;
}

const [nameWidth, minWidth] = [36, 600];
const [axisHeight, maxRowHeight] = [28, 90];
/** A narrower label has only the number of its event. The list of key events has the text. */
const minTextWidth = 110;

/** The space-time diagram: a row for each server, and one for the test and its clients. */
export function DiagramView(props: DiagramProps) {
  const { model, event, keyEvent: chosen, hidden, select, zoom, goTo } = props;
  const { moments, messages, servers, keyEvents, failedAt } = model;
  const box = useRef<HTMLElement>(null);
  const width = Math.max(useSize(box, "clientWidth") - nameWidth - 12, minWidth);
  const mainEvents = [...keyEvents.map((it) => it.event), failedAt];
  const overview = useMemo(() => {
    const causes = messages.filter(({ arrival }) => arrival && mainEvents.includes(arrival.event));
    return axisOf(model, [...mainEvents, ...causes.map(({ sent }) => sent.event)], width);
  }, [model, width]);
  const isHiddenIn = (axis: Axis) =>
    axis.folds.some((fold) => fold.hidden[0] && fold.x === xOf(axis, event));
  /** The event whose surroundings are shown instead of the key events. */
  const focus = (zoom ?? (!chosen && isHiddenIn(overview) ? event : 0)) || undefined;
  const setFocus = (next = 0, how?: "replace") => goTo({ zoom: next }, how);
  const axis = useMemo(
    () => (focus === undefined ? overview : axisOf(model, [focus], width)),
    [overview, focus],
  );
  const x = (at: number) => xOf(axis, at);
  // The diagram follows the selection, unless both have come from the browser's history.
  const previous = useRef({ event, zoom });
  useLayoutEffect(() => {
    const isSelected = previous.current.event !== event && previous.current.zoom === zoom;
    if (isSelected && focus !== undefined) setFocus(isHiddenIn(axis) ? event : focus, "replace");
    previous.current = { event, zoom };
  }, [event, zoom]);
  const move = (by: number) =>
    setFocus(
      moments.slice(0, Math.max(indexAt(moments, focus ?? event) + by, 1)).at(-1)!.event || 1,
      focus === undefined ? undefined : "replace",
    );
  const toggle = () => setFocus(focus === undefined ? event : undefined);
  useKeys({ h: () => move(-15), l: () => move(15), 0: toggle });

  const leastRow = Math.max(Math.min(120 / (servers + 1), 40), model.spans.length > 0 ? 24 : 20);
  const drawing = useRef<HTMLDivElement>(null);
  const room = (useSize(drawing, "clientHeight") - axisHeight) / (servers + 1);
  const rowHeight = Math.min(Math.max(leastRow, room), maxRowHeight);
  const height = (servers + 1) * rowHeight;
  const y = (server = -1) => ((server < 0 ? servers : Math.min(server, servers)) + 0.6) * rowHeight;
  const shown = new Set(axis.columns.map((column) => column.event));
  const keyColumns = axis.columns.flatMap(({ keyEvent, x }) => (keyEvent ? { keyEvent, x } : []));
  const path = keyColumns
    .filter(({ keyEvent }) => keyEvent.isOnPath)
    .map(({ keyEvent, x }) => `${x},${y(keyEvent.server)}`);
  const cursor = keyColumns.find((it) => it.keyEvent === chosen)?.x ?? x(event);
  // A narrow pane scrolls sideways.
  useLayoutEffect(() => {
    const pane = box.current!;
    const offset = nameWidth + cursor - pane.scrollLeft;
    if (offset < 0 || offset > pane.clientWidth - 20)
      pane.scrollLeft += offset - pane.clientWidth / 2;
  }, [cursor]);

  const arrow = ({ sent, to, arrival, kind, fate }: DiagramMessage) => {
    const ends = [sent.event, (arrival ?? sent).event];
    const shownEnds = ends.filter((end) => shown.has(end)).length;
    if (shownEnds === 0 || [kind, sent.server, to].some((it) => hidden.has(it))) return null;
    const [fromX, fromY] = [x(sent.event), y(sent.server)];
    // A message that has not arrived ends before the row of its recipient, and a lost one sooner.
    const rest = fate === "lost" ? 0.6 * (y(to) - fromY) : Math.sign(y(to) - fromY) * 12;
    const [toX, toY] = arrival
      ? [xOf(axis, arrival.event, "begin"), y(to)]
      : [Math.min(fromX + 14, width), y(to) - rest];
    const isHighlighted = ends.some((end) => end === event || mainEvents.includes(end));
    const opacity = isHighlighted ? 1 : 0.33 * shownEnds;
    return (
      <g style={{ color: `var(--${kind})`, opacity, strokeWidth: ends.includes(event) ? 2 : 1 }}>
        <title>{`#${sent.event} ${textOf(sent)}`}</title>
        <Arrow fate={fate} from={[fromX, fromY]} to={[toX, toY]} />
      </g>
    );
  };
  return (
    <figure class="diagram" ref={box} aria-label="Space-time diagram">
      <div class={overview.labelWidth < minTextWidth ? "labels" : "labels with-text"}>
        {keyColumns.map(({ keyEvent, x }, i) => (
          <button
            type="button"
            key={i}
            title={keyEvent.text}
            class={keyEvent.rank === 0 ? "cause" : ""}
            aria-current={keyEvent === chosen}
            style={{ width: `${axis.labelWidth - 3}px`, left: `${nameWidth + x}px` }}
            onClick={() => select(keyEvent)}
          >
            <span>
              <b class="key">#{keyEvent.event}</b>{" "}
              {overview.labelWidth >= minTextWidth && keyEvent.text}
            </span>
          </button>
        ))}
      </div>
      <div
        class="drawing"
        ref={drawing}
        style={{
          width: `${width + nameWidth}px`,
          minHeight: `${(servers + 1) * leastRow + axisHeight}px`,
        }}
      >
        <svg aria-hidden="true" width={width + nameWidth} height={height + axisHeight}>
          <g transform={`translate(${nameWidth})`}>
            {keyColumns.map(({ keyEvent, x }, i) => (
              <path key={i} class="key" opacity={0.3} d={`M${x} 0V${y(keyEvent.server)}`} />
            ))}
            <TimeAxis axis={axis} height={height} open={(event) => setFocus(event)} />
            {messages.map(arrow)}
            {[...model.lanes.keys(), -1].map((server) => (
              <g key={server} transform={`translate(0 ${y(server)})`}>
                <text class="name" x={6 - nameWidth} y={4}>
                  {nameOf({ hasGroups: false }, { server })}
                </text>
                <Lane {...{ model, server, width }} x={(at) => x(at.event)} hasLabels />
              </g>
            ))}
            <text class="key name" x={x(failedAt) + 3} y={y() - 5} text-anchor="end">
              {shown.has(failedAt) && "fails ▾"}
            </text>
            {path.length > 1 && (
              <polyline class="operation" points={path.join(" ")}>
                <title>the path of the operation</title>
              </polyline>
            )}
            <path class="cursor" d={`M${cursor} 0V${height}`} />
            {axis.columns.map(({ keyEvent, x, event, atMs, server, text }, i) => (
              <g key={i} onPointerDown={() => select(keyEvent ?? event)}>
                <title>{`#${event} at ${secondsText(atMs)}: ${text}`}</title>
                <circle class={keyEvent && "key"} cx={x} cy={y(server)} r={keyEvent ? 5 : 2} />
              </g>
            ))}
          </g>
        </svg>
      </div>
      <div class="overview">
        <Overview model={model} axis={axis} width={width - 225} select={select} />
        <button type="button" onClick={toggle}>
          {focus === undefined ? `show all around #${event}` : "show the key events"}
        </button>
      </div>
      {servers > 0 && <Legend model={model} />}
    </figure>
  );
}
