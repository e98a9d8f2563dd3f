// Selects the tests of part X that a lab supports, and says why the others are skipped.
import type { CompiledTests } from "@raft-stress/go";
import { type PlanSupport, parsePlan, planTestsIn } from "@raft-stress/go/plans";
import { BadPlan, labStepDefinitions, scenarioOf } from "@raft-stress/plans";
import type { QualificationKind } from "@raft-stress/results/facts";
import type { TestInfo } from "../../../jobs/select.ts";
import type { OpenRequest } from "../../../running/request.ts";
import { exitCodes, UserError } from "../../../terminal/exit-codes.ts";
import type { ClusterRuns } from "../cluster/cluster-runs.ts";

interface Package {
  readonly directory: string;
  select(names: readonly string[]): readonly TestInfo[];
  notify(line: string, kind: QualificationKind): void;
  announce(line: string): void;
}

/**
 * Selects tests from `names`, which the package declares, and from the added tests that run plans.
 * Throws UserError.
 */
export async function selectWithPlans(
  opened: OpenRequest,
  { directory, select, notify, announce }: Package,
  names: readonly string[],
  { plans }: CompiledTests,
  cluster: ClusterRuns | undefined,
): Promise<readonly TestInfo[]> {
  const selected = select([...names, ...planTestsIn(directory)]);
  const { plan } = opened.options;
  if (cluster !== undefined && selected.some(({ name }) => cluster.has(name))) {
    if (!opened.isQuestion) return cluster.runnableTests(selected, plan, notify, announce);
    // A question gives no verdict, so what is checked and skipped does not concern it.
    const ignore = () => {};
    return cluster.runnableTests(selected, plan, ignore, ignore);
  }
  if (plan !== undefined) checkPlan(plan, selected, plans);
  const isPossible = ({ isBeyond, name }: TestInfo) =>
    !isBeyond ||
    (plans.tests.includes(name) &&
      (plan !== undefined || !scenarioOf(name)!.needs.some((each) => each in plans.lacks)));
  const possible = selected.filter(isPossible);
  if (!selected.some(({ isBeyond }) => isBeyond)) return possible;
  const line = skipMessage(
    plans,
    selected.filter((test) => !isPossible(test)),
  );
  if (possible.length === 0) throw new UserError(line!, exitCodes.noTest);
  if (line !== undefined && plan === undefined) notify(line, "unsupportedTests");
  return possible;
}

function skipMessage(plans: PlanSupport, tests: readonly TestInfo[]): string | undefined {
  const { lacks, whyNone = "it does not use the course's labrpc" } = plans;
  if (plans.tests.length === 0) return `part X cannot test this Raft: ${whyNone}`;
  const missing = Object.keys(lacks);
  if (missing.length === 0) return undefined;
  const why = [...new Set(Object.values(lacks))].join(", and ");
  const names = tests.map(({ name }) => name).join(", ");
  return `part X has no ${missing.join(" or ")}, because ${why}${names && `; skipped: ${names}`}`;
}

function checkPlan(plan: string, tests: readonly TestInfo[], { lacks }: PlanSupport): void {
  if (!tests.some(({ isBeyond }) => isBeyond))
    throw new UserError(
      "--plan needs a part X test or a cluster test, such as TestRandomWeather2X or " +
        "TestClusterWeather",
    );
  try {
    const steps = parsePlan(plan);
    if (steps[0]![0] !== "servers") throw new BadPlan("for a lab it must begin with servers:N");
    for (const [verb] of steps) {
      const { needs } = labStepDefinitions[verb]!;
      if (needs === "clocks") throw new BadPlan(`the step ${verb} is only for TypeScript`);
      if (needs !== undefined && needs in lacks)
        throw new BadPlan(`the step ${verb} needs ${needs}, but ${lacks[needs]}`);
    }
  } catch (error) {
    if (!(error instanceof BadPlan)) throw error;
    throw new UserError(`--plan: ${error.message}; raft-stress help go#part-x lists the steps`);
  }
}
