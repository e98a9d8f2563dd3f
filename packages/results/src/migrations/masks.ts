// Compares messages, whichever release has masked and worded them. Masking loses information, so a
// stored message cannot be converted to today's form. Instead, both get a coarser normal form. To
// mask more, add a rule to `remasked`.

import { escapeRegExp } from "@raft-stress/system/regexp";
import { normalised } from "../failure/mask.ts";
import { messageOf, withoutLines } from "../failure/message.ts";
import { revealed } from "../secrets/secrets.ts";
import { remembered } from "../text/remembered.ts";
import { inCurrentWords } from "./wording.ts";

/**
 * Returns a text that is the same whichever release has masked a message. Up to 1.4.0, TypeScript
 * runs and real servers had masks of their own, which left parts of UUIDs, addresses and durations.
 */
export const comparable = remembered((masked) => {
  const uuid = /(?<![\w#])(?:[#\da-f]+-){4}[#\da-f]+(?![\w#])/gi;
  const text = messageOf(
    inCurrentWords(withValues(masked))
      // Up to 2.0.0, a hang that --for had ended was a cause of its own.
      .replace(/at the end of --for(.*) for \d+m$/, "after 1m of virtual time (--timeout)$1")
      .replace(uuid, "#")
      .replace(/#x[#\da-f]+/gi, "#"),
  );
  return normalised(text.replace(/#(?:[.mh]?#)*(?:(?:[nµm]s|[smh])\b)?/g, "#"));
});

/** Up to 2.1.0, a message had the values of variables, masked like any other text. */
function withValues(masked: string): string {
  if (!masked.includes("$")) return masked;
  return masked.replace(/\S+/g, (word) => {
    const whole = revealed(word);
    return whole === word ? word : normalised(whole);
  });
}

/** Reports whether a cause has the same message as one stored by any version of raft-stress. */
export function isSameMessage(stored: string, cause: string): boolean {
  return (
    isSameMasked(stored, cause) ||
    differsInCheckout(stored, cause) ||
    differsInTruncation(messageOf(stored), messageOf(cause))
  );
}

/** A server's line is cut after 200 characters, at a word that depends on the masking rules. */
export const isCut = (text: string) => text.length > 150 && text.endsWith("...");

export function isSameMasked(stored = "", message = ""): boolean {
  const startsWithCut = (text: string, cut: string) =>
    isCut(cut) &&
    comparable(text).startsWith(comparable(cut.slice(0, -20).replace(/[\w#.-]*$/, "")));
  return (
    comparable(stored) === comparable(message) ||
    startsWithCut(message, stored) ||
    startsWithCut(stored, message)
  );
}

/** Up to 1.2.0, a path in the checkout was stored in full, or masked if it was below /tmp. */
function differsInCheckout(stored: string, cause: string): boolean {
  return cause.includes("./") && withFullPaths(cause).test(withoutLines(stored));
}

const withFullPaths = remembered((cause) => {
  const parts = withoutLines(cause)
    .split(/(?<![\w.])\.\/([^\s:'"]*)/)
    .map((part, i) =>
      i % 2 === 0 ? escapeRegExp(part) : `(?:/[^:'"]*${escapeRegExp(part)}|/tmp/#(?::#)*)`,
    );
  return new RegExp(`^${parts.join("")}$`);
});

const truncation = " ... (# characters) ... ";
const lettersOf = remembered((text) => text.replace(/\P{L}/gu, ""));

/** Returns the letters on both sides of a truncation. None if no mask can have moved it. */
const lettersAtEnds = remembered((stored): readonly string[] => {
  if (!stored.includes(truncation)) return [];
  const ends = stored.split(/(?<!\S)\S* \.\.\. \(# characters\) \.\.\. \S*/, 2);
  return ends.join("").includes("#") ? ends.map(lettersOf) : [];
});

/** The middle of a long message is truncated, at a position that depends on the masking rules. */
function differsInTruncation(stored: string, message: string): boolean {
  const [first, last] = lettersAtEnds(stored);
  if (first === undefined || last === undefined) return false;
  const all = lettersOf(message);
  return all.startsWith(first) && all.endsWith(last);
}

/** Reports whether `isSameMessage` may hold for a stored message and one of another normal form. */
export function matchesOtherForms(stored: string): boolean {
  return isCut(stored) || stored.includes(truncation) || /(?<![\w.])\//.test(stored);
}

/**
 * Reports whether a stored message may match one with another normal form. Up to 1.2.0 a history
 * had no details, and up to 1.3.0 no ids.
 */
export function hasLooseMask(message: string, stored: { hasDetails: boolean; hasId: boolean }) {
  return (
    (!stored.hasDetails && /\/|characters\)/.test(message)) || (!stored.hasId && isCut(message))
  );
}
