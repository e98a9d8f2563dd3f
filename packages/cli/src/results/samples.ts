// Remembers how often a test has failed in this machine's commands, so that all commands on the
// same code add to the control of a fix. A passing command has no output directory, but must count
// too, so this is in the user's cache. It has only hashes and counts.
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import type { FactOf } from "@raft-stress/results/facts";
import { writeAtomically } from "@raft-stress/system/atomic-write";
import { attempt } from "@raft-stress/system/attempt";
import { trimCache, userCache } from "@raft-stress/system/cache";
import { readOrEmpty } from "@raft-stress/system/files";
import { hexHash } from "@raft-stress/system/hash";
import { type FailedTest, type Sample, sampleOf } from "./control.ts";
import type { Cause, Tally } from "./tally.ts";

/** What one command has seen in one test. A cause that is not listed has not occurred. */
export interface CommandSamples extends Pick<Sample, "id" | "code" | "total"> {
  readonly causes: Readonly<Record<string, ReturnType<typeof sampleOf>>>;
}

const maxCommands = 200;
const maxBytes = 16 * 1024 ** 2;
const ownName = /^[\da-f]{32}$/;

/** `setup` is that of the fact `failedCode`. Returns the oldest command first. */
export function readCommands(setup: string): readonly CommandSamples[] {
  if (!ownName.test(setup)) return [];
  const text = readOrEmpty(join(userCache("samples"), setup));
  return (text && attempt(() => JSON.parse(text))) || [];
}

/** Errors are ignored: a check then has only the runs in its results. */
export function addCommand(setup: string, command: CommandSamples): void {
  const text = JSON.stringify([...readCommands(setup), command].slice(-maxCommands));
  attempt(() => {
    mkdirSync(userCache("samples"), { recursive: true, mode: 0o700 });
    writeAtomically(join(userCache("samples"), setup), text);
    trimCache(userCache("samples"), ownName, maxBytes);
  });
}

export function sampleKey({ key }: Cause, { tally: { test } }: FailedTest): string {
  return hexHash(`${test.command && test.name} ${key}`, 12);
}

/** Returns what a command's results say about the code with which a test has failed. */
export function failedCodeOf({ facts }: Tally, { tally: { test } }: FailedTest) {
  return facts.of("failedCode").find((fact) => fact.test === (test.command ?? test.name));
}

/** Returns how many runs were in progress at a time, if a test has failed in real time; else 1. */
export function realTimeWorkers(tally: Tally, test: FailedTest): number {
  const { external } = test.found.shortest;
  return external ? (failedCodeOf(tally, test)?.workers ?? external.beside + 1) : 1;
}

/** A runner may have thousands of causes, which share one file. */
const commandsByFact = new WeakMap<FactOf<"failedCode">, readonly CommandSamples[]>();

/**
 * Returns the samples of a cause from a tally and from the other commands on its code. `seed` is
 * that of the tally's command. It identifies results that lack the fact `failedCode`.
 */
export function samplesOf(tally: Tally, cause: Cause, test: FailedTest, seed = ""): Sample[] {
  // With --resume, the runs may be those of several versions.
  if (tally.facts.of("outdated").length > 0) return [];
  const fact = failedCodeOf(tally, test);
  if (fact === undefined) return [{ ...sampleOf(test), id: seed, code: seed }];
  if (!commandsByFact.has(fact)) commandsByFact.set(fact, readCommands(fact.setup ?? ""));
  const key = sampleKey(cause, test);
  const others = commandsByFact
    .get(fact)!
    .filter(({ code }) => code === fact.code)
    .map(({ causes, ...command }) => ({ ...command, failed: 0, ...causes[key] }));
  return [...others, { ...sampleOf(test), id: fact.id ?? seed, code: fact.code }];
}
