// Selects the tests of part X that a lab can pass, and says why it does not get the others.
import { declaredTests } from "@raft-stress/go/arguments";
import {
  type Ability,
  BadPlan,
  hasAbility,
  meanings,
  parsePlan,
  planTestsIn,
  scenarioOf,
} from "@raft-stress/go/plans";
import { selectTests, type TestInfo } from "../../../plan/select.ts";
import { exitCodes, UserError } from "../../../terminal/exit-codes.ts";
import type { OpenRequest } from "../../request.ts";
import { goTests } from "../go-target.ts";

/** Reports whether the command names a test of part X of the package in a directory. */
export function namesPlans({ request }: OpenRequest, directory: string): boolean {
  const planTests = planTestsIn(directory);
  if (planTests.length === 0) return false;
  const catalogue = goTests([...declaredTests(directory), ...planTests]);
  return request.patterns.some((pattern) => {
    try {
      // With several packages, a name may begin with that of its package.
      const { tests } = selectTests([pattern.replace(/^.*\.(?=Test\w+$)/, "")], catalogue);
      return tests.some(({ isBeyond }) => isBeyond);
    } catch (error) {
      if (error instanceof UserError) return false;
      throw error;
    }
  });
}

interface Package {
  readonly directory: string;
  select(names: readonly string[]): readonly TestInfo[];
  notify(line: string): void;
}

/**
 * Returns the selected tests among `names`, which the package declares, and those of part X.
 * `hooks` are those of its compiled tests. Throws UserError.
 */
export function selectWithPlans(
  opened: OpenRequest,
  { directory, select, notify }: Package,
  names: readonly string[],
  hooks: readonly string[],
): readonly TestInfo[] {
  const other = hooks.find((hook) => hook.startsWith("other network: "))?.split(": ")[1];
  if (other !== undefined)
    notify(
      `no invariant is checked, and there is no part X: package ${other} is like the labrpc of ` +
        "MIT's course, but both need the names of that course",
    );
  const selected = select([...names, ...planTestsIn(directory)]);
  const { plan } = opened.options;
  if (plan !== undefined) checkPlan(plan, selected, hooks);
  const isPossible = ({ isBeyond, name }: TestInfo) =>
    !isBeyond ||
    (hooks.includes("plans") &&
      (plan !== undefined || scenarioOf(name)!.needs.every((each) => hasAbility(hooks, each))));
  const possible = selected.filter(isPossible);
  if (!namesPlans(opened, directory)) return possible;
  const line = whatIsLeftOut(
    hooks,
    selected.filter((test) => !isPossible(test)),
  );
  if (possible.length === 0) throw new UserError(line!, exitCodes.noTest);
  if (line !== undefined && plan === undefined) notify(line);
  return possible;
}

function whyWithout(ability: Ability, hooks: readonly string[]): string {
  if (!hasAbility(hooks, "commands")) return "Start does not use its command yet";
  if (ability === "crashes") return "this Raft saves nothing yet";
  return hooks.includes("plans of 2020")
    ? "this lab's own tester takes none"
    : "Snapshot does not use its snapshot yet";
}

function whatIsLeftOut(hooks: readonly string[], tests: readonly TestInfo[]): string | undefined {
  if (!hooks.includes("plans")) {
    const why = hooks.find((hook) => hook.startsWith("no plans: "))?.replace("no plans: ", "");
    return `part X cannot test this Raft: ${why ?? "it does not use the course's labrpc"}`;
  }
  const lacked = (["commands", "crashes", "snapshots"] as const).filter(
    (ability) => !hasAbility(hooks, ability),
  );
  if (lacked.length === 0) return undefined;
  const why = [...new Set(lacked.map((ability) => whyWithout(ability, hooks)))].join(", and ");
  const names = tests.map(({ name }) => name).join(", ");
  return `part X has no ${lacked.join(" or ")}, because ${why}${names && `; left out: ${names}`}`;
}

function checkPlan(plan: string, tests: readonly TestInfo[], hooks: readonly string[]): void {
  if (!tests.some(({ isBeyond }) => isBeyond))
    throw new UserError("--plan needs a test of part X: name one, such as TestRandomWeather2X");
  try {
    for (const [verb] of parsePlan(plan)) {
      const { needs } = meanings[verb];
      if (needs !== undefined && hooks.includes("plans") && !hasAbility(hooks, needs))
        throw new BadPlan(`the step ${verb} needs ${needs}, but ${whyWithout(needs, hooks)}`);
    }
  } catch (error) {
    if (!(error instanceof BadPlan)) throw error;
    throw new UserError(`--plan: ${error.message}; docs/go-part-x.md lists the steps`);
  }
}
