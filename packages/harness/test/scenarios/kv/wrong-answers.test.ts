import * as kv from "@raft-stress/kv";
import type { ClerkEnv, KvModule } from "@raft-stress/kv/api";
import { makeServiceRaft } from "@raft-stress/raft";
import { expect, it } from "vitest";
import { run } from "../../support/runs.ts";

/** Services that break the contract. The report of the run must name the call and its result. */

const nothing = () => Promise.resolve(undefined as never);

const services: [test: string, reason: RegExp, change: KvModule][] = [
  [
    "TestBasic3A",
    /^C\d+ returned undefined from get\(\), expected a string$/,
    { makeClerk: (env: ClerkEnv) => ({ ...methodsOf(kv.makeClerk(env)), get: nothing }) },
  ],
  [
    "TestBasic3A",
    /^C\d+ threw in put\(\d+\): Error: no clerk$/,
    {
      makeClerk() {
        throw new Error("no clerk");
      },
    },
  ],
  [
    "TestBasic4B",
    /^C\d+ returned undefined from put\(\), expected "OK" or an error$/,
    {
      makeVersionedClerk: (env) => ({
        get: (key) => kv.makeVersionedClerk(env).get(key),
        put: nothing,
      }),
    },
  ],
  [
    "TestBasic4A",
    /^S\d returned undefined from submit\(\), expected \{ error, result \}$/,
    {
      makeRsm(env) {
        env.startRaft(() => {});
        return { submit: nothing, kill() {} };
      },
    },
  ],
];

function methodsOf(clerk: ReturnType<typeof kv.makeClerk>): typeof clerk {
  return {
    get: (key) => clerk.get(key),
    put: (key, value) => clerk.put(key, value),
    append: (key, value) => clerk.append(key, value),
  };
}

it.each(services)("%s: %s", async (test, reason, change) => {
  const module = { ...kv, ...change };
  const { outcome, failure } = await run(test, makeServiceRaft, {}, module);
  expect(outcome).toBe("crash");
  expect(failure!.reason).toMatch(reason);
});
