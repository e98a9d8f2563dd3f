// One bug fails eight checks in two packages, which are more causes than get a search of their own.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { has } from "../../../../../../scripts/programs.mjs";
import { project } from "../../../../../system/test/support/project.ts";
import { unhurried } from "../../../support/flaky.ts";
import { execute } from "../../../support/in-process.ts";

const printer = `package printer

import "sync/atomic"

func Print() int32 {
	var pages atomic.Int32
	done := make(chan bool)
	go func() {
		close(done)
		pages.Add(1)
	}()
	<-done
	return pages.Load()
}
`;

const testOf = (name: string) => `package ${name}_test

import ("testing"; "m/printer")

func TestPages(t *testing.T) {
${`\tif printer.Print() != 1 { t.Fatal("the ${name} has lost a page") }\n`.repeat(4)}}
`;

const otherBug = `package office_test

import ("math/rand"; "testing")

func TestDice(t *testing.T) {
	if rand.Intn(20) == 0 { t.Fatal("unlucky") }
}
`;

it.runIf(has("linux", "go"))("the causes that one slow line provokes share a report", async () => {
  const cwd = project({
    "go.mod": "module m\ngo 1.23\n",
    "printer/printer.go": printer,
    "printer/printer_test.go": testOf("printer"),
    "office/office_test.go": testOf("office"),
    "office/dice_test.go": otherBug,
  });
  const args = "--go ./... -n 60 --seed 1 --json runs --junit junit.xml".split(" ");
  const { stdout, exitCode } = await execute(args, { cwd, env: unhurried });
  const read = (file: string) => readFileSync(join(cwd, file), "utf8").trim();
  const summary = JSON.parse(read("runs").split("\n").at(-1)!);
  const causes: { cause: string; failed: number; symptomOf?: string }[] = summary.causes;

  const reported = causes.filter(({ symptomOf }) => !symptomOf).map(({ cause }) => cause);
  expect(reported).toEqual([expect.stringMatching(/lost a page/), "dice_test.go:6: unlucky"]);
  expect(stdout).toContain("experiments point to printer/printer.go:10 for 7 more failures:");
  expect(stdout.match(/^ +- .* page \[\d+ runs? of \S+\.TestPages\]$/gm)).toHaveLength(7);

  expect(exitCode).toBe(1);
  expect(causes.reduce((sum, { failed }) => sum + failed, 0)).toBe(summary.failed);
  for (const name of ["printer", "office"])
    expect(read("junit.xml")).toMatch(new RegExp(`<failure [^>]*the ${name} has lost a page`));
});
