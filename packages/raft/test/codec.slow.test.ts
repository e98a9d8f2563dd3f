import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { ByteReader, ByteWriter } from "../src/bytes.ts";
import type { PersistentState } from "../src/codec.ts";
import { readValue, writeValue } from "../src/value.ts";
import { decodeState, encodeState } from "./support/codec.ts";

function bytesOf(value: unknown): Uint8Array {
  const writer = new ByteWriter(4);
  writeValue(writer, value);
  return writer.bytes.slice(0, writer.length);
}

function roundTrip(value: unknown): unknown {
  const reader = new ByteReader(bytesOf(value));
  const result = readValue(reader);
  expect(reader.offset).toBe(reader.bytes.length);
  return result;
}

describe("commands as bytes", () => {
  it.each([
    0,
    127,
    128,
    2 ** 31 - 1,
    2 ** 31,
    2 ** 32,
    Number.MAX_SAFE_INTEGER,
    -1,
    Number.MIN_SAFE_INTEGER,
    -0,
    2 ** 53,
    0.1,
    -1e300,
    Number.MIN_VALUE,
    Infinity,
    -Infinity,
    NaN,
    true,
    false,
    null,
    undefined,
    "",
    "ascii",
    "äöü €",
    "\u{1f600} and \u{10ffff}",
    "\ufeffafter a byte order mark",
    "x".repeat(10_000),
    "€".repeat(10_000),
  ])("%o is decoded to the same value", (value) => {
    expect(roundTrip(value)).toBe(value);
  });

  it("decodes byte arrays, arrays and objects to equal values, also with special keys", () => {
    const awkward = JSON.parse('{"__proto__": {"x": 1}, "": [], "constructor": null}');
    const value = { bytes: Uint8Array.of(0, 255), list: [undefined, [], {}, [[-5]]], awkward };
    expect(roundTrip(value)).toEqual(value);
    expect(Object.keys((roundTrip(value) as { awkward: object }).awkward)).toEqual([
      "__proto__",
      "",
      "constructor",
    ]);
  });

  it("decodes any JSON-like value to an equal one", () => {
    const leaf = fc.oneof(
      fc.integer(),
      fc.maxSafeInteger(),
      fc.double(),
      fc.string({ unit: "binary" }),
      fc.boolean(),
      fc.constantFrom(null, undefined),
      fc.uint8Array(),
    );
    const value = fc.anything({
      values: [leaf],
      key: fc.string(),
      withNullPrototype: false,
      maxDepth: 4,
    });
    fc.assert(
      fc.property(
        fc.oneof(leaf, value),
        (command) => void expect(roundTrip(command)).toStrictEqual(command),
      ),
    );
  });

  it("decodes long texts, with and without characters beyond ASCII, to equal ones", () => {
    const ascii = fc.string({ unit: "binary-ascii", minLength: 60, maxLength: 300 });
    const other = fc.constantFrom("", "\u00e9", "\u20ac", "\u{1f600}");
    fc.assert(
      fc.property(
        ascii,
        other,
        ascii,
        (before, between, after) =>
          void expect(roundTrip(before + between + after)).toBe(before + between + after),
      ),
    );
    expect(bytesOf("x".repeat(100))).toHaveLength(102);
  });

  it("encodes a small integer in one byte, any integer in at most nine", () => {
    expect(bytesOf(100)).toHaveLength(1);
    expect(bytesOf(2 ** 48)).toHaveLength(9 - 1);
    expect(bytesOf(2 ** 53 - 1).length).toBeLessThanOrEqual(9);
  });

  it("rejects values that are not JSON-like and names the types to use", () => {
    expect(() => bytesOf(10n)).toThrow("a command cannot contain a bigint; use numbers");
    expect(() => bytesOf([() => 0])).toThrow("cannot contain a function");
    expect(() => bytesOf({ when: new Date(0) })).toThrow(
      "cannot contain an instance of Date; use a plain object",
    );
    expect(() => bytesOf(new Map())).toThrow(TypeError);
  });

  it("accepts plain objects of another realm", () => {
    const foreignPrototype = Object.create(null);
    expect(roundTrip(Object.assign(Object.create(foreignPrototype), { a: 1 }))).toEqual({ a: 1 });
  });
});

const term = fc.integer({ min: 1, max: 2 ** 40 });
const state: fc.Arbitrary<PersistentState> = fc
  .record({
    votedFor: fc.option(fc.nat(100), { nil: undefined }),
    snapshotIndex: fc.nat(2 ** 40),
    terms: fc
      .array(term, { minLength: 1, maxLength: 12 })
      .map((terms) => terms.sort((a, b) => a - b)),
    commands: fc.array(fc.jsonValue(), { minLength: 12, maxLength: 12 }),
    later: fc.nat(1000),
  })
  .map(({ votedFor, snapshotIndex, terms, commands, later }) => ({
    currentTerm: terms.at(-1)! + later,
    votedFor,
    snapshotIndex,
    snapshotTerm: snapshotIndex === 0 ? 0 : terms[0]!,
    entries: terms.map((entryTerm, i) => ({ term: entryTerm, command: commands[i] })),
  }));

describe("persistent state as bytes", () => {
  it("decodes an empty array to the state at first boot", () => {
    const expected = {
      currentTerm: 0,
      votedFor: undefined,
      snapshotIndex: 0,
      snapshotTerm: 0,
      entries: [],
    };
    expect(decodeState(new Uint8Array(0))).toEqual(expected);
  });

  it("decodes any state to an equal one", () => {
    fc.assert(
      fc.property(
        state,
        (value) => void expect(decodeState(encodeState(value))).toStrictEqual(value),
      ),
    );
  });

  it("encodes 25 commands of 53 bits in far fewer than the lab's 2000 bytes", () => {
    const entries = Array.from({ length: 25 }, (_, i) => ({ term: 300, command: 2 ** 53 - 1 - i }));
    const bytes = encodeState({
      currentTerm: 300,
      votedFor: 2,
      snapshotIndex: 5000,
      snapshotTerm: 299,
      entries,
    });
    expect(bytes.length).toBeLessThan(320);
  });

  it("rejects another format", () => {
    expect(() => decodeState(Uint8Array.of(2))).toThrow("format 2, expected 1");
  });
});
