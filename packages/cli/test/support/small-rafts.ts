// Faulty Rafts for TestInitialElection2A whose failures are cheap to find and to explain.
import { readFileSync } from "node:fs";
import { fileOf } from "./rafts.ts";

export const sometimesThrows = fileOf("packages/cli/test/fixtures/sometimes-throws.mjs");
export const countsRefusals = fileOf("packages/cli/test/fixtures/counts-refusals.mjs");

/** The source of `countsRefusals`, before and after its fix. */
export const election = {
  faulty: readFileSync(countsRefusals, "utf8"),
  fixed: readFileSync(countsRefusals, "utf8").replace("if (reply)", "if (reply?.voteGranted)"),
};
