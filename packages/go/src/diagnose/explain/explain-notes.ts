// Adds to the explanation of a failed run what its notes and its stacks show.

import { isTesterFile } from "../../build/tester-files.ts";
import { parseNotes } from "../../notes/notes.ts";
import type { GoRun } from "../../run/runner.ts";
import { goPanicAt, hasFailed } from "../output/failure.ts";
import { processStacks } from "../output/processes.ts";
import { type Goroutine, parseGoroutines } from "../output/waits.ts";
import { differenceText, wrongValueIn } from "../output/wrong-value.ts";
import type { RunFailure, TimedVerdict } from "../verdict.ts";
import { standing, stateBehind, stateNamedIn } from "./assignments.ts";
import { beforeCrash, beforeSend } from "./crash.ts";
import { labgobErrors, reusedReply } from "./encoding.ts";
import { lastChange } from "./executions.ts";
import { contradictionIn } from "./history.ts";
import { senders, withLines } from "./messages.ts";
import { wrongValueStory } from "./operation.ts";
import { wrongCountStory } from "./puts.ts";
import { divergence, sameIndex } from "./replicas.ts";
import { endlessRetries, unanswered } from "./retries.ts";
import { whereTimeGoes } from "./slowness.ts";
import { erasedSnapshot, lastCompaction, unrestored } from "./snapshots.ts";
import { type Findings, type Step, Story } from "./story.ts";
import { whoIsStuck } from "./stuck.ts";

/** Messages of the labs' testers when a cluster makes no progress. */
export const noProgress = new RegExp(
  /expected one leader, got none|failed to reach agreement/.source +
    /|only \d+ decided for index|term changed too often/.source,
  "i",
);
/** The same for a service. */
const noAnswer =
  /(?:did ?n.t|never) (?:complete|finish|return)|took longer|timed? ?out|completions/i;

/**
 * `run` may lack notes. `output` is all that it has printed. `usualStacks` are those of a run of
 * the same test that passes.
 */
export function explainNotes(
  result: TimedVerdict,
  run: GoRun,
  output: string,
  usualStacks?: string,
): TimedVerdict {
  const { failure } = result;
  if (failure === undefined || failure.kind === "race") return result;
  const processes = goroutinesOf(run.stacks ?? output);
  const labels = processes.flat().flatMap(({ server }) => (server ? [server] : []));
  const story = new Story(parseNotes(run.notes ?? ""), labels);
  const usual = usualStacks === undefined ? undefined : goroutinesOf(usualStacks).flat();
  const found = findingsFor(failure, story, { run, output, processes, usual });
  const erased = erasedSnapshot(story, failure.symptom?.server ?? failure.server);
  const { explanation, symptom } = failure;
  const steps = withLines(story, run.entries ?? [], explanation?.steps ?? [], symptom);
  const facts =
    explanation?.facts.filter((fact) => !steps.some(({ text }) => text.startsWith(fact))) ?? [];
  const lined = explanation
    ? { ...failure, explanation: { ...explanation, facts, steps } }
    : failure;
  // These damage a service so that it can fail in any way.
  const damages = symptom ? [] : [sameIndex(story), unrestored(story), divergence(story)];
  const all = [labgobErrors(output), erased, ...damages, ...found, reusedReply(story, output)];
  return { ...result, failure: all.reduceRight(adding, lined) };
}

interface Evidence {
  readonly run: GoRun;
  readonly output: string;
  readonly processes: readonly (readonly Goroutine[])[];
  readonly usual: readonly Goroutine[] | undefined;
}

function findingsFor(failure: RunFailure, story: Story, evidence: Evidence): readonly Findings[] {
  const { kind, reason, symptom, server, explanation } = failure;
  const { run, output, processes, usual } = evidence;
  const crash = crashIn(output, kind === "panic" || kind === "violation");
  if (symptom !== undefined)
    return story.isCut
      ? []
      : [stateBehind(story, symptom, server), crash ? beforeSend(story, ...crash) : {}];
  if (
    kind === "timeout" ||
    kind === "deadlock" ||
    noProgress.test(reason) ||
    noAnswer.test(reason)
  ) {
    const stuck = whoIsStuck(story, processes, usual);
    const stalled = stuck.facts?.length ? undefined : explanation?.stalled;
    const retries = endlessRetries(story);
    const isKnown = !!stuck.facts?.length || !!retries.facts?.length || !!explanation;
    return [stuck, isKnown ? retries : unanswered(story), stalled ? standing(story, stalled) : {}];
  }
  if (story.isCut) return [whoIsStuck(story, processes, usual)];
  if (crash !== undefined) return [beforeCrash(story, ...crash, reason.replace(/\.go:\d+/g, ""))];
  if (/not linearizable/.test(reason)) return [contradictionIn(story)];
  if (/number of puts|puts on server/.test(reason)) return [wrongCountStory(story)];
  if (/too many (?:or few )?RPC/.test(reason)) return [senders(story)];
  if (/not trimmed|log size too large|but maxraftstate/i.test(reason))
    return [lastCompaction(story)];
  if (/too slow|an operation takes/i.test(reason)) return [whereTimeGoes(story, run.entries ?? [])];
  const wrong = wrongValueIn(output);
  if (wrong && reason.includes(differenceText(wrong))) return [wrongValueStory(story, wrong)];
  // Testers have many words for something that has not happened.
  const stuck = whoIsStuck(story, processes, usual);
  return stuck.facts?.length ? [stuck] : [lastChange(story), stateNamedIn(story, reason)];
}

/** Returns the goroutines of each process whose stacks are in a text. */
function goroutinesOf(text: string): readonly (readonly Goroutine[])[] {
  const all = processStacks(text).filter(({ kind }) => kind === "STACKS");
  return [all[0]?.before ?? text, ...all.map((each) => each.text)].map(parseGoroutines);
}

/** Returns the process and the goroutine that has panicked or called log.Fatal. */
function crashIn(output: string, hasPanicked: boolean): readonly [number, Goroutine] | undefined {
  const crash = processStacks(output).find(
    ({ kind, before }) => kind !== "STACKS" && !hasFailed(before),
  );
  const text = crash?.text ?? (hasPanicked ? output.slice(goPanicAt(output)) : "");
  const [goroutine] = parseGoroutines(text);
  return goroutine && [crash?.process ?? 0, goroutine];
}

const isFirst = (step: Step, at: number, all: readonly Step[]) =>
  all.findIndex(({ event, text }) => event === step.event && text === step.text) === at;

function adding(
  failure: RunFailure,
  { sentence, facts = [], steps = [], place }: Findings,
): RunFailure {
  if (sentence === undefined && place === undefined && facts.length + steps.length === 0)
    return failure;
  const { place: reported, ...rest } = failure;
  const { reason, statements: [first, ...others] = [reason], evidence = [] } = failure;
  const known = failure.explanation ?? { sentence: first!, facts: others, steps: evidence };
  // A violation is found where a message is sent or received, which may be in the tester.
  const kept = place ?? (reported && !isTesterFile(reported.split(":")[0]!) ? reported : undefined);
  const explanation = {
    sentence: sentence ?? known.sentence,
    facts: [...facts, ...known.facts],
    steps: [...known.steps, ...steps]
      .filter(isFirst)
      .toSorted((a, b) => a.event - b.event || a.atMs - b.atMs),
  };
  return { ...rest, ...(kept && { place: kept }), explanation };
}
