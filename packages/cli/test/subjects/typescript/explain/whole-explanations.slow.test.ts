import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import type { Failure, ShownEvent as Step } from "@raft-stress/results";
import { expect, it } from "vitest";
import { flat } from "../../../../../results/test/flat-failure.ts";
import { newDirectory } from "../../../../../system/test/support/project.ts";
import { bundle } from "../../../../testing/raft-thread.mjs";
import { fileOf, jobsOf, runAll } from "../../../support/rafts.ts";
import { clues, earlier, type Fault, misblamed, misplaced } from "./faults.ts";

const seeds = Array.from({ length: 40 }, (_, i) => i + 1);

/** Runs the test of a fault until it fails, and explains that run. */
async function failureOf(fault: Fault, change = (code: string) => code) {
  const { test, edits, file = "examples/lab-style/raft.ts" } = fault;
  const directory = newDirectory();
  cpSync(dirname(fileOf(file)), directory, { recursive: true });
  const path = join(directory, basename(file));
  let code = readFileSync(path, "utf8");
  for (const [before, after] of edits) {
    expect(code).toContain(before);
    code = code.replace(before, after);
  }
  code = change(code);
  writeFileSync(path, code);
  const raft = await bundle(path);
  for (const job of jobsOf(test, seeds)) {
    const [quick] = await runAll(raft, [job], { confirmFailures: false, traceLevel: "none" });
    if (quick!.failure !== undefined)
      return (await runAll(raft, [job], { record: true }))[0]!.failure;
  }
  return undefined;
}

/** A step with the code at its line, so that a wrong line can be seen. */
function stepLines({ text, place, caller, isCause }: Step): readonly string[] {
  const codeAt = (mark: string, at = "") => {
    const [, file, line] = /^(.*):(\d+)$/.exec(at) ?? [];
    const code = file && readFileSync(file, "utf8").split("\n")[Number(line) - 1]!.trim();
    return code ? [`      ${mark} ${code}`] : [];
  };
  return [
    `    ${text}${isCause ? "  <- needed" : ""}`,
    ...codeAt("|", place),
    ...codeAt("from", caller),
  ];
}

function linesOf(failure: Failure): readonly string[] {
  const { cause, reason, explanation } = flat(failure);
  const { sentence = reason, facts = [], steps = [] } = explanation ?? {};
  return [
    cause,
    `  ${sentence}`,
    ...facts
      .filter((fact) => !steps.some(({ text }) => text === fact))
      .map((fact) => `  - ${fact}`),
    ...steps.flatMap(stepLines),
  ];
}

it.each(Object.entries({ misplaced, misblamed, earlier, clues }))(
  "explains the faults: %s",
  async (group, faults) => {
    const blocks: string[] = [];
    for (const [name, fault] of Object.entries(faults)) {
      const failure = await failureOf(fault);
      expect.soft(failure, name).toBeDefined();
      blocks.push([`${name}: ${fault.test}`, ...(failure ? linesOf(failure) : []), ""].join("\n"));
    }
    await expect(blocks.join("\n")).toMatchFileSnapshot(`${group}.txt`);
  },
);

it.each([
  ["unusual names", { currentTerm: "epoch", commitIndex: "decided", role: "mode", log: "journal" }],
  ["#private names", { currentTerm: "#currentTerm", commitIndex: "#commitIndex", log: "#log" }],
])("finds the same lines if the fields have %s", async (_, names) => {
  const rename = (code: string) =>
    Object.entries(names).reduce(
      (text, [name, other]) =>
        text
          .replaceAll(RegExp(`this\\.${name}\\b`, "g"), `this.${other}`)
          .replace(RegExp(`^  (?:private|protected) ${name}\\b`, "m"), `  ${other}`),
      code.replaceAll("const { log } = this", "const log = this.log"),
    );
  const placesOf = (failure: Failure | undefined) =>
    failure!.findings.explanation!.steps.map(({ place }) => basename(place!));
  for (const fault of Object.values(misplaced).slice(0, 2))
    expect(placesOf(await failureOf(fault, rename))).toEqual(placesOf(await failureOf(fault)));
});

it("keeps the explanation, and says why it has no lines, if recording fails", async () => {
  const fault = Object.values(misplaced)[0]!;
  // Only the instrumented code has the recorder's name in its functions.
  const refusal = 'if (String(() => { return 0; }).includes("__raft")) throw new Error("edited");';
  const { explanation } = flat((await failureOf(fault, (code) => `${code}\n${refusal}\n`))!);
  expect(explanation!.steps.length).toBeGreaterThan(2);
  expect(explanation!.steps.map(({ place }) => place)).toEqual(
    explanation!.steps.map(() => undefined),
  );
  expect(explanation!.facts.at(-1)).toMatch(/could not find the source lines.*edited/);
});

it("shows the line of a vote that is counted before the majority is complete", async () => {
  const raft = await bundle(fileOf("examples/lab-style-buggy/raft.ts"));
  const job = { test: "TestFigure8Unreliable2C", iteration: 0, seed: "ce8ccae489d3257f" };
  const [result] = await runAll(raft, [job], { record: true });
  const { steps } = result!.failure!.findings.explanation!;
  const cause = steps.find(({ isCause }) => isCause)!;
  expect(cause.event).toBeLessThan(steps.at(-1)!.event);
  expect(cause.place).toMatch(/lab-style-buggy\/raft\.ts:18$/);
});
