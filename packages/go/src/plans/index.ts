export { withFewerServers, withSimplerStep } from "./smaller.ts";
export { type Ability, BadPlan, formatPlan, meanings, parsePlan, type Step } from "./steps.ts";
export { asTaken } from "./taken.ts";
export { hasAbility, planOf, planTestsIn, scenarioOf } from "./tests.ts";
export { planLines, planNotes } from "./words.ts";
