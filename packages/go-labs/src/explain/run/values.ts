import type { ExecutionRecord, Struct, Value } from "@raft-stress/go/recorder";

export const isStruct = (value: Value | undefined): value is Struct =>
  typeof value === "object" && value !== null && "#type" in value;

/** Returns the names and values of a struct's fields; none for other values. */
export const fieldsOf = (value: Value | undefined): readonly [string, Value][] =>
  isStruct(value) ? Object.entries(value).filter(([name]) => name !== "#type") : [];

/** Returns the length of a slice or map, even if its elements were not recorded. */
export function lengthOf(value: Value | undefined): number | undefined {
  if (typeof value !== "object" || value === null) return undefined;
  if (Array.isArray(value)) return value.length;
  const { "#length": length, "#map": pairs } = value as Struct;
  return (length as number | undefined) ?? lengthOf(pairs);
}

/** Returns a canonical text that is equal for values which gob encodes identically. */
export function contentOf(value: Value | undefined): string {
  if (typeof value !== "object" || value === null) return value ? JSON.stringify(value) : "";
  if (lengthOf(value) === 0 || "#unread" in value) return "";
  if (Array.isArray(value)) return `[${value.map(contentOf)}]`;
  if ("#map" in value) return `map[${(value["#map"] as Value[]).map(contentOf).toSorted()}]`;
  if (!isStruct(value)) return JSON.stringify(value);
  const exported = fieldsOf(value).filter(([name]) => /^\p{Lu}/u.test(name));
  return exported.map(([name, each]) => contentOf(each) && `${name}:${contentOf(each)};`).join("");
}

export const isEqual = (a: Value | undefined, b: Value | undefined): boolean =>
  contentOf(a) === contentOf(b);

/**
 * Flattens nested structs into a list of their field values. Any other value is its own only leaf.
 */
export const leavesOf = (value: Value): readonly Value[] =>
  isStruct(value) ? fieldsOf(value).flatMap(([, each]) => leavesOf(each)) : [value];

/** Returns the index of a command in an ApplyMsg; undefined for other messages. */
export function indexOf({ message }: ExecutionRecord<"apply" | "offer">): number | undefined {
  const index = message.CommandIndex ?? message.Index;
  return message.CommandValid !== false && typeof index === "number" ? index : undefined;
}

/** Returns the last index of a snapshot in an ApplyMsg; undefined for other messages. */
export function snapshotIndexOf({
  message,
}: ExecutionRecord<"apply" | "offer">): number | undefined {
  return message.SnapshotValid === true ? Number(message.SnapshotIndex) : undefined;
}

/** Returns the last index that an ApplyMsg covers; undefined for a lab's custom message. */
export const lastIndexOf = (record: ExecutionRecord<"apply">): number | undefined =>
  snapshotIndexOf(record) ?? indexOf(record);
