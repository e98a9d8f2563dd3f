// The list of all kinds of Go tests. Both the main thread and the workers load it.

import { setCheckouts } from "@raft-stress/harness/failure";
import type { Instrument } from "./engine/build/instrumentation.ts";
import type { RunReader } from "./engine/run/reader.ts";
import { plainKind, scheduleHooks } from "./kind/plain.ts";
import type { KindFindings, ReadRequest, TestKind } from "./kind/test-kind.ts";
import type { LabFacts } from "./lab/instrumentation.ts";
import { labKind } from "./lab/kind.ts";
import { serversKind } from "./servers/kind.ts";
import type { ServerFacts } from "./servers/reader.ts";
import { anyCause } from "./verdict/any-cause.ts";
import { logCallsIn } from "./verdict/log-calls.ts";
import type { Judged } from "./verdict/outcome.ts";

/** What the kinds have learned about a package. */
export type Known = LabFacts & ServerFacts;

/** From the most general to the most specific. */
export const kinds: readonly TestKind<Known>[] = [plainKind, labKind, serversKind];

export function kindOf(test: string, known: Known): TestKind<Known> {
  return kinds.findLast((kind) => kind.owns(test, known))!;
}

export const instrument: Instrument = (build) =>
  kinds.reduce((inner, kind) => kind.instrument(build, inner), scheduleHooks(build));

/** A `ReadRequest` without functions, so that it can be sent to a worker thread. */
export interface Reading extends Omit<ReadRequest, "judged"> {
  readonly known: Known;
  readonly directory: string;
  readonly checkouts: readonly string[];
  readonly judged: Omit<Judged, "causeIn">;
}

export function createReader(reading: unknown): RunReader<KindFindings> {
  const { known, directory, checkouts, judged, ...request } = reading as Reading;
  setCheckouts(checkouts);
  const causeIn = (output: string) => anyCause(output, logCallsIn(directory));
  return kindOf(judged.test, known).reader({ ...request, judged: { ...judged, causeIn } }, known);
}
