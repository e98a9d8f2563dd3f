// Converts the values in execution records to those of a timeline.
import {
  described,
  formatValue,
  type Parts,
  unread,
  type Value,
} from "@raft-stress/harness/timeline";
import type { Value as GoValue, Patch, Struct } from "./records.ts";

/** A record that is not written whole has only so many bytes of a string; see values.go. */
const shortText = 100;

function convert(value: GoValue, isWhole: boolean): Value {
  if (typeof value === "string") {
    if (!isWhole && Buffer.byteLength(value) >= shortText)
      return described(`${JSON.stringify(value)}...`);
    // Byte slices are recorded as strings. Those of gob are never valid UTF-8.
    return value.includes("\ufffd") ? described("<binary data>") : value;
  }
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map((element) => convert(element, isWhole));
  const parts = value as Struct;
  const type = parts["#type"];
  if (type === "Time" && "wall" in parts) return described("<a time>");
  if (type !== undefined) {
    const fields: Record<string, Value> = {};
    for (const key in parts) if (key !== "#type") fields[key] = convert(parts[key]!, isWhole);
    // The requests of lab 4A differ only in their types.
    return type && Object.keys(fields).length === 0 ? described(`${type}{}`) : fields;
  }
  const { "#int": digits, "#length": length, "#bytes": bytes, "#end": end, "#ms": ms } = parts;
  if ("#float" in parts) return floatOf(parts["#float"]!);
  if (digits !== undefined) return described(String(digits));
  if (length !== undefined) return described(`<length ${length}>`);
  if (bytes !== undefined)
    return described(`<${bytes} bytes${end ? `, ending in ${JSON.stringify(end)}` : ""}>`);
  // The zero value of time.Time is in the year 1.
  if (typeof ms === "number") return described(ms < -6e13 ? "<zero time>" : `<at ${ms / 1000} s>`);
  if ("#unread" in parts) return unread(String(parts["#unread"]));
  const pairs = parts["#map"] as readonly [GoValue, GoValue][];
  return Object.fromEntries(pairs.map(([key, it]) => [keyOf(key), convert(it, isWhole)]));
}

function floatOf(bits: GoValue): Value {
  const digits = typeof bits === "number" ? bits : String((bits as Struct)["#int"]);
  const [value] = new Float64Array(BigUint64Array.of(BigInt(digits)).buffer);
  return Number.isFinite(value) ? value! : described(String(value));
}

export const wholeValue = (value: GoValue): Value => convert(value, true);
/** For a record that has only the beginnings of strings. */
export const shortValue = (value: GoValue): Value => convert(value, false);

const keyOf = (key: GoValue) => `[${formatValue(wholeValue(key))}]`;

/** Returns a new value, which shares its unchanged parts with the old one. */
export function patched(old: Value | undefined, patch: Patch | GoValue): Value {
  if (!Array.isArray(patch)) return wholeValue(patch as GoValue);
  const [kind, isKnown, length, changed, keys] = patch as unknown as Patch;
  if (kind === "slice" || kind === "array") {
    const list = isKnown ? (old as readonly Value[]).slice(0, length) : [];
    for (const [i, part] of changed) list[i as number] = patched(list[i as number], part);
    return list;
  }
  const parts: Record<string, Value> = isKnown ? { ...(old as Parts) } : {};
  const named = changed.map(
    ([key, part]) => [kind === "map" ? keyOf(key) : `${key}`, part] as const,
  );
  // Go's order of a map is random, but two recordings of a run should be equal.
  if (kind === "map") named.sort(([a], [b]) => (a < b ? -1 : 1));
  for (const [name, part] of named) parts[name] = patched(parts[name], part);
  const kept = keys && new Set(keys.map(keyOf));
  return kept ? Object.fromEntries(Object.entries(parts).filter(([key]) => kept.has(key))) : parts;
}
