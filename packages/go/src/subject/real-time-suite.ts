// Compiles a Go package for runs in real time.

import { join } from "node:path";
import { processSuite } from "@raft-stress/processes";
import { withoutFlag } from "@raft-stress/results/variation";
import type { OpenRequest, Scratch, Session, Suite } from "@raft-stress/runner";
import type { TestInfo } from "@raft-stress/runner/jobs";
import { runTimeoutMs } from "@raft-stress/runner/settings";
import { UserError } from "@raft-stress/system/exit-codes";
import { staleProgramsLine } from "./engine-lines.ts";
import { compile, listTests, NoTests, rebuiltLine, withProgress } from "./go-package.ts";
import type { NamedPackage } from "./go-packages.ts";
import { testsIn } from "./go-select.ts";
import { goTarget } from "./go-target.ts";
import { nativeOnlyIn, type Plugins } from "./plugin.ts";
import { openPlaces } from "./run-places.ts";
import { goType } from "./subject-type.ts";
import { checkOrderOptions, sharingCandidates } from "./test-order/order-of.ts";
import { withRealTimeOrders } from "./test-order/real-time-orders.ts";

/** A Go package whose tests are to be run. */
export interface TestedPackage extends NamedPackage {
  readonly plugins: Plugins;
  readonly scratch: Scratch;
  /** The arguments for the test binary. */
  readonly args: readonly string[];
  select(names: readonly string[]): readonly TestInfo[];
  /** Prints and records a warning. */
  readonly notify: OpenRequest["warn"];
  /** Prints a status message. */
  announce(line: string): void;
}

interface RealTimeRequest {
  /** Gets the findings of `go vet`. */
  print(findings: string): void;
  /** The reason, if the whole package runs in real time, and not just single tests. */
  readonly why: string | undefined;
  /** Ends the compiler. */
  readonly signal: AbortSignal | undefined;
}

export async function openRealTime(
  opened: OpenRequest,
  { plugins, select, notify, announce, ...tested }: TestedPackage,
  { print, why, signal }: RealTimeRequest,
): Promise<Suite> {
  const { go, directory, prefix, folderName, scratch, args } = tested;
  const { options, output } = opened;
  const { race, tags, testArgs, shuffle } = options;
  const extension = process.platform === "win32" ? ".exe" : "";
  const binary = join(scratch.path, `${folderName}.test${extension}`);
  const places = await openPlaces(opened, directory, why === undefined ? "tests" : "package");
  for (const line of places.warnings) notify(line);
  const build = { directory, race, tags, binary, places, usesCaller: places.usesCaller };
  const { findings, builtPrograms, whyNotFresh } = await (options.quiet
    ? compile({ ...build, signal }, () => {})
    : withProgress(compile({ ...build, signal }, output.notify), directory, announce));
  print(findings);
  if (whyNotFresh !== undefined) notify(staleProgramsLine(whyNotFresh, build.usesCaller));
  const nativeOnly = nativeOnlyIn(plugins, directory);
  const names = await listTests(build, withoutFlag("run", args)).catch((error) => {
    if (!(error instanceof UserError) || nativeOnly === undefined) throw error;
    // The only tests of the package may be those that raft-stress adds.
    if (error instanceof NoTests) return [];
    error.message += `\n${nativeOnly.advice}`;
    throw error;
  });
  const omit = (line: string) => notify(line, "omission");
  if (why !== undefined)
    nativeOnly?.skip(directory, why, select(testsIn(plugins, directory)), omit);
  const isLab = plugins.some((plugin) => plugin.ownsAll?.(places));
  if (why !== undefined) checkOrderOptions(options, names, isLab, notify);

  const timeoutMs = runTimeoutMs(options, goType);
  const target = goTarget({ ...build, go, testArgs, args, timeoutMs, shuffle });
  const warnings = () => builtPrograms().map(rebuiltLine);
  const lostChecks = [
    "the virtual clock",
    ...(options.assertions === "on" ? ["assertions"] : []),
    ...(options.checkState || options.checkFields ? ["the checks of state"] : []),
  ];
  const lost = options.clock !== "real" && { lostChecks };
  const suite = processSuite(opened, { ...target, ...lost, warnings }, scratch, async () =>
    select(names),
  );
  if (isLab) return suite;
  return {
    ...suite,
    async start(session: Session, ...rest) {
      const declared = new Set(names);
      const tests = sharingCandidates(names, prefix, session).filter((it) => declared.has(it));
      if (
        isReordered(options.testOrder, names) &&
        !shuffle &&
        !/test\.shuffle/.test(testArgs ?? "")
      )
        omit("in real time, the tests of --test-order run in the order of the sources");
      const sharesOnce = why === undefined;
      const orders = { session, tests, sharesOnce, scratch, directory };
      return withRealTimeOrders(await suite.start(session, ...rest), orders);
    },
  };
}

function isReordered(testOrder: string | undefined, declared: readonly string[]): boolean {
  const positions = testOrder?.split(",").map((test) => declared.indexOf(test.split("/")[0]!));
  return positions?.some((position, i) => position < (positions[i - 1] ?? 0)) ?? false;
}
