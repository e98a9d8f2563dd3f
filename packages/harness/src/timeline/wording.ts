// Words the entries of a timeline, for every view. docs/debugging.md lists the topics.
import type { Operand } from "./code-step.ts";
import { type Content, type Message, nameOf, type TimelineEntry, type Write } from "./timeline.ts";
import { bareKey, type Change, formatPath, formatValue, isTargetOf, namesIn } from "./values.ts";

export function textOf(entry: TimelineEntry): string {
  const { content, isKilled } = entry;
  const text = typeof content === "string" ? content : contentText(content, entry);
  // What the goroutines of a killed server compute must not pass for the new server's.
  return isKilled ? `${text} (after it was killed)` : text;
}

const causes = {
  start: ", after its start",
  unknown: ", by a line that is not recorded",
  reported: "",
};

function contentText(content: Content, entry: TimelineEntry): string {
  switch (content.kind) {
    case "write":
      return writeText(content, entry.changes ?? []);
    case "change":
      if (content.cause === "skipped") return "the writes up to here were not recorded";
      return changesText(entry.changes ?? []) + causes[content.cause];
    case "condition": {
      const values = content.operands.map(formatValue).join(" and ");
      return `${content.source} is ${content.isTrue}${values && ` (${values})`}`;
    }
    case "statement":
      return content.child ? `${content.source} // starts g${content.child}` : content.source;
    case "code":
      return `${content.step} at line ${content.line}`;
    case "message":
      return messageText(content);
    case "operation": {
      const call = `${content.method}(${content.args.map(formatValue).join(", ")})`;
      const results = content.results?.map((result) => ` ${formatValue(result)}`);
      return results ? `${call} returned${results.join()}` : call;
    }
    case "proposal": {
      const { command, accepted } = content;
      const result = accepted ? `index ${accepted.index}, term ${accepted.term}` : "not the leader";
      return `Start(${formatValue(command)}): ${result}`;
    }
    case "delivery":
    case "applied": {
      const { kind, index, value } = content;
      const text =
        value === undefined
          ? `a snapshot up to index ${index}`
          : `${index === undefined ? "" : `index ${index}: `}${formatValue(value)}`;
      return kind === "delivery" ? `begins to deliver ${text}` : text;
    }
    case "channel": {
      const { source, value } = content;
      return `${source} <- ${value === undefined ? "..." : formatValue(value)}`;
    }
    case "snapshot":
      return `Snapshot(${content.index})${encodedText(content.encoded)}`;
    case "save": {
      const { snapshot, encoded } = content;
      const also = snapshot === undefined ? "" : ` and a snapshot ${formatValue(snapshot)}`;
      return `saves its state${also}${encodedText(encoded)}`;
    }
    case "boot":
      return `starts from ${formatValue(content.persisted)}`;
  }
}

function writeText(write: Write, changes: readonly Change[]): string {
  const { target, operation, value, constant } = write;
  const [first] = changes;
  const [receiver, field] = first ? namesIn(target) : [];
  const changed = changesText(
    changes,
    field === bareKey(first?.path[1] ?? "") ? receiver : undefined,
  );
  // The statement adds nothing if it names what has changed.
  const isImplied = operation === undefined || changes.some(({ path }) => isTargetOf(target, path));
  const statement =
    value === undefined ? `${operation ?? "set"} ${target}` : `${target} = ${formatValue(value)}`;
  const text =
    first === undefined
      ? (write.call ?? statement)
      : isImplied
        ? changed
        : `${statement}: ${changed}`;
  return constant ? `${text} // ${constant}` : text;
}

/** `receiver` is what the source calls the server's object, such as `rf`. */
function changesText(changes: readonly Change[], receiver?: string): string {
  const changeText = ({ path, value, length, old, oldLength }: Change) => {
    const name = formatPath(receiver === undefined ? path : path.with(0, receiver));
    if (length !== undefined) return `${name} cut from ${oldLength} to ${length} elements`;
    const current = formatValue(value ?? null);
    const text = value === undefined ? `delete ${name}` : `${name} = ${current}`;
    return old === undefined ? text : `${text} (was ${changedPart(formatValue(old), current)})`;
  };
  return changes
    .filter(({ isAlias }) => !isAlias)
    .map(changeText)
    .join("; ");
}

/** An old value is only a reminder. Its own entry has all of it. */
const maxOldLength = 40;

/** Shortens an old value to the part around its first difference from the new one. */
function changedPart(old: string, current: string): string {
  let differs = 0;
  while (differs < old.length && old[differs] === current[differs]) differs++;
  const start = Math.max(0, Math.min(differs - maxOldLength / 4, old.length - maxOldLength));
  const [from, to] = [partStart(old, start), partStart(old, start + maxOldLength, 1)];
  return `${from > 0 ? "… " : ""}${old.slice(from, to).trim()}${to < old.length ? " …" : ""}`;
}

/** Leaves out the middle of a long text, except for what surrounds `wanted`. */
export function shorten(text: string, maxLength: number, wanted?: string): string {
  if (text.length <= maxLength) return text;
  const half = Math.floor((maxLength - 3) / 2);
  const [head, tail] = [partStart(text, half), partStart(text, text.length - half, 1)];
  const at = wanted === undefined ? -1 : text.toLowerCase().indexOf(wanted.toLowerCase());
  const end = at + (wanted?.length ?? 0);
  const isCutOut = at !== -1 && end > head && at < tail;
  const middle = isCutOut
    ? [text.slice(partStart(text, at - 40), partStart(text, end + 40, 1))]
    : [];
  return [text.slice(0, head), ...middle, text.slice(tail)].map((it) => it.trim()).join(" … ");
}

/** A number or a name has at most this many characters. A longer word may be cut anywhere. */
const maxWordLength = 24;

/** Moves a position out of a word, because a piece of a number would pass for another number. */
function partStart(text: string, position: number, step: 1 | -1 = -1): number {
  const isInWord = (at: number) => /^[\w.-]{2}$/.test(text.slice(at - 1, at + 1));
  if (position <= 0) return 0;
  for (let moved = 0; moved <= maxWordLength; moved++)
    if (!isInWord(position + moved * step)) return position + moved * step;
  return position;
}

function messageText({ stage, method, call, peer, value }: Message): string {
  const name = peer?.goroutine
    ? `g${peer.goroutine}`
    : peer
      ? nameOf({ hasGroups: true }, peer)
      : "?";
  const rpc = `${name} ${method}(${Math.abs(call)})`;
  if (stage === "lost") return `no reply from ${rpc}`;
  const arrow = stage === "request" || stage === "answer" ? "->" : "<-";
  return `${arrow} ${rpc} ${formatValue(value ?? null)}`;
}

function encodedText(encoded: readonly Operand[]): string {
  const texts = encoded.map(({ source, value }) =>
    value === undefined ? source : `${source} = ${formatValue(value)}`,
  );
  return texts.length === 0 ? "" : `, after encoding ${texts.join(", ")}`;
}
