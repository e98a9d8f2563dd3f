// Puts false statements into true reports, to see that the check finds them.
import { type ShownEvent, withFindings } from "@raft-stress/results";
import { beforeAll, describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { engines } from "../../../../../scripts/test-parameters.mjs";
import { faultyLab } from "../../../../go/test/support/faulty-lab.ts";
import { newDirectory } from "../../../../system/test/support/project.ts";
import { execute } from "../../support/in-process.ts";
import { untrueStatements } from "./check.ts";
import { goClaims } from "./go-claims.ts";
import { recordingOf, reportsIn } from "./recording.ts";

async function reported(BUG: string, command: string) {
  const [output, options] = [newDirectory(), { cwd: faultyLab(), env: { BUG } }];
  await execute(["--go", ...command.split(" "), "-n", "1", "-o", output], options);
  const report = reportsIn(output)[0]!;
  const [recording, explanation] = [
    await recordingOf(report, options),
    report.failure.findings.explanation!,
  ];
  const untrueWith = (change: Partial<typeof explanation>) =>
    untrueStatements(
      withFindings(report.failure, { explanation: { ...explanation, ...change } }),
      recording,
      goClaims,
    );
  return { ...explanation, story: report.failure.findings.story, untrueWith };
}

describe.runIf(has("linux", "go"))("the check of a report", () => {
  let unsaved: Awaited<ReturnType<typeof reported>>;
  let retries: typeof unsaved;
  let append: ShownEvent;
  beforeAll(async () => {
    unsaved = await reported("unsaved-entries", "raft TestPersist12C");
    retries = await reported("endless-retry", "kv TestHistory -T 2s");
    append = unsaved.steps.find(({ text }) => text.includes("set rf.log.Entries"))!;
  });

  it("accepts true ones", () => {
    expect([...unsaved.untrueWith({}), ...retries.untrueWith({})]).toEqual([]);
  });

  it.each(engines)("accepts only the first of several processes' panics on %s", async (engine) => {
    const { steps, untrueWith } = await reported(
      "candidates-panic",
      `processes 3A --seed 1 --engine ${engine}`,
    );
    const panic = steps.at(-1)!;
    expect(panic.text).toMatch(/^S\d failed$/);
    expect(untrueWith({})).toEqual([]);
    expect(untrueWith({ steps: [{ ...panic, event: panic.event - 1 }] })).not.toEqual([]);
  });

  it("rejects a guess, wherever it stands", () => {
    const text = `S${append.server} acknowledged entry 1, but did not add it to its log.`;
    expect(unsaved.untrueWith({ sentence: text })).toEqual([`not the check's sentence: ${text}`]);
    for (const change of [{ facts: [text] }, { steps: [{ ...append, text }] }])
      expect(unsaved.untrueWith(change)).toEqual([`unmatched: ${text}`]);
  });

  it("rejects a wrong absence", () => {
    const save = `S${append.server} has not saved since it set rf.currentTerm`;
    expect(unsaved.untrueWith({ facts: [save] })).toEqual([`false: ${save}`]);
    const apply = `a clerk's Append("k", "x0") was acknowledged, but no replica applied it`;
    expect(retries.untrueWith({ facts: [apply] })).toEqual([`false: ${apply}`]);
  });

  it.each([
    ["count", /\d+(?= times)/],
    ["duration", /\d(?=\.\d s)/],
  ])("rejects a wrong %s", (_, number) => {
    const fact = retries.story!.sentence.replace(number, (it) => `${Number(it) + 1}`);
    expect(retries.untrueWith({ facts: [fact] })).toEqual([`false: ${fact}`]);
  });

  it.each<[string, (step: ShownEvent) => Partial<ShownEvent>]>([
    ["event", ({ event }) => ({ event: event + 1 })],
    ["time", ({ atMs }) => ({ atMs: atMs + 1 })],
    ["server", ({ server }) => ({ server: (server! + 1) % 3 })],
    ["name", ({ text, server }) => ({ text: text.replace(/\d/, `${(server! + 1) % 3}`) })],
    ["line", ({ place }) => ({ place: place!.replace(/\d+$/, (it) => `${Number(it) - 1}`) })],
    ["caller", () => ({ caller: "raft/raft.go:98" })],
    ["value", ({ text }) => ({ text: text.replace("<length 2>", "<length 3>") })],
    ["handler", ({ text }) => ({ text: text.replace("AppendEntries", "RequestVote") })],
  ])("rejects a step with a wrong %s", (_, change) => {
    expect(unsaved.untrueWith({ steps: [{ ...append, ...change(append) }] })).not.toEqual([]);
  });
});
