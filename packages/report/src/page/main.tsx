import { render } from "preact";
import { useLayoutEffect } from "preact/hooks";
import type { PageData } from "../data.ts";
import { CauseView } from "./cause-view.tsx";
import { HistoryView } from "./history-view.tsx";
import { useRoute } from "./location.ts";
import { readPage } from "./run-model.ts";
import { TestTable } from "./test-table.tsx";

const data = readPage();
document.title = `${data.title} · ${data.subject} · raft-stress`;

function App() {
  const [route, goTo] = useRoute();
  const cause = data.causes[route.cause - 1] ?? data.causes[0];
  useLayoutEffect(() => {
    const tab = document.querySelector('nav [aria-current="true"]');
    tab?.scrollIntoView({ block: "nearest", inline: "nearest" });
  }, [cause]);
  return (
    <>
      <div class="screen">
        <Header data={data} />
        {data.causes.length > 1 && (
          <nav aria-label="Causes">
            {data.causes.map((each, position) => (
              <button
                type="button"
                key={position}
                class={each.root === undefined ? undefined : "symptom"}
                title={each.headline}
                aria-current={each === cause}
                onClick={() => goTo({ cause: position + 1, event: undefined })}
              >
                <strong>{each.runs} ×</strong>{" "}
                {each.standing && <span class={`standing ${each.standing}`}>{each.standing}</span>}
                {tabLabel(each.headline)}
              </button>
            ))}
          </nav>
        )}
        {cause === undefined ? (
          <p>No run failed.</p>
        ) : (
          <CauseView key={route.cause} cause={cause} report={data} route={route} goTo={goTo} />
        )}
      </div>
      {data.rows.length > 0 && <TestTable data={data} />}
      {data.history !== undefined && data.history.length > 0 && (
        <HistoryView tests={data.history} />
      )}
    </>
  );
}

function Header({ data }: { data: PageData }) {
  const { command, version, subject, createdAtMs, qualifications, remarks } = data;
  const { suffix, endedBy, shortfalls } = data.result;
  const gaps = [...(endedBy ? [`The runs were ended by ${endedBy}`] : []), ...shortfalls];
  return (
    <header>
      <h1>{data.title + suffix}</h1>
      {gaps.length > 0 && (
        <p class="incomplete">
          <b>{endedBy === "--for" && shortfalls.length === 0 ? "" : "Incomplete: "}</b>
          {gaps.join("; ")}
        </p>
      )}
      {data.rows.length > 0 && <Jump to="tests" text="Table of tests" />}
      {!!data.history?.length && <Jump to="history" text="Failure rates over commits" />}
      <p>
        <code>{command}</code>
      </p>
      <p class="faint">
        {subject} · {version} · {new Date(createdAtMs).toLocaleString()}
      </p>
      {[data.overlap ?? [], data.chance ?? []].flat().map((text) => (
        <p key={text}>{text}</p>
      ))}
      {data.accepted.map(({ heading, items }, position) => (
        <Notes key={heading} title={heading} texts={items} isOpen={position === 0} />
      ))}
      <Notes title="Compared with earlier nightly runs" texts={data.changes} />
      <Notes
        title={`Qualifications: ${[...new Set(qualifications.map(({ title }) => title))].join(", ")}`}
        texts={qualifications.map(({ text }) => text)}
      />
      <Notes title="About these runs" texts={remarks} />
    </header>
  );
}

/** It is no link, because the address holds the selection. */
function Jump({ to, text }: { readonly to: string; readonly text: string }) {
  return (
    <button
      type="button"
      class="jump"
      onClick={() => document.getElementById(to)!.scrollIntoView()}
    >
      {text} ↓
    </button>
  );
}

interface NotesProps {
  readonly title: string;
  readonly texts: readonly string[];
  readonly isOpen?: boolean;
}

function Notes({ title, texts, isOpen }: NotesProps) {
  if (texts.length === 0) return null;
  return (
    <details open={isOpen}>
      <summary>{title}</summary>
      <p style="white-space: pre-wrap">{texts.join("\n")}</p>
    </details>
  );
}

render(<App />, document.getElementById("app")!);

/** A tab is narrow, and the failures of Go tests often differ only after the name of their file. */
function tabLabel(title: string): string {
  return title.replace(/^\S+\.go:(\d+):/, "line $1:");
}
