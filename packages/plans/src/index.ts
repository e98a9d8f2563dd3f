export { describePlan, faultLines, planLines } from "./describe.ts";
export { asExecuted, type ExecutedStep } from "./executed.ts";
export * as labFaults from "./lab/faults.ts";
export { generatePlan, scenarioOf } from "./lab/generate.ts";
export { mixedFaults, type Scenario, scenarios } from "./lab/scenarios.ts";
export {
  type Ability,
  labLanguage,
  labStepDefinitions,
  largeBytesOf,
  type Verb,
} from "./lab/steps.ts";
export { type LabFault, PlanWriter } from "./lab/writer.ts";
export type { Language, Step, StepDefinition } from "./language.ts";
export {
  isValid,
  withFewerServers,
  withMergedWaits,
  withoutEarlyEpisodes,
  withSimplerStep,
} from "./shrink.ts";
export { BadPlan, formatPlan, parseSteps, sizeOf } from "./text.ts";
export { StepWriter } from "./writer.ts";
