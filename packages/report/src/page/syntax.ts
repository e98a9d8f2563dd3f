// Finds the syntax colours of a source file. Prism's tokens are used instead of its HTML, so the
// user's code is never parsed as markup.
import Prism from "prismjs";
import "prismjs/components/prism-go.js";
import "prismjs/components/prism-typescript.js";

Prism.manual = true;

export interface Token {
  readonly text: string;
  /** As Prism names it, such as `keyword`. */
  readonly type: string | undefined;
}

/** Reads the whole file, because a comment or a string may span lines. */
export function tokensByLine(file: string, source: string): readonly (readonly Token[])[] {
  const lines: Token[][] = [[]];
  const add = (stream: Prism.TokenStream, type?: string): void => {
    if (Array.isArray(stream)) for (const part of stream) add(part, type);
    else if (typeof stream !== "string") add(stream.content, stream.type);
    else
      for (const [i, text] of stream.split("\n").entries()) {
        if (i > 0) lines.push([]);
        if (text !== "") lines.at(-1)!.push({ text, type });
      }
  };
  add(Prism.tokenize(source, Prism.languages[file.endsWith(".go") ? "go" : "typescript"]!));
  return lines;
}
