// How a run executed its plan, from the reports of runtime/plan/report.go.

import type { ExecutedStep } from "@raft-stress/plans";
import type { Symptom } from "@raft-stress/results";

export type PlanReport =
  | readonly ["plan", "step", position: number, text: string]
  | readonly ["plan", "winner", server: number]
  | readonly ["plan", "note" | "check", text: string]
  | readonly ["plan", "failure", cause: string, reason: string, ...ReportedSymptom];

type ReportedSymptom = [kind?: Symptom["kind"] | "", server?: number, index?: number];

export interface PlanRun {
  readonly steps: readonly ExecutedStep[];
  readonly notes: readonly string[];
  /** The fault that a final check had injected when the run ended. */
  readonly check?: { readonly atMs: number; readonly text: string } | undefined;
  /** The failure that one of the plan's checks detected. */
  readonly failure?: {
    readonly cause: string;
    readonly reason: string;
    readonly symptom?: Symptom;
  };
}

/** Collects the reports of one run's plan, up to its failure. */
export class PlanCollector {
  readonly #steps: ExecutedStep[] = [];
  readonly #notes: string[] = [];
  #check: PlanRun["check"];
  #failure: PlanRun["failure"];

  take(report: PlanReport, atMs: number): void {
    if (this.#failure !== undefined) return;
    if (report[1] === "step")
      this.#steps.push({ position: report[2], atMs, values: report[3].split(":").slice(1) });
    else if (report[1] === "winner")
      this.#steps.push({ ...this.#steps.pop()!, winner: String(report[2]) });
    else if (report[1] === "note") this.#notes.push(report[2]);
    else if (report[1] !== "failure")
      this.#check = report[2] ? { atMs, text: report[2] } : undefined;
    else {
      const [, , cause, reason, kind, server = 0, index] = report;
      const symptom = kind && { kind, server, ...(index && { index }) };
      this.#failure = { cause, reason, ...(symptom && { symptom }) };
    }
  }

  result(): PlanRun {
    const failure = this.#failure;
    return {
      steps: this.#steps,
      notes: this.#notes,
      check: this.#check,
      ...(failure && { failure }),
    };
  }
}
