import { expect, it } from "vitest";
import { hashOfOutput } from "../src/run/output.ts";

const hashOf = (text: string) => hashOfOutput(Buffer.from(text), false, false);

it.each(["CRASH", "FATAL"])("ignores addresses after a server's %s in a passing run", (kind) => {
  const stack = (call: string) => `--- ${kind}: process 2: .\ngoroutine 1 [running]:\n${call}\n`;
  const hash = hashOf(stack("log.Fatalf(0x7fff24b76c12?)"));
  expect(hashOf(stack("log.Fatalf(0x7ffd3295ec12?)"))).toBe(hash);
  expect(hashOf(stack("log.Panicf(0x7fff24b76c12?)"))).not.toBe(hash);
});
