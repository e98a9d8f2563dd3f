import { types } from "node:util";
import type { RaftMessage } from "@raft-stress/raft/api";
import type { Fields, PacketDetail } from "./detail.ts";
import { omitted, shortenValue } from "./shorten.ts";
import { messageTopics } from "./timeline.ts";
import { type Trace, termRuns } from "./trace.ts";
import { described, formatValue, type Value } from "./values.ts";

/** The maximum length of a recorded string. */
const maxFieldLength = 40;

interface Packet extends Omit<PacketDetail, "peer" | "fields"> {
  /** The caller. */
  readonly from: number;
  /** The callee. */
  readonly to: number;
}

/**
 * Writes a packet, or the loss of one, to the trace. `value` is its content. Call it only if
 * `trace.traceOn` is set. `message`: the translation of `value`, if it has one.
 */
export function tracePacket(
  trace: Trace,
  packet: Packet,
  value: unknown,
  message?: RaftMessage,
): void {
  const { kind, from, to, call, method, readAs, isStandalone } = packet;
  const read = message?.type === "Other" ? value : (message ?? value);
  // Encoded messages are of no use to a reader of the log.
  const shown = typeof value === "object" && !ArrayBuffer.isView(value) ? value : read;
  const isAtCaller = kind === "request" || kind === "reply" || kind === "lost";
  const [server, peer] = isAtCaller ? [from, to] : [to, from];
  const content = {
    kind: "message",
    stage: kind,
    method,
    call,
    peer: { server: peer },
    value: shown === undefined ? undefined : recordedValue(shown),
  } as const;
  trace.line(messageTopics[kind], server, content, {
    kind,
    call,
    peer,
    method,
    fields: fieldsOf(read),
    ...(kind === "request" && termsOf(read)),
    ...(readAs && { readAs, isStandalone }),
  });
}

/** Returns the body of an HTTP message, after its path or a status other than 200. */
function httpContent({ url, status, body }: Readonly<Record<string, unknown>>): object {
  const isRecord = typeof body === "object" && !ArrayBuffer.isView(body);
  const start = url === undefined ? status !== 200 && { status } : { url };
  return { ...start, ...(isRecord ? body : body !== "" && { body }) };
}

/** Removes the envelope that `adapter.call()` or HTTP adds to a request and its reply. */
export function unwrapped(method: string, value: unknown): unknown {
  if (method === "HTTP" && "headers" in Object(value)) return httpContent(Object(value));
  const isWrapped = method === "Call" && Object.keys(value ?? {}).join() === "from,message";
  return isWrapped ? (value as { readonly message: unknown }).message : value;
}

/** Reads the terms of the entries in an AppendEntries, unless they are encoded. */
function termsOf(value: unknown): Pick<PacketDetail, "entryTerms"> | undefined {
  const { entries, Entries } = (value ?? {}) as { entries?: unknown; Entries?: unknown };
  const list = entries ?? Entries;
  if (!Array.isArray(list) || list.length === 0) return undefined;
  const terms = list.map((entry) => entry?.term ?? entry?.Term);
  return terms.every((term) => typeof term === "number")
    ? { entryTerms: termRuns(0, terms.length - 1, (index) => terms[index]!) }
    : undefined;
}

function fieldsOf(value: unknown): Fields {
  if (typeof value !== "object" || value === null || ArrayBuffer.isView(value)) return {};
  return Object.fromEntries(
    Object.entries(value).flatMap(([name, field]) => {
      const shown = fieldOf(field);
      return shown === undefined ? numbersIn(name, field) : [[name, shown]];
    }),
  );
}

/** Returns the numeric fields of a nested object, such as `conflict.index`. */
function numbersIn(name: string, value: unknown): (readonly [string, Fields[string]])[] {
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([inner, field]) =>
    typeof field === "number" ? [[`${name}.${inner}`, field] as const] : [],
  );
}

function fieldOf(value: unknown): Fields[string] | undefined {
  if (Array.isArray(value) || value instanceof Uint8Array) return value.length;
  if (typeof value === "bigint") return Number(value);
  if (typeof value === "string") return value.slice(0, maxFieldLength);
  return typeof value === "number" || typeof value === "boolean" || value === null
    ? value
    : undefined;
}

/** The length to which the lists and strings of a recorded message are cut. */
const maxShownLength = 300;

/**
 * The maximum number of array elements to show. An AppendEntries may contain thousands of entries.
 */
const maxElements = 5;

const maxDepth = 8;

const recordedValue = (source: unknown) => shortenValue(toValue(source), maxShownLength);

/** Copies data that can be sent. Of the lists within it, only the first elements are copied. */
export function toValue(source: unknown, owners: readonly unknown[] = []): Value {
  if (typeof source === "string" || typeof source === "boolean" || source === null) return source;
  if (Number.isFinite(source)) return source as number;
  if (typeof source === "bigint") return described(`${source}n`);
  if (typeof source !== "object") return described(String(source));
  if (ArrayBuffer.isView(source)) return described(`<${source.byteLength} bytes>`);
  if (owners.length === maxDepth || owners.includes(source)) return described("{…}");
  const path = [...owners, source];
  if (Array.isArray(source)) {
    const kept = owners.length === 0 ? source : source.slice(0, maxElements);
    const list = Array.from(kept, (element) => toValue(element, path));
    return list.length < source.length ? [...list, omitted(source.length - list.length)] : list;
  }
  const keys = Object.keys(source);
  if (keys.length === 0) {
    if (types.isMap(source) || types.isSet(source)) return toValue([...source], path);
    if (types.isDate(source)) return source.toJSON();
  }
  const fields: Record<string, Value> = {};
  for (const key of keys) {
    const field = (source as Record<string, unknown>)[key];
    // The key # would make the object pass for a description.
    if (field !== undefined) fields[key === "#" ? '"#"' : key] = toValue(field, path);
  }
  return fields;
}

/** Formats the arguments or the result of a method; empty for undefined. */
export function showValue(method: string, value: unknown): string {
  return value === undefined ? "" : formatValue(recordedValue(unwrapped(method, value)));
}
