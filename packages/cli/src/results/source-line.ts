import { readLines } from "../terminal/text-file.ts";

export function sourceAt(place: string): string | undefined {
  const [, file = "", line] = /^(.*):(\d+)$/.exec(place) ?? [];
  return readLines(file)[Number(line) - 1]?.trim().slice(0, 200);
}
