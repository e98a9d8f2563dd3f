import { channel, subscribe, tracingChannel } from "node:diagnostics_channel";
import { setImmediate } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { expect, test } from "vitest";
import { StorageOfRun } from "../../src/sandbox/registrations.ts";
import { sandbox } from "../../src/sim/sandbox.ts";
import { runServer, withAmbient } from "../support/ambient.ts";

setFlagsFromString("--expose-gc");
const collectGarbage: () => void = runInNewContext("gc");
const combined = () => AbortSignal.any([new AbortController().signal]);

const registrations: Record<string, (callback: () => void) => unknown> = {
  "a listener of a combined signal": (callback) => combined().addEventListener("abort", callback),
  "a capturing listener": (callback) => combined().addEventListener("abort", callback, true),
  onabort: (onabort) => Object.assign(combined(), { onabort }),
  "a subscriber": (callback) => subscribe("first", callback),
  "a subscriber of traces": (start) => tracingChannel("second").subscribe({ start } as never),
  "a store of a channel": (callback) => channel("third").bindStore(new StorageOfRun(), callback),
  "an entered storage": (callback) => Object.assign(new StorageOfRun(), { callback }).enterWith(1),
};

async function registerInRun(name: string): Promise<WeakRef<object>> {
  const held = [() => {}];
  const reference = new WeakRef(held[0]!);
  await withAmbient(async (ambient) => {
    const { value, error } = await runServer(
      ({ simulation }) => {
        registrations[name]!(held.pop()!);
        return simulation;
      },
      {},
      ambient,
    );
    expect(error).toBeUndefined();
    sandbox.endRun!(value!);
  });
  return reference;
}

test.each(Object.keys(registrations))("%s is freed after its run", async (name) => {
  const reference = await registerInRun(name);
  await setImmediate();
  collectGarbage();
  expect(reference.deref()).toBeUndefined();
});
