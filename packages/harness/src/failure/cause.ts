// Makes a failure from a message of the tested code.
import { type CodePosition, idAt, positionText } from "./id.ts";
import { normalised, withoutData } from "./mask.ts";
import type { NewFailure } from "./run-failure.ts";

/** The start and the end of a longer message are kept: either may contain the reason. */
export const maxMessageLength = 500;

/** Returns the failure that a test or the tested code has described with this message. */
export function causeOf(message: string, at?: CodePosition): NewFailure {
  const text = withoutData(message.trim());
  const where = at && positionText(at) !== "" ? ` in ${positionText(at)}` : "";
  // Masked first: where a text is cut depends on the lengths of its numbers.
  const masked = withoutMiddle(normalised(text), "#");
  return {
    id: { ...idAt(undefined, at), ...(masked && { message: masked }) },
    cause: `${masked}${where}`,
    reason: `${withoutMiddle(text, text.length)}${where}`,
  };
}

/** Like `causeOf`, for a sentence of our own or of a test runner. It identifies nothing. */
export function unspecificCause(sentence: string, at?: CodePosition): NewFailure {
  return { ...causeOf(sentence, at), id: idAt(undefined, at) };
}

/** Puts a phrase of our own before the texts of a failure. Its id stays. */
export function prefixed(phrase: string, failure: NewFailure): NewFailure {
  const { cause, reason } = failure;
  return { ...failure, cause: `${phrase}: ${cause}`, reason: `${phrase}: ${reason}` };
}

/** Like `prefixed`, for a failure that a check has found. */
export function foundBy(check: string, phrase: string, failure: NewFailure): NewFailure {
  return { ...prefixed(phrase, failure), id: { ...failure.id, check } };
}

function withoutMiddle(text: string, length: number | "#"): string {
  if (text.length <= maxMessageLength) return text;
  const [start, end] = [text.slice(0, maxMessageLength / 2), text.slice(-maxMessageLength / 2)];
  return `${start} ... (${length} characters) ... ${end}`;
}
