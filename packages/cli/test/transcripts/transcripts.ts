import { readdirSync } from "node:fs";
import { fileURLToPath } from "node:url";

export const here = fileURLToPath(new URL(".", import.meta.url));

export const names = readdirSync(here).filter((name) => name.endsWith(".txt"));

/** Matches the real time that a command took, in seconds. */
export const duration = /(?<=^\d+ runs? in )[\d.#]+(?= s)/gm;

export const withoutDurations = (text: string) =>
  text.replaceAll(duration, "#").replaceAll(/, \S+ times as fast as real time/g, "");

/** For runs in real time. The times of simulated runs are the same on every machine. */
export const withoutTableTimes = (text: string) => text.replaceAll(/\d\.\d\d(?= ± | │$)/gm, "#.##");
