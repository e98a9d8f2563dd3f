import type { PageCause, PageData } from "../data.ts";
import type { CodeLine } from "../report.ts";
import { scrollable } from "./layout.tsx";
import { formatRoute } from "./location.ts";

interface TextProps {
  readonly cause: PageCause;
  readonly report: PageData;
}

/** Lays out what the report says about a cause, apart from its events and its commands. */
export function CauseText({ cause, report }: TextProps) {
  const { doubt, experiments, symptoms, failedAt, plan } = cause;
  const linkTo = (key: string, text: string) => {
    const position = report.causes.findIndex((each) => each.key === key);
    return <a href={formatRoute({ cause: position + 1, event: undefined })}>{text}</a>;
  };
  const root = report.causes.find(({ key }) => key === cause.root);
  const { excerpt, wholeMessage } = cause;
  const isInMessage = wholeMessage?.includes(excerpt[0] ?? "");
  const drawn = [wholeMessage ?? [], isInMessage ? [] : excerpt, cause.diagram].flat();
  return (
    <div class="facts" {...scrollable}>
      {cause.whyNoRun && <p class="partial">{cause.whyNoRun}</p>}
      {doubt && <p>{doubt.text}</p>}
      {cause.sentences.map((text) => (
        <p key={text}>{text === cause.story ? <b>{text}</b> : text}</p>
      ))}
      {experiments.length > 0 && (
        <section class="proof">
          {experiments.map(({ text }) => (
            <p key={text}>{text}</p>
          ))}
        </section>
      )}
      <CodeLines lines={cause.leads} />
      {cause.details.map((text) => (
        <p key={text}>{text}</p>
      ))}
      {drawn.length > 0 && <pre {...scrollable}>{drawn.join("\n")}</pre>}
      {failedAt && <p>at {failedAt}</p>}
      <CodeLines lines={cause.sites} />
      {root && <p>Reported together with {linkTo(root.key, root.headline)}</p>}
      {symptoms && (
        <>
          <p>{symptoms.sentence}</p>
          <ul>
            {symptoms.causes.map(({ key, text, counts }) => (
              <li key={key}>{linkTo(key, `${text} ${counts}`)}</li>
            ))}
          </ul>
        </>
      )}
      <p class="faint">{[cause.frequency, ...cause.tags].join("; ")}</p>
      {cause.remarks.map(({ label, text }) => (
        <p key={text}>
          <span class="faint">{label}:</span> {text}
        </p>
      ))}
      {report.fixed?.note && <p class="faint">fixed: {report.fixed.note}</p>}
      {plan.whole.length > 0 && (
        <figure class="plan">
          <figcaption>plan</figcaption>
          <pre>{plan.whole.join("\n")}</pre>
        </figure>
      )}
    </div>
  );
}

function CodeLines({ lines }: { readonly lines: readonly CodeLine[] }) {
  if (lines.length === 0) return null;
  return (
    <div class="code-rows">
      {lines.map(({ label, place, source, comment }, position) => (
        <div key={position}>
          <span>{comment === undefined ? label : `${label}: ${comment}`}</span>
          <code class="faint">{place}</code>
          <code>{source}</code>
        </div>
      ))}
    </div>
  );
}
