// Applies a list of test kinds to a build and to a run. The main thread and the workers load this.

import type { Instrument } from "@raft-stress/engine/build/instrumentation";
import type { RunReader } from "@raft-stress/engine/run/reader";
import type { VerdictContext } from "@raft-stress/go-output";
import { anyCause, logCallsIn } from "@raft-stress/go-output";
import { setCheckouts } from "@raft-stress/results";
import { withAssertionHooks } from "./assertions/instrumentation.ts";
import { type AssertionMode, readerWithAssertions } from "./kind/assertions.ts";
import { plainKind, scheduleHooks } from "./kind/plain.ts";
import type { KindFindings, PackageFacts, ReadRequest, TestKind } from "./kind/test-kind.ts";
import { withStateHooks } from "./raft/observer/instrumentation.ts";
import { withCodeHooks } from "./recorder/instrumentation.ts";

export function kindOf(kinds: readonly TestKind[], test: string, known: PackageFacts): TestKind {
  return kinds.findLast((kind) => kind.owns(test, known)) ?? plainKind;
}

/**
 * Without `observesAssertions`, assertions are hooked only for kinds that judge them by default.
 */
export function instrumentWith(
  kinds: readonly TestKind[],
  observesAssertions = false,
  names?: string,
  codeHooks = false,
  checksState = false,
): Instrument {
  return (unnamed) => {
    const build = { ...unnamed, names };
    const { tested } = build;
    const own = kinds.reduce((inner, kind) => kind.instrument(build, inner), scheduleHooks(build));
    const needsObserver =
      kinds.map((kind) => kind.needsObserver?.(build)).findLast((needs) => needs !== undefined) ??
      (tested !== undefined && (codeHooks || checksState));
    const all = needsObserver ? withStateHooks(build, own) : own;
    const isDefault =
      tested !== undefined &&
      kinds.some((kind) => kind.judgesAssertions && kind.addedTests(tested).length > 0);
    const judged = observesAssertions || isDefault ? withAssertionHooks(build, all) : all;
    return codeHooks ? withCodeHooks(build, judged) : judged;
  };
}

/** A `ReadRequest` without functions, so that it can be sent to a worker thread. */
export interface ReaderConfig extends Omit<ReadRequest, "context" | "assertions"> {
  readonly assertionMode: AssertionMode;
  readonly known: PackageFacts;
  readonly directory: string;
  readonly checkouts: readonly string[];
  readonly context: Omit<VerdictContext, "causeIn">;
}

export function createReader(
  kinds: readonly TestKind[],
  reading: unknown,
): RunReader<KindFindings> {
  const { known, directory, checkouts, context, assertionMode, ...rest } = reading as ReaderConfig;
  setCheckouts(checkouts);
  const causeIn = (output: string) => anyCause(output, logCallsIn(directory));
  const kind = kindOf(kinds, context.test, known);
  const request = { ...rest, context: { ...context, causeIn } };
  return known.observesAssertions
    ? readerWithAssertions(kind, assertionMode, request, known)
    : kind.reader(request, known);
}
