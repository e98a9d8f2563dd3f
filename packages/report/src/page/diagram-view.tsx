import { useEffect, useRef } from "preact/hooks";
import type { RunData } from "../data.ts";
import { type Drawing, draw, entryAt, timeAt } from "./diagram.ts";
import { messageKinds, spanColors } from "./run-model.ts";
import { pan, type View, zoom } from "./view.ts";

interface DiagramProps extends Drawing {
  readonly failureRates: RunData["failureRates"];
  setView(view: View): void;
  choose(position: number): void;
}

/** The space-time diagram. Drag to move, scroll or pinch to zoom, click to select an event. */
export function DiagramView({ failureRates, setView, choose, ...drawing }: DiagramProps) {
  const canvas = useRef<HTMLCanvasElement>(null);
  const { view, model } = drawing;
  const pointers = useRef(new Map<number, number>());
  const hasMoved = useRef(false);

  useEffect(() => {
    const redraw = () => draw(canvas.current!, drawing);
    const frame = requestAnimationFrame(redraw);
    addEventListener("resize", redraw);
    return () => {
      cancelAnimationFrame(frame);
      removeEventListener("resize", redraw);
    };
  });

  // `passive: false` allows the listener to prevent the browser from scrolling the page.
  useEffect(() => {
    const element = canvas.current!;
    const onWheel = (event: WheelEvent) => {
      event.preventDefault();
      const { offsetX, deltaX, deltaY, shiftKey } = event;
      const isSideways = shiftKey || Math.abs(deltaX) > Math.abs(deltaY);
      const span = view.toMs - view.fromMs;
      setView(
        isSideways
          ? pan(view, ((deltaX || deltaY) / element.clientWidth) * span, model.endMs)
          : zoom(view, timeAt(offsetX, element.clientWidth, view), 1.002 ** deltaY, model.endMs),
      );
    };
    element.addEventListener("wheel", onWheel, { passive: false });
    return () => element.removeEventListener("wheel", onWheel);
  });

  const onMove = ({ pointerId, offsetX, currentTarget }: PointerEvent) => {
    const before = pointers.current.get(pointerId);
    if (before === undefined || offsetX === before) return;
    hasMoved.current = true;
    const width = (currentTarget as HTMLCanvasElement).clientWidth;
    const others = [...pointers.current].filter(([id]) => id !== pointerId);
    pointers.current.set(pointerId, offsetX);
    const other = others[0]?.[1];
    if (other === undefined) {
      const span = view.toMs - view.fromMs;
      setView(pan(view, ((before - offsetX) / width) * span, model.endMs));
    } else {
      const factor = Math.max(Math.abs(before - other), 8) / Math.max(Math.abs(offsetX - other), 8);
      setView(zoom(view, timeAt(other, width, view), factor, model.endMs));
    }
  };

  return (
    <figure>
      <canvas
        ref={canvas}
        style={{ height: `max(${22 + model.servers * 26}px, 22vh)` }}
        aria-label="Space-time diagram: a lane for each server, time from left to right"
        onPointerDown={(event) => {
          event.currentTarget.setPointerCapture(event.pointerId);
          pointers.current.set(event.pointerId, event.offsetX);
          hasMoved.current = false;
        }}
        onPointerMove={onMove}
        onPointerCancel={({ pointerId }) => pointers.current.delete(pointerId)}
        onPointerUp={(event) => {
          pointers.current.delete(event.pointerId);
          const found = hasMoved.current ? undefined : entryAt(event.currentTarget, event, drawing);
          if (found !== undefined) choose(found);
        }}
      />
      {failureRates.length > 1 && (
        <FailureRates model={model} failureRates={failureRates} view={view} />
      )}
    </figure>
  );
}

/**
 * Draws the failure rate of runs that diverge from this one only after an event. The event at which
 * the rate rises is the one that determines the failure.
 */
function FailureRates({
  model,
  failureRates,
  view,
}: Pick<DiagramProps, "model" | "failureRates" | "view">) {
  const span = view.toMs - view.fromMs;
  const xOf = (atMs: number) => ((atMs - view.fromMs) / span) * 1000;
  const points = failureRates.map(({ event, rate }) => {
    const entry = model.entries.find((each) => each.event >= event);
    return { x: xOf(entry?.atMs ?? model.endMs), y: 40 - rate * 38 };
  });
  const steps = points.map(({ x, y }, i) => (i === 0 ? `M${x} ${y}` : `H${x} V${y}`));
  const path = `${steps.join(" ")} H${xOf(model.endMs)}`;
  return (
    <figcaption>
      <svg viewBox="0 0 1000 42" preserveAspectRatio="none" aria-hidden="true">
        <path d={path} />
      </svg>
      Failure rate of runs that are the same up to this point
    </figcaption>
  );
}

const roles = ["leader", "candidate", "follower", "down"];

/** Explains the colours and the lines of the diagram. */
export function Legend({ hasSpans }: { readonly hasSpans: boolean }) {
  return (
    <p class="legend faint">
      Servers:{" "}
      {roles.map((role) => (
        <span key={role} style={{ borderColor: `var(--${role})` }}>
          {role}
        </span>
      ))}{" "}
      dashed: disconnected or paused. Messages:{" "}
      {messageKinds.map((kind) => (
        <span key={kind} style={{ borderColor: `var(--${kind})` }}>
          {kind}
        </span>
      ))}{" "}
      pale: replies; with a cross: lost. Dots: key events.
      {hasSpans && " Shaded: faults. Client calls, below a lane: "}
      {hasSpans &&
        (["done", "refused", "unknown"] as const).map((outcome) => (
          <span key={outcome} style={{ borderColor: `var(--${spanColors[outcome]})` }}>
            {outcome}
          </span>
        ))}
    </p>
  );
}
