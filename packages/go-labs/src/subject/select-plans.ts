// Selects the tests of part X that a lab supports, and says why the others are skipped.
import { parsePlan, plainKind } from "@raft-stress/go";
import type { ListedPackage } from "@raft-stress/go/plugin";
import { BadPlan, type Language, labStepDefinitions, scenarioOf } from "@raft-stress/plans";
import type { TestInfo } from "@raft-stress/runner/jobs";
import { exitCodes, UserError } from "@raft-stress/system/exit-codes";
import { labKind } from "../kind.ts";
import type { PlanSupport } from "../plans/tests.ts";

/** Throws UserError. */
export function runnableTests(
  { opened, runner, notify }: ListedPackage,
  selected: readonly TestInfo[],
  plans: PlanSupport,
): readonly TestInfo[] {
  // If the tests of another kind are selected, --plan is theirs.
  if (selected.some(({ name }) => ![plainKind, labKind].includes(runner.kindOf(name))))
    return selected;
  const { plan } = opened.options;
  const languages = runner.kinds.flatMap(({ planLanguage }) => planLanguage ?? []);
  if (plan !== undefined) checkPlan(languages, plan, selected, plans);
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

function checkPlan(
  languages: readonly Language[],
  plan: string,
  tests: readonly TestInfo[],
  { lacks }: PlanSupport,
): void {
  if (!tests.some(({ isBeyond }) => isBeyond))
    throw new UserError(
      "--plan needs a part X test or a cluster test, such as TestRandomWeather2X or " +
        "TestClusterWeather",
    );
  try {
    const steps = parsePlan(languages, plan);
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
