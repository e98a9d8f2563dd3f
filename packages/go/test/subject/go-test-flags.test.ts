import { expect, it } from "vitest";
import { translateGoTestFlags } from "../../src/subject/go-test-flags.ts";

const translated = (line: string) => translateGoTestFlags(line.split(" "), () => {}).join(" ");

it.each([
  ["--go . -race -tags a,b -count 1 -timeout=1m", "--go . --race --tags=a,b --iter=1 --timeout=1m"],
  ["--go . -count 3 -shuffle 7", "--test-args=-test.shuffle=7 --go . --iter=3 --repeat=3"],
  ["--go . -race=false -timeout 0 -cover", "--go . --timeout=365d --coverage"],
  ["--go . -parallel 2 -test.cpu=4", "--test-args=-test.parallel=2 -test.cpu=4 --go ."],
  ["--go . -short -args -race -n", "--test-args=-test.short -race -n --go ."],
  ["--go . -- -nodes=5", "--test-args=-nodes=5 --go ."],
  ["--test-args -short --go=a --go b", "--test-args=-short --go=a b/"],
  ["bisect A B -- go test -race", "bisect A B -- go test -race"],
  ["--go . -test.v -v=true -v=false -timeout 0m", "--go . -v -v --timeout=365d"],
  ["--go . --run A --count=1 --timeout 0s", "--test-args=-test.run=A --go . --iter=1 --timeout 0s"],
  ["--go . -artifacts TestA --json -", "--go . TestA --json -"],
  ["--go . -shuffle on -vet=off TestA", "--go . --shuffle --no-vet TestA"],
  ["--go . -shuffle=off --shuffle TestA", "--go . --shuffle TestA"],
  ["2A -srn 5 -p4 -vv -t", "2A -srn 5 -p4 -vv -t"],
])("reads %s", (given, expected) => {
  expect(translated(given)).toBe(expected);
});

it.each([
  ["-bench=.", "-bench is a go test flag: use go test"],
  ["-outputdir logs", "use -o DIR"],
  ["-json", "use --json -"],
  ["-ldflags -s", "set it in GOFLAGS"],
  ["-vet=all", "set it in GOFLAGS"],
  ["-shuffle=yes", "on, off or a whole number"],
  ["-run", "-run needs a value"],
])("answers %s", (given, advice) => {
  expect(() => translated(given)).toThrow(advice);
});

it("goes on after flags that change nothing, and says so", () => {
  const lines: string[] = [];
  const words = ["-coverpkg", "x", "-covermode=atomic", "2A"];
  expect(translateGoTestFlags(words, (line) => lines.push(line))).toEqual(["2A"]);
  expect(lines.join("\n")).toMatch(/^-coverpkg has no effect: .*\n-covermode has no effect: /);
});
