import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { basename } from "node:path";
import { getBOMEncoding, legacyHookDecode } from "@exodus/bytes/encoding-lite.js";
import type * as Jsonc from "jsonc-parser";
import { errorReason, exitCodes, UserError } from "./exit-codes.ts";
import { readPart } from "./file-parts.ts";

/**
 * Reads a text file in UTF-8, or in UTF-16 with a byte order mark as PowerShell writes it, and with
 * any system's line breaks. With `maxBytes`, reads only the beginning. Throws UserError.
 */
export function readText(file: string, maxBytes?: number): string {
  try {
    const bytes = maxBytes === undefined ? readFileSync(file) : readPart(file, maxBytes);
    if (isUtf16(bytes) && getBOMEncoding(bytes) === null)
      throw new Error("it is binary, or in UTF-16 without a byte order mark: save it in UTF-8");
    return decode(bytes);
  } catch (error) {
    const isTooLong = /TOO_L(ONG|ARGE)/.test(`${(error as NodeJS.ErrnoException).code}`);
    const why = isTooLong
      ? "it is larger than 512 MB; read it with less or grep"
      : errorReason(error);
    throw new UserError(`'${file}' cannot be read: ${why}`);
  }
}

/** Matches Markdown quotation and code block markers at the start of a line. */
const markers = /^[> \t]*(?:(?:```|~~~).*)?/gm;

/** Replaces Markdown quotation and code block markers with spaces. */
export function withoutQuotation(text: string): string {
  return text.replaceAll(markers, (found) => found.replaceAll(/\S/g, " "));
}

/**
 * Parses JSON leniently: it may have comments and trailing commas, and be inside a quotation or a
 * code block. Returns undefined if the text contains nothing else. Throws a SyntaxError that has
 * the line and column.
 */
export function parseJson(text: string): unknown {
  try {
    // This is ten times as fast as jsonc-parser, which takes 0.1 s for each megabyte.
    return JSON.parse(text);
  } catch {
    // Loaded only now, because every command imports this file.
    const jsonc = createRequire(import.meta.url)("jsonc-parser") as typeof Jsonc;
    const [json, errors] = [withoutQuotation(text), [] as Jsonc.ParseError[]];
    const value = jsonc.parse(json, errors, { allowTrailingComma: true, allowEmptyContent: true });
    if (errors[0] === undefined) return value;
    const lines = json.slice(0, errors[0].offset).split("\n");
    const problem =
      syntaxProblems[jsonc.printParseErrorCode(errors[0].error)] ?? "this is not valid JSON";
    throw new SyntaxError(`line ${lines.length}, column ${lines.at(-1)!.length + 1}: ${problem}`);
  }
}

const syntaxProblems: Readonly<Record<string, string>> = {
  InvalidSymbol: "expected a value or a name in double quotes",
  PropertyNameExpected: "expected a name in double quotes",
  ValueExpected: "expected a value",
  ColonExpected: "expected ':'",
  CommaExpected: "expected ','",
  CloseBraceExpected: "expected '}'",
  CloseBracketExpected: "expected ']'",
  EndOfFileExpected: "expected the end of the file",
  UnexpectedEndOfString: "the string has no closing quote",
  InvalidEscapeCharacter: "the string has an unknown escape; write a backslash as \\\\",
};

/** Throws UserError for code in UTF-16, which neither Node nor the bundler can read. */
export function checkCodeEncoding(file: string, option: string): void {
  if (isUtf16(readFileSync(file)))
    throw new UserError(
      `${option}: '${basename(file)}' is in UTF-16: save it in UTF-8`,
      exitCodes.notLoaded,
    );
}

export function decode(bytes: Buffer): string {
  const text = legacyHookDecode(bytes);
  return text.replaceAll(text.includes("\n") ? /\r?\r\n/g : "\r", "\n");
}

/** Reports whether text begins with UTF-16's byte order mark, or with its form of ASCII. */
export function isUtf16(bytes: Buffer): boolean {
  return (getBOMEncoding(bytes) ?? "utf-8") !== "utf-8" || bytes.subarray(0, 2).includes(0);
}
