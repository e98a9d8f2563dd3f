// The lines of --json, as docs/reference/json.md describes them. Programs depend on these names.
// Each line also has the version `v`. A field that is undefined is left out.

import { jsonLine } from "@raft-stress/system/plain-text";
import type * as v from "valibot";
import type { Outcome } from "../failure/run-failure.ts";
import { declaredFields, type Written } from "../schema/values.ts";
import { comparison, control, failure, id, lead, proof, state } from "./failure.ts";

const schemas = { failure, id, state, proof, lead, comparison, control };

type Optional<Fields> = { readonly [Name in keyof Fields]?: Fields[Name] | undefined };
type Counts = Readonly<Record<string, number>>;
type Part<Name extends keyof typeof schemas> = Written<(typeof schemas)[Name]>;

export interface JsonStart extends Optional<{ loop: true; race: true }> {
  readonly type: "start";
  readonly seed: string;
  readonly tests: readonly string[];
  readonly iterations: number;
  readonly workers: number;
  readonly clock: "virtual" | "real";
  readonly raft: string;
  readonly version: string;
  readonly node: string;
}

export type JsonFailure = Part<"failure"> & Optional<{ further: readonly Part<"failure">[] }>;
type JsonCase = JsonFailure & { readonly test: string };

export type JsonRun = Optional<JsonFailure> & {
  readonly type: "run";
  readonly test: string;
  readonly iteration: number;
  readonly seed: string;
  readonly outcome: Outcome | "skip";
  readonly seconds: number;
  readonly realMs: number;
  readonly traceHash: string | null;
} & Optional<
    Record<"log" | "replay" | "schedule" | "excused" | "command", string> &
      Record<"accepted" | "onFastMachine" | "withoutRaceDetector" | "underLoad", boolean> &
      Record<"servers" | "rpcs" | "bytes" | "commands" | "events", number> &
      Record<"userMs" | "systemMs" | "load" | "beside", number> &
      Record<"failedCases" | "flakyCases", readonly JsonCase[]> &
      Record<"lostChecks", readonly string[]>
  >;

/** With --exec, `test` is the command, and `case` a test that its runner has reported. */
export type JsonTestName = { readonly test: string } & Optional<{ case: string }>;

export type JsonCause = {
  readonly cause: string;
  readonly headline: string;
  readonly failed: number;
  readonly tests: readonly (JsonTestName & { readonly failed: number })[];
  readonly seed: string;
  readonly replay: string;
  readonly report: string;
} & Optional<
  Record<"reason" | "log" | "next" | "fixed" | "symptomOf", string> & {
    standing: "new" | "known";
    stalled: number;
    neededDelayMs: number;
    leads: readonly Part<"lead">[];
  } & { [Name in "id" | "control" | "comparison" | "state"]: Part<Name> }
>;

export type JsonTest = {
  readonly test: string;
  readonly failed: number;
  readonly total: number;
} & Optional<
  Record<"skipped" | "flaky" | "mean" | "sd", number> &
    Record<"lostChecks" | "reached", Counts> & { stateChecks: object; cases: readonly JsonTest[] }
>;

export type JsonProof = Part<"proof"> &
  Record<"cause" | "test" | "seed", string> &
  Optional<{ log: string; plan: readonly string[] }>;

export type JsonSummary = {
  readonly type: "summary";
  readonly passed: number;
  readonly failed: number;
  readonly interrupted: boolean;
  readonly wallSeconds: number;
  readonly virtualSeconds: number;
  readonly tests: readonly JsonTest[];
  readonly qualifications: readonly (Record<"kind" | "text", string> & {
    readonly tests?: readonly string[];
    readonly strict: boolean;
  })[];
} & Optional<
  Record<"status" | "skipped" | "before", number> &
    Record<"shortfalls" | "skippedInvariants" | "skippedTests" | "unsupported", readonly string[]> &
    Record<"checks" | "lostChecks", Counts> &
    Record<"history" | "covered" | "assertions", object> & {
      causes: readonly JsonCause[];
      chance: string;
      proofs: readonly JsonProof[];
      fixes: readonly (Record<"cause" | "headline" | "outcome" | "reason", string> & {
        next?: string | undefined;
      })[];
      unreached: readonly Record<"test" | "text", string>[];
      accepted: readonly (JsonTestName & { cause: string; failed: number; reason: string })[];
    }
>;

export interface JsonError {
  readonly type: "error";
  readonly status: number;
  readonly message: string;
}

export type JsonLine = JsonStart | JsonRun | JsonSummary | JsonError;

export function formatJsonLine(line: JsonLine): string {
  return jsonLine({ v: 1, ...line });
}

/** Copies the public fields of a part of a failure. */
export function publicPart<Name extends keyof typeof schemas>(name: Name, value: Part<Name>) {
  return declaredFields<v.GenericSchema>(schemas[name], value) as Part<Name>;
}
