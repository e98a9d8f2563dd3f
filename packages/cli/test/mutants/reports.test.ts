// next.test.ts takes the same path in CI, with one fault of each kind.
import { execa } from "execa";
import { expect, it } from "vitest";
import { has } from "../../../../scripts/programs.mjs";
import { fileOf } from "../support/rafts.ts";

async function expectNoFewer(subject: string) {
  const main = fileOf("mutants/reports/main.mjs");
  const { exitCode, all } = await execa(process.execPath, [main, subject], {
    all: true,
    reject: false,
  });
  expect(exitCode, all).toBe(0);
}

it.each(["lab-style", "adapted"])(
  "shows the lines of %s mutants",
  { tags: "nightly" },
  expectNoFewer,
);

it.runIf(has("linux", "go")).each(["go-lab", "go-lab-shrunk", "service", "server", "flaky"])(
  "shows the lines of %s mutants",
  { tags: "nightly" },
  expectNoFewer,
);
