export * from "./builder.ts";
export * from "./excerpt.ts";
export * from "./packed.ts";
export * from "./queries.ts";
export * from "./state.ts";
export * from "./timeline.ts";
export * from "./values.ts";
