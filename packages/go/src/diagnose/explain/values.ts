import type { Struct, Value } from "../../notes/notes.ts";

const longestText = 24;
const mostFields = 8;
const mostNumbers = 12;

export const isStruct = (value: Value | undefined): value is Struct =>
  typeof value === "object" && value !== null && !Array.isArray(value);

/** Formats a value much as Go's `%+v` does, but without empty texts and with only short lists. */
export function shown(value: Value | undefined, longest = longestText): string {
  if (typeof value === "string")
    return JSON.stringify(value.length > longest ? `${value.slice(0, longest)}...` : value);
  if (Array.isArray(value)) {
    const isShort = value.length <= mostNumbers && value.every((each) => typeof each === "number");
    return isShort ? `[${value.join(" ")}]` : `[len ${value.length}]`;
  }
  if (!isStruct(value)) return String(value ?? "nil");
  if ("#int" in value) return String(value["#int"]);
  if ("#length" in value) return value["#length"] === 0 ? "[]" : `[len ${value["#length"]}]`;
  if ("#map" in value) return `map${shown(value["#map"])}`;
  const fields = Object.entries(value)
    .filter(([, each]) => each !== null && each !== "")
    .map(([name, each]) => `${name}:${shown(each, longest)}`);
  const isCut = fields.length > mostFields && longest === longestText;
  return `{${(isCut ? [...fields.slice(0, mostFields), "..."] : fields).join(" ")}}`;
}

/** Reports whether a persister has bytes in a field. */
export const isFilled = (value: Value | undefined): boolean =>
  isStruct(value) && Number(value["#length"]) > 0;

/** Returns a text that is the same for equal values. Of maps and most lists, lengths count. */
export const keyOf = (value: Value | undefined): string => shown(value, Infinity);

/** Returns all texts in a value. */
export function textsIn(value: Value | undefined): readonly string[] {
  if (typeof value === "string") return [value];
  if (typeof value !== "object" || value === null || "#int" in value) return [];
  return Object.values(value).flatMap(textsIn);
}

/** Reports whether a text is a field of a value, and not only in one of its lists or maps. */
export function hasField(value: Value | undefined, text: string): boolean {
  return (
    value === text || (isStruct(value) && Object.values(value).some((each) => hasField(each, text)))
  );
}

/** Reports whether the reply of a service has an error, by the conventions of the labs. */
export function isRefusal(reply: Value): boolean {
  return (
    isStruct(reply) &&
    Object.entries(reply).some(([name, value]) =>
      /wrongleader/i.test(name)
        ? value === true
        : /^(?:err|status)/i.test(name) &&
          !/^(?:ok|success|ErrNoKey|0|null|false|)$/i.test(String(value)),
    )
  );
}
