// Reads the verbose output of a process that has run several tests, or has repeated one.
import type { RunEnd } from "@raft-stress/engine/run/runner";
import type { FinishedRun } from "./checker.ts";

const topLevelName = (name: string) => name.split("/", 1)[0]!;

/** What the output says about one top-level test. */
interface TestProgress {
  /** The repetitions that have begun, and those that have ended. */
  begun: number;
  ended: number;
  /** The number of its first failed repetition, from 1. */
  failedIn?: number;
  /** The duration of its first repetition. */
  seconds: number;
  isParallel: boolean;
  /** The positions of its sections. */
  readonly sections: number[];
}

/** Consecutive lines of one test, or of none. */
interface Section {
  readonly test: string | undefined;
  readonly text: string;
  /** The repetition of that test to which they belong. */
  readonly repetition: number;
}

/** A test may have printed something without a line break before one of these lines. */
const sectionStart = new RegExp(
  /(?<!^[ \t]+)=== (?<event>RUN|CONT|NAME|PAUSE) +(?<name>\S+)\r?\n/.source +
    /|(?<!^[ \t]+)--- (?<result>PASS|SKIP|FAIL): (?<ended>\S+) \((?<time>.*)\)\r?\n(?:[ \t].*\n)*/
      .source +
    /|raft-stress: (?<caller>\S+) calls t\..*\n(?:.*\(\.\.\.\)\n\t.*\n)*/.source +
    /|(?<race>^={18}\r?\nWARNING: DATA RACE[\s\S]*?^={18}\r?\n)/.source,
  "gm",
);

/** The beginning of what Go or raft-stress prints when a process ends early. */
const earlyEnd = /^(?:panic: |fatal error: |SIG[A-Z]+: |--- FATAL: )/m;

/**
 * The output of a process, divided among its top-level tests. Lines about other tests, which a
 * child process has printed, remain with the test that was running.
 */
export class SharedOutput {
  /** The tests that have begun, in that order. */
  readonly tests = new Map<string, TestProgress>();
  readonly #sections: Section[] = [];
  readonly #known: ReadonlySet<string>;

  constructor(output: string, tests: readonly string[]) {
    this.#known = new Set(tests.map(topLevelName));
    let [running, offset] = [undefined as string | undefined, 0];
    for (const { 0: text, groups = {}, index } of output.matchAll(sectionStart)) {
      const { event, result, caller, race } = groups;
      const name = race ? this.#firstNamedIn(race) : (groups.name ?? groups.ended ?? caller);
      if (name === undefined || !this.#known.has(topLevelName(name))) continue;
      const test = topLevelName(name);
      this.#add(running, output.slice(offset, index));
      offset = index + text.length;
      if (name === test && event === "RUN") this.#progressOf(test).begun++;
      if (name === test && event === "PAUSE") this.#progressOf(test).isParallel = true;
      this.#add(test, text);
      if (name === test && result) this.#end(test, result, groups.time!);
      // What a failed example has printed follows its result.
      if (event || result) running = event || test.startsWith("Example") ? test : undefined;
    }
    this.#add(running, output.slice(offset));
  }

  #progressOf(test: string): TestProgress {
    const known = this.tests.get(test);
    const progress = known ?? { begun: 0, ended: 0, seconds: 0, isParallel: false, sections: [] };
    this.tests.set(test, progress);
    return progress;
  }

  #add(test: string | undefined, text: string): void {
    if (text === "") return;
    const progress = test === undefined ? undefined : this.#progressOf(test);
    progress?.sections.push(this.#sections.length);
    this.#sections.push({ test, text, repetition: progress?.begun ?? 0 });
  }

  #end(test: string, result: string, time: string): void {
    const progress = this.#progressOf(test);
    if (++progress.ended === 1) progress.seconds = Number.parseFloat(time) || 0;
    if (result === "FAIL") progress.failedIn ??= progress.begun;
  }

  /** Returns the test whose function is the first in these stacks. */
  #firstNamedIn(stacks: string, isCandidate = (test: string) => this.tests.has(test)) {
    const names = Array.from(
      stacks.matchAll(/\.((?:Test|Fuzz|Example)[^\s.(]*)[.(]/g),
      (m) => m[1]!,
    );
    return names.find(isCandidate);
  }

  /** Returns the lines of one test. */
  textOf(test: string): string {
    const { sections = [] } = this.tests.get(test) ?? {};
    return sections.map((position) => this.#sections[position]!.text).join("");
  }

  /** A data race fails all tests that are running, whether or not they have a part in it. */
  isBystander(test: string): boolean {
    const text = this.textOf(test);
    const isOwn = /WARNING: DATA RACE|raft-stress: \S+ calls t\./.test(text);
    return !isOwn && text.includes("race detected during execution of test");
  }

  /**
   * Returns the test that has ended the process without a result, as in a hang or by `os.Exit`.
   * Undefined if the process has ended between its tests, or in one that has failed.
   */
  get culprit(): string | undefined {
    const last = this.#sections.at(-1);
    const end = last?.text.slice(Math.max(0, last.text.search(earlyEnd))) ?? "";
    const [, late] = /^panic: \w+ in goroutine after (\S+) has completed/.exec(end) ?? [];
    if (late !== undefined && this.tests.has(topLevelName(late))) return topLevelName(late);
    const isUnfinished = (test: string) => {
      const { begun = 0, ended = 0 } = this.tests.get(test) ?? {};
      return begun > ended;
    };
    if (/^panic: [\s\S]*\[recovered|^raft-stress: the test has not ended/m.test(end))
      return undefined;
    const current = last?.test !== undefined && isUnfinished(last.test) ? last.test : undefined;
    if (current !== undefined && !this.tests.get(current)!.isParallel) return current;
    // The stack of a panic comes first. At the time limit, tests may also wait for their turn.
    const stacks = end.split("\n\n").filter((stack) => !stack.includes("testing.(*T).Parallel("));
    const named = this.#firstNamedIn(stacks.join("\n"), isUnfinished);
    return named ?? current ?? [...this.tests.keys()].findLast(isUnfinished);
  }

  /** The tests that have failed or have ended the process, in the order in which they began. */
  get failed(): readonly string[] {
    const { culprit } = this;
    return [...this.tests].flatMap(([test, { failedIn }]) =>
      failedIn !== undefined || test === culprit ? test : [],
    );
  }

  /**
   * Returns the output without the other tests, and whether the process has gone on after the
   * failure of this one. If this test has not failed, the first that has takes its place.
   */
  aboutFailureOf(name: string): { readonly output: string; readonly hasGoneOn: boolean } {
    const { failed, culprit } = this;
    const test = failed.includes(topLevelName(name)) ? topLevelName(name) : failed[0];
    const progress = test === undefined ? undefined : this.tests.get(test);
    const repetition = progress?.failedIn ?? progress?.begun;
    const isOwn = (each: Section) => each.test === test && each.repetition === repetition;
    const lastOwn = this.#sections.findLastIndex(isOwn);
    const isFollowed = this.#sections.some((each, i) => i > lastOwn && each.test !== undefined);
    const hasGoneOn = progress?.failedIn !== undefined && (isFollowed || !!culprit);
    const isKept = (each: Section, i: number) =>
      isOwn(each) || (!hasGoneOn && (each.test === undefined || i === this.#sections.length - 1));
    const text = this.#sections.flatMap((each, i) => (isKept(each, i) ? each.text : [])).join("");
    return { output: hasGoneOn ? `${text}FAIL\n` : text, hasGoneOn };
  }
}

/** Returns a failed process of several tests as if its test had been alone in it. */
export function asIfAlone(finished: FinishedRun, tests: readonly string[]): FinishedRun {
  const { run, context } = finished;
  if (run.exitCode === 0 && run.stopped === undefined) return finished;
  const shared = new SharedOutput(finished.output, tests);
  const { output, hasGoneOn } = shared.aboutFailureOf(context.test);
  const ended: RunEnd = hasGoneOn
    ? { ...run, exitCode: 1, signal: undefined, stopped: undefined }
    : run;
  return { run: ended, output, context };
}
