import { closeSync, openSync, readFileSync, readSync } from "node:fs";
import { basename } from "node:path";
import { exitCodes, UserError, whyNotWritten } from "./exit-codes.ts";

/**
 * Reads a text file as people save it: in UTF-8 or UTF-16, which PowerShell writes, with or
 * without a byte order mark, and with line breaks of any system. With `mostBytes`, reads only its
 * beginning. Throws UserError.
 */
export function readText(file: string, mostBytes?: number): string {
  try {
    return decode(mostBytes === undefined ? readFileSync(file) : beginningOf(file, mostBytes));
  } catch (error) {
    const isTooLong = /TOO_L(ONG|ARGE)/.test(`${(error as NodeJS.ErrnoException).code}`);
    const why = isTooLong
      ? "it is larger than 512 MB; read it with less or grep"
      : whyNotWritten(error);
    throw new UserError(`'${file}' cannot be read: ${why}`);
  }
}

/** Matches the marks of a quotation and of a code block at the start of a line. */
const marks = /^[> \t]*(?:(?:```|~~~).*)?/gm;
/**
 * Matches a string, or a comment. One without an end matches, too: otherwise the search would start
 * again at each quote in it.
 */
const comment = /("(?:\\.|[^"\\\n])*"?|\/\*(?![\s\S]*?\*\/)[\s\S]*)|\/\/.*|\/\*[\s\S]*?\*\//g;
/** Matches a string, or a comma before the end of an object or a list. */
const trailingComma = /("(?:\\.|[^"\\\n])*"?)|,(?=\s*[\]}])/g;

/** Replaces the marks of a quotation and of a code block with spaces. */
export function withoutQuotation(text: string): string {
  return text.replaceAll(marks, (found) => found.replaceAll(/\S/g, " "));
}

/**
 * Parses JSON as people write and paste it: with comments, trailing commas, and in a quotation or
 * a code block. Returns undefined if the text has nothing else. Throws SyntaxError.
 */
export function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    const blank = (found: string) => found.replaceAll(/./g, " ");
    const unlessString = (found: string, string?: string) => string ?? blank(found);
    const json = withoutQuotation(text)
      .replaceAll(comment, unlessString)
      .replaceAll(trailingComma, unlessString);
    return json.trim() === "" ? undefined : JSON.parse(json);
  }
}

function beginningOf(file: string, mostBytes: number): Buffer {
  const descriptor = openSync(file, "r");
  try {
    const bytes = Buffer.alloc(mostBytes);
    return bytes.subarray(0, readSync(descriptor, bytes));
  } finally {
    closeSync(descriptor);
  }
}

/** Throws UserError for code in UTF-16, which neither Node nor the bundler can read. */
export function checkCode(file: string, option: string): void {
  if (encodingOf(readFileSync(file)) !== "utf-8")
    throw new UserError(
      `${option}: '${basename(file)}' is in UTF-16: save it in UTF-8`,
      exitCodes.notLoaded,
    );
}

export function decode(bytes: Buffer): string {
  const text = new TextDecoder(encodingOf(bytes)).decode(bytes);
  return text.replaceAll(text.includes("\n") ? /\r?\r\n/g : "\r", "\n");
}

/** Finds the encoding of a text whose first character is an ASCII one or a byte order mark. */
export function encodingOf([first, second]: Buffer): "utf-8" | "utf-16le" | "utf-16be" {
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return "utf-16le";
  if ((first === 0xfe && second === 0xff) || (first === 0 && second !== 0)) return "utf-16be";
  return "utf-8";
}
