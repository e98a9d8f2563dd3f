export type * from "./coverage.ts";
export type * from "./evidence.ts";
export * from "./facts.ts";
export type { CommandFact, FactKind, FactOf } from "./kinds.ts";
export * from "./qualification.ts";
