import { stateAt } from "@raft-stress/timeline";
import { useLayoutEffect, useMemo, useRef } from "preact/hooks";
import { scrollable } from "./layout.tsx";
import { logColumns, logInFields, reportedLog } from "./logs.ts";
import { faultsAt, type LaneState, type RunModel, type ShownState } from "./run-model.ts";

interface TableProps {
  readonly model: RunModel;
  /** The index of the last entry of the selected event. */
  readonly position: number;
}

/** Shows the role and the log of every server after an event, as `logs --state` does. */
export function ServerTable({ model, position }: TableProps) {
  const { entries, lanes, isImplied, spans } = model;
  const { event = 0, atMs = 0 } = entries[position] ?? {};
  const states = useMemo(() => stateAt(model, position), [model, position]);
  const current = lanes.map((lane) => lane.findLast((state) => state.event <= event));
  const logs = current.map((state, server) =>
    isImplied
      ? logInFields(
          states.find((each) => each.server === server)?.fields ?? {},
          model.initialFields,
          model.layout,
        )
      : reportedLog(state?.shown),
  );
  const [columns, source] = [logColumns(logs), logs.find((log) => log?.source)?.source];
  const names = current.find((state) => state?.shown?.own)?.shown?.own?.names;
  const inferred = current.flatMap((state, server) =>
    isImplied && spans.length === 0 && state?.shown && !state.shown.own ? `S${server}` : [],
  );
  const box = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    const pane = box.current!;
    const [name, role] = pane.querySelectorAll("th");
    pane.style.setProperty("--role-left", `${name!.offsetWidth}px`);
    pane.style.setProperty("--term-left", `${name!.offsetWidth + role!.offsetWidth}px`);
    const first = pane.querySelector<HTMLElement>(".differs");
    pane.scrollLeft = first ? first.offsetLeft + first.offsetWidth - 0.92 * pane.clientWidth : 0;
  }, [position]);
  return (
    <div class="servers" ref={box} {...scrollable}>
      <table>
        <thead>
          <tr class="faint">
            <th>after #{event}</th>
            <th>role</th>
            <th>term</th>
            <th>vote</th>
            {columns.map(({ from, to, differs }) => (
              <th key={from} class={differs ? "index differs" : "index"}>
                {from === to ? from : `${from}–${to}`}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {current.map((state, server) => {
            const shown = state?.shown;
            const role = state?.isUp ? roleText(shown) : undefined;
            const conditions = [role, conditionOf(state), faultsAt(spans, server, atMs)];
            return (
              <tr key={server} class={state?.isUp ? (shown?.role ?? "") : "down"}>
                <th>S{server}</th>
                <td>
                  <div class="role">{conditions.filter(Boolean).join(", ") || "running"}</div>
                </td>
                <td>{shown?.currentTerm}</td>
                <td>{voteText(shown)}</td>
                {logs[server] && columns.length > 0 ? (
                  columns.map(({ from, cells: { [server]: cell } }) => (
                    <td
                      key={from}
                      class={cell!.kind}
                      title={cell!.kind}
                      style={{ "--term": cell!.term }}
                    >
                      {cell!.term}
                    </td>
                  ))
                ) : (
                  <td colSpan={columns.length || 1}>
                    {logs[server] ? "empty log" : shown && logText(shown)}
                  </td>
                )}
              </tr>
            );
          })}
        </tbody>
      </table>
      <p class="faint">
        {columns.length > 0 &&
          `Terms in ${source ?? "the logs"}. Framed: committed. Hatched: snapshot. Red: logs differ. `}
        {names && `Role, term and vote: ${names.join(", ")}. `}
        {inferred.length > 0 &&
          `The fields of ${inferred.join(", ")} are not recorded here. ` +
            "The values are inferred from messages, and may be out of date."}
      </p>
    </div>
  );
}

/** Describes a log whose entries are not known. */
function logText({ lastIndex, lastTerm, commitIndex }: ShownState): string {
  const end = lastIndex === undefined ? [] : [`log ends at ${lastIndex} in term ${lastTerm}`];
  return [...end, ...(commitIndex === undefined ? [] : [`committed ${commitIndex}`])].join(", ");
}

function conditionOf(state: LaneState | undefined): string | undefined {
  if (!state?.isUp) return state ? "down" : "not started";
  if (state.isPaused) return "paused";
  return state.isConnected ? undefined : "cut off";
}

/** Where only the number of a role is recorded, messages may show what it means. */
function roleText({ own, role }: ShownState = {}): string | undefined {
  const text = own?.role?.replace(/^"(.*)"$/, "$1");
  if (text === undefined || !/^\d+$/.test(text)) return own ? text : role;
  return role ?? `unknown (${text})`;
}

function voteText(shown: ShownState | undefined): string {
  if (shown?.own) return shown.own.vote ?? "";
  if (shown?.unread?.includes("vote")) return "not read";
  return shown?.votedFor === undefined ? "" : `S${shown.votedFor}`;
}
