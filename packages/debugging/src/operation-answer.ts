// Answers `logs --operation`: each attempt of an operation, and what each replica did with it.
import { allRows, inOrder, laterRows, summaryOf } from "@raft-stress/checks/operations";
import { hardWrap, stepLines } from "@raft-stress/report/outputs";
import { pluralise } from "@raft-stress/results";
import { UserError } from "@raft-stress/system/exit-codes";
import { jsonLine } from "@raft-stress/system/plain-text";
import type { Operation, ServiceHistory } from "@raft-stress/timeline";
import { codeChangeCaveat, type Format } from "./answer.ts";
import type { LoggedTimeline } from "./of-log.ts";

const maxOperations = 5;
const maxRows = 40;

/** Throws UserError if no operation matches. */
export function operationAnswer(
  { service }: Pick<LoggedTimeline, "service">,
  which: number | string,
  format: Format,
): readonly string[] {
  const operations = service?.operations ?? [];
  const last = operations.at(-1);
  if (last === undefined)
    throw new UserError(
      "logs: --operation follows the clients of a service, and this run has none; try --grep",
    );
  const found =
    typeof which === "number" ? atEvent(operations, which) : withText(operations, which);
  if (found.length === 0) {
    const wanted =
      typeof which === "number" ? `a step in event ${which}` : `'${which}' in its call`;
    throw new UserError(
      `logs: no operation has ${wanted}. Give an event or a part of a call; the last of ` +
        `${operations.length} is ${last.call} at #${last.begin.event}`,
    );
  }
  if (format.isJson) return found.map((operation) => jsonLine(operationJson(service!, operation)));
  const shown = format.isWhole ? found : found.slice(-maxOperations);
  return [
    ...leftOut(found.length - shown.length, "earlier operation", format),
    ...shown.flatMap((operation) => [...operationLines(service!, operation, format), ""]),
  ].slice(0, -1);
}

export function operationCaveats({ codeChange, service }: LoggedTimeline): readonly string[] {
  return [
    ...(codeChange === undefined ? [] : [codeChangeCaveat(codeChange)]),
    ...(service?.isPartial ? ["only a part of this long run is recorded"] : []),
  ];
}

const stepsOf = (history: ServiceHistory, operation: Operation) =>
  inOrder([...allRows(operation), ...laterRows(history, operation)]).map(({ shown }) => shown);

function atEvent(operations: readonly Operation[], event: number): readonly Operation[] {
  const begun = operations.filter(({ begin }) => begin.event <= event);
  return begun.filter((operation) => allRows(operation).some(({ step }) => step.event === event));
}

/** A call shows only a part of a long value. `v5` does not mean `v50` if there is a `v5`. */
function withText(operations: readonly Operation[], text: string): readonly Operation[] {
  const exact = operations.filter(({ key, value }) => key === text || value === text);
  if (exact.length > 0) return exact;
  return operations.filter(({ call, value }) => call.includes(text) || value?.includes(text));
}

function operationJson(history: ServiceHistory, operation: Operation): object {
  const { begin, client, call, reply } = operation;
  const steps = stepsOf(history, operation);
  const story = { event: begin.event, sentence: summaryOf(operation), steps };
  return { ...story, client, call, outcome: reply?.outcome ?? "pending" };
}

function operationLines(
  history: ServiceHistory,
  operation: Operation,
  format: Format,
): readonly string[] {
  const all = stepsOf(history, operation);
  const isCut = !format.isWhole && all.length > maxRows;
  const linesOf = (steps: typeof all) =>
    stepLines(steps, format.width - 2, false).map((line) => `  ${line}`);
  const title = hardWrap(summaryOf(operation), format.width).map((line) => format.paint.bold(line));
  if (!isCut) return [...title, ...linesOf(all)];
  return [
    ...title,
    ...linesOf(all.slice(0, maxRows / 2)),
    ...leftOut(all.length - maxRows, "step", format),
    ...linesOf(all.slice(-maxRows / 2)),
  ];
}

function leftOut(count: number, noun: string, { paint }: Format): readonly string[] {
  if (count === 0) return [];
  return [paint.dim(`Left out: ${pluralise(count, noun)}. To see them, add --topics all`)];
}
