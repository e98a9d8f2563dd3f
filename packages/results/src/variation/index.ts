export * from "./slow-lines.ts";
export * from "./test-args.ts";
export * from "./variation.ts";
