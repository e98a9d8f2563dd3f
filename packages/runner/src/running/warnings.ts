import type { Qualification } from "@raft-stress/results/facts";
import { distinct, needsReplay } from "@raft-stress/results/facts";
import { qualificationsOf } from "../results/qualifications/list.ts";
import type { RunResult } from "../results/run-result.ts";
import type { Tally } from "../results/tally.ts";
import type { Backend } from "./suite.ts";

/** Returns the qualifications and omissions that the terminal shows on stderr at one point. */
export function warningLines(
  tally: Tally,
  when: NonNullable<Qualification["warned"]>,
): readonly string[] {
  const omissions = tally.facts
    .of("omission")
    .filter(({ runs }) => (runs === 0) === (when === "atOnce"));
  const warnings = qualificationsOf(tally).filter(({ warned }) => warned === when);
  return [...warnings, ...distinct(omissions)].map(({ text }) => text);
}

/** Adds a run's log and replay command to the warnings that other runs may not repeat. */
export function withRunInWarnings(
  result: RunResult,
  log: string | undefined,
  backend: Pick<Backend, "replayCommand">,
): RunResult {
  if (!result.facts?.some(needsReplay)) return result;
  const { test, seed, iteration } = result.job;
  const replay = backend.replayCommand(test, seed, log);
  const where = `${log ? `\n  log: ${log}` : ""}\n  replay: ${replay}`;
  // Prefers the first run that has a log.
  const order = log ? iteration : 2 ** 32 + iteration;
  const facts = result.facts.map((fact) => {
    if (!needsReplay(fact)) return fact;
    const { text, topic = text } = fact;
    return { ...fact, text: text + where, topic, order, needsReplay: undefined };
  });
  return { ...result, facts };
}
