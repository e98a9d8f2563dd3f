import { causeOf, isSameMessage, MessageIndex } from "@raft-stress/results";
import { describe, expect, it } from "vitest";
import { ImplementationError } from "../../../../harness/src/sim/errors.ts";
import { CallSite, classifyTestError } from "../../../../harness/src/user-tests/errors.ts";

describe("a message that is too long to be masked", () => {
  it("has the cause of a short one, and says how long it is", () => {
    const { cause, reason } = causeOf(`got ${"0".repeat(8_000_000)}, want none`);
    expect(cause).toBe(causeOf("got 0, want none").cause);
    expect(reason).toMatch(/^got 0+ \.{3} \(8000015 characters\) \.{3} 0+, want none$/);
  });

  it("loses only whole items of a list", () => {
    const log = (entries: number) => `got [${"{Term:1 Index:23} ".repeat(entries)}] at last`;
    expect(causeOf(log(230_001)).cause).toBe(causeOf(log(2)).cause);
  });
});

describe("a long message in TypeScript", () => {
  const message = `first ${"word ".repeat(1000)}last`;
  const ofTest = classifyTestError(new Error(message), "tests.ts", new CallSite({}));
  const ofRaft = new ImplementationError(0, "start()", new Error(message));

  it("is shown with both its ends, and is whole in the log", () => {
    for (const error of [ofTest, ofRaft]) {
      expect(error.message).toMatch(/first word .* \.{3} \(50\d\d characters\) \.{3} .* last$/);
      expect(error.details.wholeMessage).toContain(message);
    }
  });

  it("has the identity that releases have stored", () => {
    expect(ofTest.details.id!.message).toBe(message.slice(0, 300).trim());
    expect(ofRaft.details.id!.message).toBe(
      `${`Error: ${message}`.slice(0, 2000)}... (# characters)`,
    );
  });
});

it("an index finds the messages that a comparison with each would", () => {
  const words = "alpha beta # ".repeat(30);
  const messages = [
    ...["a_test.go:10: lost", "dir/a_test.go:14: lost", "a_test.go:10: late", ""],
    ...["open ./data/log: denied", "open /home/me/data/log: denied", "open /tmp/#: denied"],
    ...[words, `${words.slice(0, 200)}...`, `${words}other`],
    `alpha beta # alp ... (# characters) ... ta # alpha beta #`,
  ];
  const index = new MessageIndex<string>();
  for (const each of messages) index.add(each, each);
  for (const message of messages)
    expect(index.get(message).toSorted(), message).toEqual(
      messages.filter((stored) => isSameMessage(stored, message)).sort(),
    );
});
