import { expect, it } from "vitest";
import { failureWith } from "../../../results/test/flat-failure.ts";
import { explainFailure } from "../../src/explain/explain-failure.ts";
import { explainInThread } from "../../src/explain/in-thread.ts";

const reason = "one(1) failed to reach agreement";
const failure = { kind: "failed", cause: reason, reason } as const;
const verdict = { outcome: "fail", seconds: 9, failure: failureWith(failure) } as const;
const run = { recordBytes: Buffer.from('1 1 ["wait",0,1,null,[]]\n'.repeat(130_000)) };

it("hears a signal while it explains a long run, and can explain another one then", async () => {
  const cancel = new AbortController();
  setImmediate(() => cancel.abort());
  await expect(explainInThread(cancel.signal, verdict, run, "")).rejects.toThrow(/aborted/);
  const { signal } = new AbortController();
  expect(await explainInThread(signal, verdict, run, "")).toEqual(explainFailure(verdict, run, ""));
});
