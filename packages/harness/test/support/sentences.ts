import { expect } from "vitest";

/** A first sentence has about 25 words at most, and no facts after a semicolon. */
export function expectShort(sentence: string): void {
  expect.soft(sentence.split(" ").length, sentence).toBeLessThanOrEqual(28);
  expect.soft(sentence).not.toMatch(/;|\. /);
}
