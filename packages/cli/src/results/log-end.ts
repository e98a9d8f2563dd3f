import { closeSync, fstatSync, openSync, readSync } from "node:fs";

const mostBytes = 64 * 1024;

/** Returns what a log has after its header, or the end of that. Empty if it cannot be read. */
export function endOfLog(path: string): string {
  let file: number | undefined;
  try {
    file = openSync(path, "r");
    const start = Math.max(0, fstatSync(file).size - mostBytes);
    const bytes = Buffer.alloc(mostBytes);
    const text = bytes.toString("utf8", 0, readSync(file, bytes, 0, mostBytes, start));
    if (start === 0) return text.slice(text.indexOf("\n\n") + 2);
    return `(the log has the beginning)${text.slice(text.indexOf("\n"))}`;
  } catch {
    // The user may have removed the logs of an earlier command.
    return "";
  } finally {
    if (file !== undefined) closeSync(file);
  }
}
