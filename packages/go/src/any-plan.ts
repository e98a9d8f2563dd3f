export { type PlanSupport, planOf, planTestsIn, scenarioOf } from "./lab/plans/tests.ts";
export { withFewerServers, withSimplerStep } from "./plans/smaller.ts";
export { BadPlan, formatPlan, languageOf, meanings, parsePlan, type Step } from "./plans/steps.ts";
export { asTaken, type PlanRun, type TakenStep } from "./plans/taken.ts";
export { planLines, planNotes } from "./plans/words.ts";
