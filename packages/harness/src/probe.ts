import type { MakeRaft } from "@raft-stress/raft/api";
import type { ClockKind, OptionalMethod } from "@raft-stress/results";
import { optionalMethods } from "@raft-stress/results";
import { SimCluster } from "./cluster/cluster.ts";
import { recover } from "./cluster/recovery.ts";
import { checkFirstState, ShapeError } from "./cluster/shape.ts";
import { isUsable } from "./scenarios/lab/lab-test.ts";
import { HarnessFault, ImplementationError, isOfClass, StuckError } from "./sim/errors.ts";
import { defaultLimits } from "./sim/limits.ts";
import { runReal, runVirtual, startStopwatchUs } from "./sim/run-loop.ts";
import { type BeforeEvent, EventReporter } from "./sim/run-observer.ts";
import { sandbox } from "./sim/sandbox.ts";
import { Simulation } from "./sim/simulation.ts";

/** The result of booting one server. */
export type ProbeEnd =
  | { readonly type: "booted"; readonly methods: readonly OptionalMethod[] }
  /** The object is not a Raft; `why` is one sentence. */
  | { readonly type: "misfit"; readonly why: string }
  /** The implementation threw, synchronously or in a promise. `notes` may say why. */
  | { readonly type: "threw"; readonly thrown: unknown; readonly notes: readonly string[] };

const servers = 3;
const bootEvent = 1;

/**
 * Boots one server of a cluster of three, to check an implementation before any test runs. Runs the
 * boot event, including its promises, and no other event.
 */
export async function probe(
  makeRaft: MakeRaft,
  clock: ClockKind,
  progress?: Int32Array,
  beforeEvent?: BeforeEvent,
): Promise<ProbeEnd> {
  const simulation = new Simulation({
    seed: { high: 0, low: 0 },
    traceLevel: "none",
    limits: defaultLimits,
    stopAtEvent: bootEvent + 1,
    observer: beforeEvent === undefined ? undefined : new EventReporter(beforeEvent),
    progress,
    realElapsedUs: clock === "real" ? startStopwatchUs() : undefined,
  });
  let methods: readonly OptionalMethod[] = [];
  const makeChecked: MakeRaft = (env) => {
    const raft = recover(simulation, () => makeRaft(env));
    // The first call of every test is getState(), so it is checked too.
    checkFirstState(raft);
    methods = optionalMethods.filter((name) => isUsable(raft, name));
    return raft;
  };
  const cluster = new SimCluster(simulation, makeChecked, { servers, snapshots: false });
  // The run stops before its second event, so there must be one even if the server sets no timer.
  void cluster.start(0).then(() => simulation.sleep(0));
  const shutDown = () => cluster.shutDown();
  await (clock === "real" ? runReal(simulation, shutDown) : runVirtual(simulation, shutDown));
  simulation.recent.release();
  sandbox.endRun?.(simulation);
  return probeEnd(simulation, methods);
}

function probeEnd({ error, findings }: Simulation, methods: readonly OptionalMethod[]): ProbeEnd {
  if (error instanceof StuckError) return { type: "booted", methods };
  if (!(error instanceof ImplementationError))
    throw error ?? new HarnessFault("the probe did not stop after the boot event");
  const thrown = error.cause;
  return isOfClass(thrown, ShapeError)
    ? { type: "misfit", why: (thrown as ShapeError).message }
    : { type: "threw", thrown, notes: findings.notes() };
}
