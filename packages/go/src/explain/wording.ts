// Words the places and values in an explanation.

import type { GoFrame } from "@raft-stress/go-output";
import { occurrences, type WrongValue } from "@raft-stress/go-output";
import { shownPath } from "@raft-stress/results";
import { formatValue, shorten } from "@raft-stress/timeline";
import type { Value } from "../recorder/records.ts";
import { shortValue } from "../recorder/values.ts";

/** Every step of every operation needs a place, and records share their frames. */
const places = new WeakMap<object, string>();

export function placeOf(frame: Pick<GoFrame, "file" | "line">): string {
  if (!places.has(frame)) places.set(frame, `${shownPath(frame.file)}:${frame.line}`);
  return places.get(frame)!;
}

/** Formats a value as `logs` does, without its middle if it is long. */
export const valueText = (value: Value, maxLength = 32): string =>
  shorten(formatValue(shortValue(value)), maxLength);

export function wrongValueText({ expected = "", received, difference, part }: WrongValue): string {
  if (part !== undefined) {
    const count = occurrences(received, part);
    if (difference === "order") return `${valueText(part)} is out of order`;
    if (difference === "twice")
      return `${valueText(part)} occurs ${count > 2 ? `${count} times` : "twice"}`;
    return `${valueText(part)} ${count === 0 ? "is missing" : "should not be in the value"}`;
  }
  if (Math.max(expected.length, received.length) <= 20)
    return `Get returned ${valueText(received)} instead of ${valueText(expected)}`;
  let index = 0;
  while (index < expected.length && expected[index] === received[index]) index++;
  const [want, got] = [expected, received].map((text) => valueText(text.slice(index, index + 20)));
  return `from character ${index + 1} on, ${want} was expected and ${got} received`;
}
