// Inserts text into the user's bundle, and maps its positions to the user's sources. Lines keep
// their numbers.
import { SourceMap } from "node:module";
import { isLibrary, shownPath } from "@raft-stress/results";
import type { AnyNode, Identifier, Position } from "acorn";
import type { BundledRaft } from "./load.ts";

const privateRead = /(?:__classPrivateFieldGet|__privateGet)\d*\((\w+), (\w+)(?:, "f")?\)/g;
const numberedName = /(?<![\w$.])[\w$]+\d(?![\w$])/g;

export const privateName = (weakMap: string) => `#${weakMap.replace(/^_(?:[A-Z][^_]*_)?/, "")}`;

export class SourceEdits {
  readonly code: string;
  /** The original names of the variables and classes that esbuild has renamed to avoid a clash. */
  readonly originalNames = new Map<string, string>();
  /** The lines of the functions that a compiler has added. They mean nothing to a user. */
  readonly helperLines = new Set<number>();
  readonly #map: SourceMap;
  readonly #insertions = new Map<number, string>();
  readonly #places = new Map<number, string | undefined>();
  readonly #lineStarts: readonly number[];

  constructor({ code, map }: BundledRaft) {
    this.code = code;
    this.#map = new SourceMap(JSON.parse(map));
    this.#lineStarts = [0, ...Array.from(code.matchAll(/\n/g), ({ index }) => index + 1)];
  }

  result(): string {
    const offsets = [0, ...this.#insertions.keys()].sort((a, b) => a - b);
    const textFrom = (offset: number, i: number) =>
      (i === 0 ? "" : this.#insertions.get(offset)) + this.code.slice(offset, offsets[i + 1]);
    return offsets.map(textFrom).join("");
  }

  insert(offset: number, text: string): void {
    this.#insertions.set(offset, (this.#insertions.get(offset) ?? "") + text);
  }

  /** Text that is added later goes inside of text that was added earlier. */
  surround({ start, end }: Pick<AnyNode, "start" | "end">, before: string, after: string): void {
    this.insert(start, before);
    this.#insertions.set(end, after + (this.#insertions.get(end) ?? ""));
  }

  /** Returns the user's line, such as `raft.ts:12`, for a frame of the edited code. */
  placeOf(frame: NodeJS.CallSite): string | undefined {
    const position = frame.getPosition();
    if (!this.#places.has(position))
      this.#places.set(position, this.#placeAt(frame.getLineNumber()!, frame.getColumnNumber()!));
    return this.#places.get(position);
  }

  #placeAt(line: number, column: number): string | undefined {
    const start = this.#lineStarts[line - 1]!;
    let original = 0;
    for (let end = 0; ; original++) {
      end += (this.#insertions.get(start + original)?.length ?? 0) + 1;
      if (end >= column) break;
    }
    const entry = this.sourceOf({ line, column: original });
    return entry && `${shownPath(entry.originalSource)}:${entry.originalLine + 1}`;
  }

  /** Returns undefined for code that the user has not written. */
  sourceOf({ line, column }: Position) {
    const entry = this.#map.findEntry(line - 1, column);
    const isMapped = "originalSource" in entry && entry.generatedLine === line - 1;
    const isUsers = isMapped && !isLibrary(entry.originalSource) && !this.helperLines.has(line);
    return isUsers ? (entry as typeof entry & { readonly name?: string }) : undefined;
  }

  noteName({ name, loc }: Identifier): void {
    const original = /\d$/.test(name) && this.sourceOf(loc!.start)?.name;
    if (original && name.startsWith(original)) this.originalNames.set(name, original);
  }

  /** Returns the text of a node with the names that it has in the user's source. */
  textOf({ start, end }: AnyNode): string {
    return this.code
      .slice(start, end)
      .replaceAll(numberedName, (name) => this.originalNames.get(name) ?? name)
      .replaceAll(privateRead, (_, owner, map) => `${owner}.${privateName(map)}`);
  }
}
