// Finds the values of variables in a text, also if they are quoted, printed as bytes or cut short.
import { addTo } from "@raft-stress/system/groups";
import { escapeRegExp } from "@raft-stress/system/regexp";
import { normalised, remasked, withoutData } from "../failure/mask.ts";
import { isLongEnough, type Variable } from "./variables.ts";

/** One way in which a variable's value is written. */
interface Form {
  readonly variable: Variable;
  readonly text: string;
  /** Whether a long word in it is secret by itself. That is not so in a sentence or a command. */
  readonly isOneToken: boolean;
}

export interface Match {
  readonly name: string;
  readonly start: number;
  readonly end: number;
}

/** The search looks for pieces of this length, and extends them. Shorter remnants are not found. */
const pieceLength = 6;

/** Records cut strings without a mark, but never to less than this. */
const minCutLength = 40;

/** The rest of a source file's name. */
const sourceFileEnd = /^[\w./\\-]*\.(?:go|[cm]?[jt]sx?|py|rs|java|kt|cc?|cpp|h)\b/;

function formsOf(variable: Variable): readonly Form[] {
  const { value } = variable;
  const bytes = Buffer.from(value);
  const [hex, base64] = [bytes.toString("hex"), bytes.toString("base64").replace(/=+$/, "")];
  const json = JSON.stringify(value).slice(1, -1);
  const printed = new Set([
    value,
    json,
    JSON.stringify(json).slice(1, -1),
    // Go's encoding/json
    json.replace(/[<>&]/g, (found) => `\\u00${found.charCodeAt(0).toString(16)}`),
    new URLSearchParams({ "": value }).toString().slice(1),
    base64,
  ]);
  const texts = [
    // Files are read as Latin-1, which keeps their other bytes intact.
    ...[...printed].flatMap((text) => [text, Buffer.from(text).toString("latin1")]),
    ...[...printed].flatMap(formsInCauses),
    // Go's %x and %v, and Node's Buffer
    ...[hex, hex.replace(/..\B/g, "$& "), bytes.join(" "), bytes.join(",")],
  ];
  const isOneToken = !/\s/.test(value);
  return [...new Set(texts)].filter(isLongEnough).map((text) => ({ variable, text, isOneToken }));
}

/**
 * Searches for several values at once. A value is found if it is whole, if one of its ends is next
 * to a cut, or by a random-looking word of 16 characters. So a token that was cut short is found,
 * but not the host name of a URL that has a password.
 */
export class ValueSearch {
  readonly #byPiece = new Map<string, { readonly form: Form; readonly offset: number }[]>();
  readonly #pieces: RegExp;

  /** `variables` must not be empty. Of those with the same value, the first gives its name. */
  constructor(variables: readonly Variable[]) {
    for (const form of variables.flatMap(formsOf)) {
      const last = form.text.length - pieceLength;
      const add = (offset: number) =>
        addTo(this.#byPiece, form.text.slice(offset, offset + pieceLength), { form, offset });
      // Any 11 characters in a row include one of these pieces.
      if (form.isOneToken && /[\w#+-]{16}/.test(form.text))
        for (let offset = pieceLength; offset < last; offset += pieceLength) add(offset);
      add(0);
      add(last);
    }
    this.#pieces = new RegExp([...this.#byPiece.keys()].map(escapeRegExp).join("|"), "g");
  }

  mayMatch(text: string): boolean {
    return text.length >= pieceLength && text.search(this.#pieces) !== -1;
  }

  /** Returns matches in order, which do not overlap. No part of the `kept` words is a match. */
  matchesIn(text: string, kept: string): readonly Match[] {
    const matches: Match[] = [];
    const pieces = this.#pieces;
    pieces.lastIndex = 0;
    for (let piece = pieces.exec(text); piece !== null; piece = pieces.exec(text)) {
      const from = matches.at(-1)?.end ?? 0;
      let longest: Match | undefined;
      for (const { form, offset } of this.#byPiece.get(piece[0])!) {
        const match = matchOf(form, text, piece.index - offset, piece.index, from, kept);
        if (match && (!longest || lengthOf(match) > lengthOf(longest))) longest = match;
      }
      if (longest) matches.push(longest);
      pieces.lastIndex = longest?.end ?? piece.index + 1;
    }
    return matches;
  }
}

const lengthOf = ({ start, end }: Match) => end - start;

/** Extends the piece `at` a position, back to `from` at most. The form would begin at `origin`. */
function matchOf(form: Form, text: string, origin: number, at: number, from: number, kept: string) {
  const agrees = (i: number) => i < text.length && text[i] === form.text[i - origin];
  let [start, end] = [at, at + pieceLength];
  while (start > from && agrees(start - 1)) start--;
  while (agrees(end)) end++;
  const found = text.slice(start, end);
  const [before, after] = [text.slice(Math.max(start - 4, 0), start), text.slice(end, end + 200)];
  const [hasStart, hasEnd] = [start === origin, end === origin + form.text.length];
  const isLong = text.length >= minCutLength;
  // In a cause, the digits next to a cut are masked as a number.
  const isCutAfter = after === "" ? isLong : /^#?"? ?(?:…|\.\.)/.test(after);
  const isCutBefore = before === "" ? isLong : /(?:…|\.\.) ?#?$/.test(before);
  const isRandom = (word: string) => /[\d#]/.test(word) && !kept.includes(word);
  const isSecret =
    (hasStart && (hasEnd || isCutAfter)) ||
    (hasEnd && isCutBefore) ||
    (form.isOneToken && found.match(/[\w#+-]{16,}/g)?.some(isRandom));
  if (!isSecret || kept.includes(found) || sourceFileEnd.test(after)) return undefined;
  return form.variable.isInCode() ? undefined : { name: form.variable.name, start, end };
}

/** A failure's cause is masked before it is searched. In a server's line, so are all digits. */
function formsInCauses(text: string): readonly string[] {
  const masked = normalised(text);
  return [withoutData(text), masked, remasked(masked.replace(/\d+/g, "#"))];
}
