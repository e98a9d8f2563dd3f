// Parses a run's reports of its switches (preemptions); see runtime/library/runtime/switches.go.

import { basename } from "node:path";
import type { Line, SwitchedLine } from "@raft-stress/results/variation";
import { phases } from "@raft-stress/results/variation";
import { type ChoiceProbe, choiceKindOf, type ListedChoice } from "./choices.ts";

/** Limits which of a schedule's preemptions take place in a run, and can request a list of them. */
export interface Probe {
  /** The number of the last switch that takes place. Up to that switch the run is unchanged. */
  readonly lastSwitch?: number;
  /** The only lines at which switches take place. */
  readonly only?: readonly Line[];
  readonly isListed?: boolean;
  /** Shortens every delay of the schedule, and --max-stall, to so many thousandths. */
  readonly permille?: number;
  /** Fixes the choices of some lines. With `isListed`, all choices are listed too. */
  readonly choices?: ChoiceProbe;
}

export interface Stall extends Line {
  readonly switchNumber: number;
  readonly atMs: number;
  readonly delayMs: number;
  /** Without the standard library, innermost first. */
  readonly stack: readonly Line[];
}

export interface Switches {
  /** The number of the last switch. This and `lines` are known only if the probe `isListed`. */
  readonly count: number;
  /** The number of listed switches that had a delay, and their total delay. */
  readonly delays?: { readonly count: number; readonly totalMs: number };
  /** For how long some listed switch delayed a goroutine before the test failed. */
  readonly delayedMs?: number;
  /** The latest first. */
  readonly lines: readonly SwitchedLine[];
  /** The slow lines that actually delayed a goroutine. */
  readonly slowed: readonly Line[];
  /** The call stack of the last switch, innermost first. */
  readonly callers: readonly Line[];
  /** The listed stalls before the test failed, oldest first. */
  readonly stalls?: readonly Stall[];
  /** The listed lines that made choices before the test failed, oldest first. */
  readonly choices?: readonly ListedChoice[];
}

const kinds = {
  switched: "s",
  slowed: "l",
  caller: "c",
  stallChosen: "p",
  stallFrame: "f",
  stalled: "t",
  polled: "b",
  chosen: "r",
  chooser: "u",
} as const;

export class SwitchCollector {
  #count = 0;
  readonly #delays = { count: 0, totalMs: 0 };
  readonly #lines = new Map<string, SwitchedLine>();
  readonly #slowed: Line[] = [];
  /** The call stack for each execution of the slow line, keyed by its visit number. */
  readonly #callers = new Map<number, Line[]>();
  /** By line and visit, because a new goroutine stalls some time after its go statement. */
  readonly #stallStacks = new Map<string, Line[]>();
  #latestStack: Line[] = [];
  readonly #stalls: Stall[] = [];
  readonly #choices = new Map<string, ListedChoice>();
  #latestChoice = "";
  #hasFailed = false;
  #delayedMs = 0;
  #delayedUntilMs = 0;
  readonly #pollingLoops = new Set<string>();

  onTextReport(report: string): void {
    this.#hasFailed ||= report === '["failed"]';
  }

  add(report: string, atMs: number, event: number): void {
    const [kind, number, visit, ns, isLock, isInBubble, phase, line, ...path] = report.split(",");
    const position = { file: path.join(","), line: Number(line), phase: phases[Number(phase)]! };
    const key = `${phase},${line},${position.file}`;
    const delayMs = Number(ns) / 1e6;
    if (kind === kinds.polled) this.#pollingLoops.add(`${basename(position.file)}:${line}`);
    else if (kind === kinds.stalled) {
      const stack = this.#stallStacks.get(`${visit},${key}`);
      if (stack && !this.#hasFailed)
        this.#stalls.push({ ...position, switchNumber: this.#count, atMs, delayMs, stack });
    } else if (kind === kinds.chosen) {
      const choice = {
        file: position.file,
        line: position.line,
        kind: choiceKindOf(Number(phase)),
      };
      this.#addChoice(key, { ...choice, options: Number(visit), event, atMs }, Number(ns));
    } else if (kind === kinds.chooser) this.#addChooser(position);
    else if (kind === kinds.stallChosen) {
      this.#latestStack = [];
      this.#stallStacks.set(`${visit},${key}`, this.#latestStack);
    } else if (kind === kinds.stallFrame) this.#latestStack.push(position);
    else if (kind === kinds.slowed) this.#slowed.push(position);
    else if (kind === kinds.caller)
      this.#callers.set(Number(visit), [...(this.#callers.get(Number(visit)) ?? []), position]);
    else this.#count = Number(number);
    // A goroutine with no user code on its stack has no line.
    if (kind !== kinds.switched || position.line === 0) return;
    if (delayMs > 0) this.#delays.count++;
    this.#delays.totalMs += delayMs;
    if (!this.#hasFailed) this.#cover(atMs, atMs + delayMs);
    this.#lines.set(key, {
      ...position,
      lastSwitch: this.#count,
      visit: Number(visit),
      delayMs,
      longestMs: Math.max(delayMs, this.#lines.get(key)?.longestMs ?? 0),
      isLock: isLock === "1",
      isInBubble: isInBubble === "1",
    });
  }

  /** Delays that overlap count once, as they do for --max-stall. */
  #cover(fromMs: number, toMs: number): void {
    this.#delayedMs += Math.max(0, toMs - Math.max(fromMs, this.#delayedUntilMs));
    this.#delayedUntilMs = Math.max(this.#delayedUntilMs, toMs);
  }

  #addChoice(key: string, choice: Omit<ListedChoice, "cases">, takenCase: number): void {
    if (this.#hasFailed) return;
    this.#latestChoice = key;
    const { options = 0, cases = [] } = this.#choices.get(key) ?? {};
    this.#choices.set(key, {
      ...choice,
      options: Math.max(options, choice.options),
      cases: choice.kind === "select" ? [...new Set([...cases, takenCase])] : [],
    });
  }

  #addChooser(usersCall: Line): void {
    const choice = this.#choices.get(this.#latestChoice);
    if (choice && !this.#hasFailed) this.#choices.set(this.#latestChoice, { ...choice, usersCall });
  }

  /** Has no `switches` if the run reported neither switches nor choices. */
  result(): { readonly switches?: Switches; readonly pollingLoops?: readonly string[] } {
    const loops = this.#pollingLoops.size > 0 ? { pollingLoops: [...this.#pollingLoops] } : {};
    if (this.#count === 0 && this.#slowed.length === 0 && this.#choices.size === 0) return loops;
    const lines = [...this.#lines.values()].toSorted((a, b) => b.lastSwitch - a.lastSwitch);
    const switches = {
      count: this.#count,
      delays: this.#delays,
      delayedMs: this.#delayedMs,
      lines,
      stalls: this.#stalls,
      slowed: this.#slowed,
      callers: this.#callers.get(lines[0]?.visit ?? 0) ?? [],
      ...(this.#choices.size > 0 && { choices: [...this.#choices.values()] }),
    };
    return { switches, ...loops };
  }
}
