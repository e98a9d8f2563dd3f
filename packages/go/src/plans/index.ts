export { withFewerServers, withSimplerStep } from "./smaller.ts";
export { BadPlan, formatPlan, languageOf, meanings, parsePlan, type Step } from "./steps.ts";
export { asTaken, type PlanRun, type TakenStep } from "./taken.ts";
export { type PlanSupport, planOf, planTestsIn, scenarioOf } from "./tests.ts";
export { planLines, planNotes } from "./words.ts";
