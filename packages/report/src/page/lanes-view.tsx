import { useState } from "preact/hooks";
import type { LaneEvent } from "../data.ts";

const groups = { operations: ["done", "refused", "unknown"], log: ["log"] };

/** Shows a run of real servers from top to bottom. A lane is shaded while its server has a fault. */
export function LanesView({ events }: { readonly events: readonly LaneEvent[] }) {
  const [hidden, setHidden] = useState<readonly string[]>([]);
  const servers = [...new Set(events.map(({ server }) => server))].filter((id) => id >= 0).sort();
  const faults = events.filter(({ kind }) => kind === "fault");
  const faultsAt = (id: number, atMs: number) =>
    faults
      .filter(({ server, fromMs, toMs }) => server === id && fromMs <= atMs && atMs < toMs)
      .map(({ text }) => text)
      .join(", ");
  const toggle = (kinds: readonly string[], isShown: boolean) =>
    setHidden(isShown ? hidden.filter((kind) => !kinds.includes(kind)) : [...hidden, ...kinds]);
  const cell = (event: LaneEvent, id: number) => {
    const now = faultsAt(id, event.fromMs);
    const lasts = seconds(event.toMs) !== seconds(event.fromMs) && ` until ${seconds(event.toMs)}`;
    return (
      <td key={id} class={now === "" ? "" : "faulty"} title={now}>
        {event.server === id && (
          <span class={event.kind}>
            {event.text}
            <span class="faint">{lasts}</span>
          </span>
        )}
      </td>
    );
  };
  return (
    <>
      <div class="bar">
        {Object.entries(groups).map(([name, kinds]) => (
          <label key={name}>
            <input
              type="checkbox"
              checked={!hidden.includes(kinds[0]!)}
              onChange={({ currentTarget }) => toggle(kinds, currentTarget.checked)}
            />{" "}
            {name}
          </label>
        ))}
      </div>
      <table class="lanes">
        <thead>
          <tr>
            <th>time</th>
            {servers.map((id) => (
              <th key={id}>S{id}</th>
            ))}
          </tr>
        </thead>
        <tbody>
          {events.map(
            (event, position) =>
              !hidden.includes(event.kind) && (
                <tr key={position}>
                  <td class="faint">{seconds(event.fromMs)}</td>
                  {event.kind === "step" ? (
                    <th colSpan={servers.length}>{event.text}</th>
                  ) : (
                    servers.map((id) => cell(event, id))
                  )}
                </tr>
              ),
          )}
        </tbody>
      </table>
    </>
  );
}

const seconds = (ms: number) => `${(ms / 1000).toFixed(3)} s`;
