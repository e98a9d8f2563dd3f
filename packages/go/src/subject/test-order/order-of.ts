import type { Variation } from "@raft-stress/engine/run/variation";
import type { TestOrder } from "@raft-stress/results/variation";
import type { OpenRequest, Session } from "@raft-stress/runner";
import type { Settings } from "@raft-stress/runner/settings";
import { UserError } from "@raft-stress/system/exit-codes";

/** Returns the part of a run's variation that all its repetitions and experiments start from. */
export function orderOf({ variation = {} }: { readonly variation?: Variation | undefined }) {
  const { testOrder, repeat = 1 } = variation;
  const order: TestOrder = testOrder === undefined ? {} : { testOrder, repeat };
  return order;
}

/** The order of a run that has its process to itself, whatever the options say. */
export const aloneOrder = (test: string): TestOrder => ({ testOrder: test, repeat: 1 });

/** Returns what the command for a run without an order of its own leaves out of these options. */
export function unsharedOptions({ testOrder }: Pick<TestOrder, "testOrder">) {
  return testOrder === undefined ? { shuffle: false, repeat: 1 } : {};
}

/** Returns the selected tests of a package and `otherTests`, in the `declared` order. */
export function sharingCandidates(
  declared: readonly string[],
  prefix: string,
  { tests, options, request }: Session,
): readonly string[] {
  const own = tests.filter((test) => (test.prefix ?? "") === prefix);
  const selected = new Set(own.map(({ name }) => name.slice(prefix.length)));
  for (const test of options.testOrder?.split(",") ?? []) selected.add(test);
  for (const test of request.otherTests ?? []) if (declared.includes(test)) selected.add(test);
  return [...new Set([...declared, ...selected])].filter((test) => selected.has(test));
}

/** Throws UserError, because a test that has been renamed would silently be left out. */
export function checkOrderOptions(
  { testOrder, shuffle }: Settings,
  declared: readonly string[],
  isLab: boolean,
  warn: OpenRequest["warn"],
): void {
  if (isLab && shuffle)
    warn("-shuffle has no effect: the tests of a lab always run alone", "noEffect");
  if (testOrder === undefined) return;
  if (isLab)
    throw new UserError("--test-order is for plain tests: those of a lab always run alone");
  const unknown = testOrder.split(",").find((test) => !declared.includes(test.split("/")[0]!));
  if (unknown !== undefined)
    throw new UserError(`--test-order: the package has no test '${unknown}'; correct the list`);
}
