import { expect, it } from "vitest";
import { rewordCause } from "../../src/outputs/cause-wording.ts";

it("shows the dots of a Go package's name, and leaves a test's message alone", () => {
  expect(rewordCause("panic: bad path %2e%2e in yaml%2ev3.(*parser).peek (decode.go:9)")).toBe(
    "panic: bad path %2e%2e in yaml.v3.(*parser).peek (decode.go:9)",
  );
});

it("says that a bare t.Fatal() has no message", () => {
  expect(rewordCause("a_test.go:4: ")).toBe("a_test.go:4: the test failed without a message");
});

it("leaves out the digits of an address, but not those of a code or a hash", () => {
  expect(rewordCause("got &{0xc000124000 0x1f}, want hash 0x9e3779b97f4a7c15")).toBe(
    "got &{0x… 0x1f}, want hash 0x9e3779b97f4a7c15",
  );
});
