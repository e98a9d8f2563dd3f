import { render } from "preact";
import { useEffect, useState } from "preact/hooks";
import { CauseView } from "./cause-view.tsx";
import { HistoryView } from "./history-view.tsx";
import { formatRoute, parseRoute, type Route } from "./location.ts";
import { type PageCause, type PageData, readPage } from "./run-model.ts";

const data = readPage();

function App() {
  const [route, setRoute] = useState<Route>(parseRoute(location.hash));
  useEffect(() => {
    const onHashChange = () => setRoute(parseRoute(location.hash));
    addEventListener("hashchange", onHashChange);
    return () => removeEventListener("hashchange", onHashChange);
  }, []);
  const goTo = (changed: Partial<Route>) => {
    const next = { ...route, ...changed };
    history.replaceState(null, "", formatRoute(next));
    setRoute(next);
  };
  const cause = data.causes[route.cause - 1] ?? data.causes[0];
  return (
    <>
      <div class="screen">
        <Header data={data} />
        {data.causes.length > 1 && (
          <nav aria-label="Causes">
            {data.causes.map((each, position) => (
              <CauseTab
                key={position}
                cause={each}
                isOpen={each === cause}
                open={() => goTo({ cause: position + 1, run: 1, event: undefined })}
              />
            ))}
          </nav>
        )}
        {cause === undefined ? (
          <p>No run failed.</p>
        ) : (
          <CauseView key={route.cause} cause={cause} route={route} goTo={goTo} />
        )}
      </div>
      {data.history !== undefined && data.history.length > 0 && (
        <HistoryView tests={data.history} />
      )}
    </>
  );
}

function Header({ data }: { data: PageData }) {
  const { command, version, subject, createdAtMs, tests, qualifications } = data;
  const failed = tests.reduce((sum, row) => sum + row.failed, 0);
  const total = tests.reduce((sum, row) => sum + row.total, 0);
  return (
    <header>
      <h1>
        {failed} of {total} runs failed
      </h1>
      <p>
        <code>{command}</code>
      </p>
      <p class="faint">
        {subject} · {version} · {new Date(createdAtMs).toLocaleString()}
      </p>
      {qualifications.length > 0 && (
        <details>
          <summary>
            Qualifications: {[...new Set(qualifications.map(({ title }) => title))].join(", ")}
          </summary>
          <ul>
            {qualifications.map(({ text }) => (
              <li key={text} style="white-space: pre-line">
                {text}
              </li>
            ))}
          </ul>
        </details>
      )}
    </header>
  );
}

interface CauseTabProps {
  readonly cause: PageCause;
  readonly isOpen: boolean;
  open(): void;
}

function CauseTab({ cause, isOpen, open }: CauseTabProps) {
  const failed = cause.tests.reduce((sum, row) => sum + row.failed, 0);
  return (
    <button
      type="button"
      title={cause.title ?? cause.sentence}
      aria-current={isOpen}
      onClick={open}
    >
      <strong>{failed} ×</strong> {cause.title ?? cause.sentence}
    </button>
  );
}

render(<App />, document.getElementById("app")!);
