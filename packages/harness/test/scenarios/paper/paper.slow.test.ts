import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Failure } from "@raft-stress/results";
import { afterAll, expect, it } from "vitest";
import {
  atOnce,
  importRaft,
  jobOf,
  memberMutants,
  writeRaft,
} from "../../../../../mutants/index.mjs";
import { scaled } from "../../../../../scripts/test-parameters.mjs";
import * as harness from "../../../src/index.ts";
import { expectShort } from "../../support/sentences.ts";

const directory = mkdtempSync(join(tmpdir(), "raft-members-"));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const settings = {
  clock: "virtual",
  traceLevel: "none",
  archive: false,
  checkDeterminism: false,
} as const;

/** Runs within which the test of each mutant must fail. */
const runs = 40;

it("each mutant is found, and the first sentence names the fault", async () => {
  const blocks: string[] = [];
  for (const { caughtBy, ...mutant } of memberMutants) {
    const makeRaft = await importRaft(writeRaft(atOnce, join(directory, mutant.name), mutant));
    let failure: Failure | undefined;
    for (let run = 1; run <= runs && failure === undefined; run++) {
      const job = jobOf(harness, caughtBy[0]!, run);
      const quick = { ...settings, confirmFailures: false };
      if ((await harness.runIteration(job, makeRaft, quick)).failure !== undefined)
        ({ failure } = await harness.runIteration(job, makeRaft, { ...settings, record: true }));
    }
    expect(failure, mutant.name).toBeDefined();
    const explanation = failure?.findings.explanation;
    const sentence = explanation?.sentence ?? failure?.reason;
    const facts = (explanation?.facts ?? []).slice(0, 3).map((fact) => `  - ${fact}\n`);
    if (explanation !== undefined) expectShort(explanation.sentence);
    blocks.push(
      `${mutant.name}: ${mutant.fault}\n${failure?.cause}\n  ${sentence}\n${facts.join("")}`,
    );
  }
  await expect(blocks.join("\n")).toMatchFileSnapshot("first-sentences.txt");
});

it("the built-in Raft passes all tests, also with adversarial scheduling", async () => {
  const makeRaft = await importRaft(writeRaft(atOnce, join(directory, "unmutated")));
  for (const checks of ["on", "race"] as const)
    for (const { name } of harness.paperTests)
      for (let run = 1; run <= scaled(1); run++) {
        const job = jobOf(harness, name, run);
        const { outcome, failure } = await harness.runIteration(job, makeRaft, {
          ...settings,
          checks,
        });
        expect(`${name} ${run}: ${outcome} ${failure?.reason ?? ""}`).toBe(`${name} ${run}: pass `);
      }
});

/**
 * Runs the built-in Raft so that it sends requests while a write is in progress: only RequestVote,
 * whose replies then wait for the write, or all of them.
 */
async function failuresWithEarly(requests: "RequestVote" | "all"): Promise<readonly string[]> {
  const fault = {
    file: "driver.js",
    find: "void this.afterWrite(persist, outbox).then(this.finish.bind(this));",
    replace: `{
      const isEarly = ({ method }) => ${requests === "all"} || method === "RequestVote";
      for (const request of outbox?.filter(isEarly) ?? [])
        this.env.peers[request.to].request(request.method, request.args, async (reply) => {
          if (${requests !== "all"}) await persist();
          this.replyArrived(request, reply);
        });
      const others = outbox?.filter((request) => !isEarly(request));
      void this.afterWrite(persist, others).then(this.finish.bind(this));
    }`,
  };
  const makeRaft = await importRaft(writeRaft(atOnce, join(directory, requests), fault));
  const quick = { ...settings, confirmFailures: false };
  const reasons: string[] = [];
  for (let run = 1; run <= 20; run++) {
    const job = jobOf(harness, "TestSlowWrites2P", run);
    const { failure } = await harness.runIteration(job, makeRaft, quick);
    if (failure !== undefined) reasons.push(failure.reason);
  }
  return reasons;
}

it("a candidate may request votes while it writes its term, but not lead", async () => {
  expect(await failuresWithEarly("RequestVote")).toEqual([]);
  expect(await failuresWithEarly("all")).toContainEqual(
    expect.stringMatching(/sent AppendEntries of term \d+ before it persisted that term/),
  );
});
