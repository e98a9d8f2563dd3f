// Each block of output in the manual is an excerpt of a transcript, in which a line `...` stands
// for any lines. `npm run samples` replaces a block that is not with the most similar excerpt.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { docs, tutorials } from "../support/manual.ts";
import { fileOf } from "../support/rafts.ts";
import { duration, here, names, withoutDurations, withoutTableTimes } from "./transcripts.ts";

type Lines = readonly string[];

const linesOf = (text: string): Lines => text.split(/\r?\n/);

/** The templates of commands are of no interest to readers of the manual. */
const transcripts = names.map((name) =>
  linesOf(readFileSync(join(here, name), "utf8")).filter((line) => !line.startsWith("$ #=")),
);

const isSame = (shown: string, recorded: string | undefined) =>
  recorded === withoutDurations(shown) || recorded === withoutTableTimes(shown);

/** Reports whether the parts of a sample occur in this order. */
function occurs([part, ...rest]: readonly Lines[], transcript: Lines): boolean {
  if (part === undefined) return true;
  const start = transcript.findIndex((_, i) =>
    part.every((line, j) => isSame(line, transcript[i + j])),
  );
  return start >= 0 && occurs(rest, transcript.slice(start + part.length));
}

/** Returns the share of words that two texts have in common, from 0 to 1. Numbers are all alike. */
function similarity(...texts: readonly [string, string]): number {
  const [a, b] = texts.map((text) => new Set(text.replaceAll(/\d+/g, "0").split(/\s+/)));
  return (2 * [...a!].filter((word) => b!.has(word)).length) / (a!.size + b!.size);
}

/** Finds the lines whose text, first line and last line best resemble those of each part. */
function closest([part, ...rest]: readonly Lines[], transcript: Lines) {
  if (part === undefined) return { score: 0, parts: [] };
  let best = { score: 0, start: 0, end: 0 };
  for (const [start, first] of transcript.entries()) {
    const ofFirst = part.length === 0 ? 0 : similarity(part[0]!, first);
    if (ofFirst < 0.4) continue;
    const limit = Math.min(start + 3 * part.length, transcript.length);
    for (let end = start + 1; end <= limit; end++) {
      const ofAll = similarity(part.join("\n"), transcript.slice(start, end).join("\n"));
      const score = ofFirst + 2 * ofAll + similarity(part.at(-1)!, transcript[end - 1]!);
      if (score > best.score) best = { score, start, end };
    }
  }
  const later: { score: number; parts: readonly Lines[] } = closest(
    rest,
    transcript.slice(best.end),
  );
  const parts = [transcript.slice(best.start, best.end), ...later.parts];
  return { score: best.score + later.score, parts };
}

/** Returns the sample if a transcript has it, and otherwise what should replace it. */
function updated(sample: string): string {
  const parts = sample.split(/^\.\.\.\r?\n/m).map((part) => linesOf(part).slice(0, -1));
  if (transcripts.some((transcript) => occurs(parts, transcript))) return sample;
  const [best] = transcripts.map((each) => closest(parts, each)).sort((a, b) => b.score - a.score);
  if (best!.parts.some((part, i) => part.length === 0 && parts[i]!.length > 0))
    throw new Error(`No transcript has anything like this. Add its command to one:\n${sample}`);
  // Transcripts have no real times, so the sample keeps its own.
  const withTimes = (line: string) =>
    linesOf(sample).find((shown) => isSame(shown, line)) ??
    line.replace(duration, sample.match(duration)?.[0] ?? "#");
  return best!.parts
    .map((part) => part.map((line) => `${withTimes(line)}\n`).join(""))
    .join("...\n");
}

const pages = ["README.md", ...docs, ...tutorials];

it.each(pages)("the samples in %s come from transcripts", async (page) => {
  const text = readFileSync(fileOf(page), "utf8").replaceAll(
    /^(```(\w*)\r?\n)(.*?)^```/gms,
    (block, fence: string, language: string, sample: string) =>
      ["", "text", "console"].includes(language) ? `${fence}${updated(sample)}\`\`\`` : block,
  );
  await expect(text).toMatchFileSnapshot(fileOf(page));
});
