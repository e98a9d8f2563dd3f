import { useEffect, useRef, useState } from "preact/hooks";
import type { PageCause, PageData } from "../data.ts";
import type { Command } from "../report.ts";
import { CauseText } from "./cause-text.tsx";
import { copyText } from "./clipboard.ts";
import { secondsText } from "./diagram-parts.tsx";
import { scrollable } from "./layout.tsx";
import type { GoTo, Route } from "./location.ts";
import { placeLabel } from "./places.ts";
import type { KeyEvent } from "./run-model.ts";
import { RunView } from "./run-view.tsx";
import { useKeys } from "./use-keys.ts";

interface CauseProps {
  readonly cause: PageCause;
  readonly report: PageData;
  readonly route: Route;
  readonly goTo: GoTo;
}

/** Shows a cause of failures: what went wrong, the key events, and the run as a diagram. */
export function CauseView({ cause, report, route, goTo }: CauseProps) {
  const { run, keyEvents } = cause;
  const isOpening = route.event === undefined;
  const keyEvent = isOpening ? openingOf(cause) : keyEvents[(route.key ?? 0) - 1];
  const event = keyEvent?.event ?? route.event;
  const choose = (next: KeyEvent | undefined) =>
    next && goTo({ event: next.event, key: keyEvents.indexOf(next) + 1, zoom: undefined });
  const offset = (it: KeyEvent, i: number) =>
    keyEvent ? i - keyEvents.indexOf(keyEvent) : it.event - (event ?? 0);
  useKeys({
    n: () => choose(keyEvents.find((it, i) => offset(it, i) > 0)),
    p: () => choose(keyEvents.findLast((it, i) => offset(it, i) < 0)),
  });
  const summary = <Summary cause={cause} report={report} selected={keyEvent} select={choose} />;
  return (
    <article class={run && "has-run"}>
      <h2 {...scrollable}>{cause.headline}</h2>
      {run === undefined ? (
        summary
      ) : (
        <RunView
          run={run}
          summary={summary}
          keyEvents={keyEvents}
          keyEvent={keyEvent}
          logsCommand={cause.logsCommand}
          event={event}
          {...{ route, goTo }}
          select={(event) => (typeof event === "number" ? goTo({ event }) : choose(event))}
        />
      )}
    </article>
  );
}

/** The page opens at the same event as the `next` command, or else at the last one with code. */
function openingOf({ keyEvents, run }: PageCause): KeyEvent | undefined {
  const leads = keyEvents.filter(({ rank }) => rank !== undefined);
  const withCode = keyEvents.findLast(({ event, place }) => place ?? run?.code?.[event]?.length);
  return leads.toSorted((a, b) => a.rank! - b.rank!)[0] ?? withCode ?? keyEvents.at(-1);
}

function Summary({ cause, report, selected, select }: KeyEventsProps & { report: PageData }) {
  const { doubt } = cause;
  const { fixed } = report;
  const commands = [
    ...cause.commands,
    ...(doubt?.command ? [{ label: "real", text: doubt.command }] : []),
    ...(fixed ? [{ label: "fixed", text: fixed.command }] : []),
    ...(fixed?.collect ? [{ label: "more", text: fixed.collect }] : []),
  ];
  return (
    <div class="summary">
      <CauseText cause={cause} report={report} />
      <KeyEvents cause={cause} selected={selected} select={select} />
      <Commands commands={commands} />
      {cause.output !== undefined && (
        <figure class="plan">
          <figcaption>output</figcaption>
          <pre>{cause.output}</pre>
        </figure>
      )}
    </div>
  );
}

interface KeyEventsProps {
  readonly cause: PageCause;
  readonly selected: KeyEvent | undefined;
  select(keyEvent: KeyEvent | undefined): void;
}

function KeyEvents({ cause, selected, select }: KeyEventsProps) {
  const list = useRef<HTMLOListElement>(null);
  useEffect(() => {
    const pane = list.current;
    const row = list.current?.querySelector<HTMLElement>('[aria-current="true"]');
    if (!pane || !row) return;
    const minTop = row.offsetTop + row.offsetHeight - pane.clientHeight;
    pane.scrollTop = Math.min(Math.max(pane.scrollTop, minTop), row.offsetTop);
  }, [selected]);
  const placeText = (place: string, caller: string | undefined) => {
    const places = caller ? [place, caller] : [place];
    const { run } = cause;
    // Beside a run, the list has little room, and a click shows the file.
    return (run ? places.map((each) => placeLabel(run, each)) : places).join(", from ");
  };
  if (cause.keyEvents.length === 0) return null;
  return (
    <ol class="key-events" ref={list}>
      {cause.keyEvents.map(
        ({ event, atMs, text, place, caller, rank, isOnPath, breaksRule }, position, all) => (
          <li key={position} class={rank === 0 ? "cause" : ""} data-on-path={isOnPath}>
            <button
              type="button"
              aria-current={all[position] === selected}
              onClick={() => select(all[position])}
            >
              <span class="faint">{secondsText(atMs)}</span>
              {event > 0 && <span class="faint">#{event}</span>}
              <span class="text">{breaksRule ? <b>{text}</b> : text}</span>
              {place !== undefined && <code title={place}>{placeText(place, caller)}</code>}
            </button>
          </li>
        ),
      )}
    </ol>
  );
}

function Commands({ commands }: { readonly commands: readonly Command[] }) {
  const [copied, setCopied] = useState<string | undefined>(undefined);
  const copy = async (line: string) => setCopied((await copyText(line)) ? line : undefined);
  return (
    <dl class="commands">
      {commands.map(({ label, text, withLog: line = text }) => (
        <div key={line}>
          <dt>{label}</dt>
          <dd>
            <code title={line}>{line}</code>
            <button type="button" onClick={() => copy(line)}>
              {copied === line ? "copied" : "copy"}
            </button>
          </dd>
        </div>
      ))}
    </dl>
  );
}
