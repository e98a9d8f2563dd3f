import { writeFileSync } from "node:fs";
import { join } from "node:path";
import {
  causeOf,
  differences,
  fingerprintOf,
  isSameMessage,
  matchesBroadly,
  messageOf,
  remasked,
  setCheckouts,
} from "@raft-stress/results";
import fc from "fast-check";
import { afterEach, describe, expect, it } from "vitest";
import { matchesPattern } from "../../../../results/src/identity/pattern.ts";
import { newDirectory } from "../../../../system/test/support/project.ts";
import { failingCode } from "../../../src/results/fingerprint/anchor.ts";

const seeded = { seed: 1, numRuns: 200 };
const masked = (text: string) => causeOf(text, undefined).cause;

afterEach(() => setCheckouts([]));

describe("the message of a fingerprint", () => {
  const id = fc.oneof(
    fc.stringMatching(/^(?:[0-9a-f]{8}|[0-9A-F]{10}|[0-9a-f]{40}|[A-Z2-7]{26})$/),
    fc.uuid(),
  );

  it("does not depend on ids, signs or the lengths of lists", () => {
    const property = fc.property(id, fc.integer(), fc.array(fc.integer()), (name, lag, terms) => {
      const entries = [0, ...terms].map((term) => `{Term:${term}}`).join(" ");
      const cause = masked(`node-${name} lags ${lag}: [${terms.join(", ")}], log [${entries}]`);
      expect(cause).toBe("node-# lags #: [#], log [{Term:#}]");
      expect(remasked(cause)).toBe(cause);
    });
    fc.assert(property, seeded);
  });

  it("does not depend on the checkout", () => {
    const folders = fc.array(fc.constantFrom("tmp", "my laptop", "ci-7", "c++"), { minLength: 2 });
    const property = fc.property(folders, fc.nat(), (names, line) => {
      const root = `/${names.join("/")}`;
      setCheckouts([root]);
      const cause = masked(`${root}/wal/wal.go:${line}: open ${root}/testdata/log: denied`);
      expect(messageOf(cause)).toBe("wal.go: open ./testdata/log: denied");
    });
    fc.assert(property, seeded);
  });

  it("differs if a word differs", () => {
    const word = fc.constantFrom(
      "leader",
      "dead",
      "decade",
      "S1",
      "S2",
      "[]int",
      "[a]",
      "nil",
      "==",
      "!=",
    );
    const text = fc.array(word, { minLength: 1, maxLength: 3 }).map((words) => words.join(" "));
    fc.assert(
      fc.property(text, text, (a, b) => isSameMessage(masked(a), masked(b)) === (a === b)),
      seeded,
    );
  });

  it.each([
    ["a_test.go: no leader", "/code/raft/a_test.go:12: no leader", true],
    [
      "panic: x in raft.TestA.func1 (a_test.go)",
      "panic: x in raft.TestA.func2 (a_test.go:9)",
      true,
    ],
    ["open /home/me/raft/testdata/a: denied", "open ./testdata/a: denied", true],
    ["open /home/me/raft/testdata/a: denied", "open ./testdata/b: denied", false],
    ["a server exits: bad CRC #", "a server exits: bad CRC c#f#d#f", true],
    ["a_test.go: no leader", "b_test.go:12: no leader", false],
  ])("%s is that of %s: %s", (stored, cause, expected) => {
    expect(isSameMessage(stored, cause)).toBe(expected);
  });

  it.each([
    ["a.go: user * is gone", true],
    ["*is gone", true],
    ["a.go: user * is", false],
    ["*gone*user*", false],
    ["user * is gone", false],
    ["a.go: user *ann*ann* is gone", false],
    ["a.go: user ... is gone", false],
  ])("matches the pattern %s: %s", (pattern, expected) => {
    expect(matchesPattern(pattern, "a.go:3: user ann is gone")).toBe(expected);
  });
});

describe.each([
  [
    "a_test.go",
    "func TestA(t *testing.T) {",
    "\terr = STEP()\n\tif err != nil {\n\t\tFAIL(err)\n\t}",
    "//",
  ],
  ["test_a.py", "def test_a():", "    ok = STEP()\n    assert ok, FAIL", "#"],
  ["a.rs", "fn a() {", "    let ok = STEP();\n    assert!(ok, FAIL);", "//"],
  ["a.test.ts", 'it("a", () => {', "  ok = STEP();\n  expect(ok, FAIL).toBe(true);", "//"],
])("equal assertions in %s", (name, head, check, comment) => {
  const file = join(newDirectory(), name);

  /** Writes a test that checks each step, and returns the failure of each check. */
  function failures(steps: readonly string[], comments = 0) {
    const code = [head, ...steps.map((step) => check.replace("STEP", step))].join("\n");
    const text = code.replaceAll(/^/gm, `${comment} see f()\n\n`.repeat(comments));
    writeFileSync(file, text);
    return text.split("\n").flatMap((line, i) => {
      const cause = `refused in ${name}:${i + 1}`;
      return line.includes("FAIL") ? { cause, code: failingCode(cause, () => file) } : [];
    });
  }

  it("keep their own fingerprints when others are added, removed or moved", () => {
    const steps = fc
      .subarray(["open", "put", "sync", "close"])
      .chain((others) => fc.shuffledSubarray(["get", ...others], { minLength: others.length + 1 }));
    const property = fc.property(steps, steps, fc.nat(2), (before, after, comments) => {
      const stored = fingerprintOf(failures(before)[before.indexOf("get")]!);
      const matched = failures(after, comments).map(
        (each) => differences(stored, each).length === 0,
      );
      expect(matched).toEqual(after.map((step) => step === "get"));
    });
    fc.assert(property, { ...seeded, numRuns: 50 });
  });

  it("keep them when the line above is edited, but do not inherit that of a removed one", () => {
    const stored = fingerprintOf(failures(["get", "put"])[0]!);
    expect(failures(["fetch", "put"]).map((each) => differences(stored, each))).toEqual([
      [],
      ["code"],
    ]);
    expect(differences(stored, failures(["put"])[0]!)).toEqual(["code"]);
  });
});

it("compares the number of a line whose source is unknown", () => {
  const stored = fingerprintOf({ cause: "assert False in a.py:3" });
  expect(differences(stored, { cause: "assert False in a.py:3" })).toEqual([]);
  expect(differences(stored, { cause: "assert False in a.py:9" })).toEqual(["line"]);
});

it.each([
  { idVersion: 1, isMatch: false },
  { idVersion: 2, isMatch: true },
])("an entry of version 2 and a former id of version $idVersion", ({ idVersion, isMatch }) => {
  const check = "liveness/write";
  const old = {
    cause: "no write succeeds after the faults: queued entry #",
    id: { check, message: "queued entry #" },
  };
  const formerly = [{ ...old, isBroad: true, idVersion }];
  const found = { cause: "no write succeeds after the faults", id: { check }, formerly };
  expect(matchesBroadly({ ...old, idVersion: 2 }, found)).toBe(isMatch);
});

describe("a stored failure", () => {
  const id = { check: "a", rule: "b", component: "c", location: "a.py:3", message: "lost" };
  const code = (anchor: string) => ({ text: "", anchor });
  const found = { cause: "lost in a.py:3", id, code: code("a.b+c.d"), exitStatus: 1 };

  it.each(Object.keys(id))("differs from one with another %s, or none", (part) => {
    for (const value of ["other", undefined]) {
      const other = { ...found, id: { ...id, [part]: value } };
      expect(differences(fingerprintOf(found), other)).toEqual(["message"]);
      expect(differences(fingerprintOf(other), found)).toEqual(["message"]);
    }
  });

  it.each([
    [{ code: undefined }, "code"],
    [{ code: code("a.b+x.y") }, "code"],
    [{ code: code("a.b+c.d+e.f") }, "code"],
    [{ exitStatus: undefined }, "exitStatus"],
  ])("differs from one with %o, even with a pattern", (change, part) => {
    const stored = { ...fingerprintOf(found), pattern: "*" };
    expect(differences(stored, { ...found, id: {}, ...change })).toEqual([part]);
  });

  it("with an exit status matches the failure of a test, but no timeout of its command", () => {
    const stored = { ...fingerprintOf(found), pattern: "*" };
    const withId = (more: object) => ({ ...found, exitStatus: undefined, id: { ...id, ...more } });
    expect(differences(stored, withId({}))).toEqual([]);
    expect(differences(stored, withId({ check: "timeout" }))).toEqual(["exitStatus"]);
  });

  it("is tied to its line number only if its source is unknown", () => {
    const moved = { ...found, id: { ...id, location: "a.py:4" } };
    expect(differences(fingerprintOf(found), moved)).toEqual([]);
    expect(differences(fingerprintOf({ ...found, code: undefined }), moved)).toEqual(["line"]);
  });
});
