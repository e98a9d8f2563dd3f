import { Buffer } from "node:buffer";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { MemoryPersister } from "../../src/cluster/persister.ts";
import { digestOf, toSaved } from "../../src/cluster/saved-value.ts";
import { newSimulation } from "../support/world.ts";

type Entry = Record<string, unknown>;

const newPersister = () => new MemoryPersister(newSimulation(), 0);
const logOf = (length: number): Entry[] =>
  Array.from({ length }, (_, i) => ({ term: 0, command: { keys: [i], bytes: Uint8Array.of(i) } }));
const commandOf = (entry: Entry) => entry.command as { keys: unknown[]; bytes: Uint8Array };

// A long log is compared by other code than a short one.
describe.each([3, 300])("saveValue with a log of %i entries", (length) => {
  const changes: Record<string, (log: Entry[]) => unknown> = {
    "a field": (log) => Object.assign(log[1]!, { term: 9 }),
    "the sign of a zero": (log) => Object.assign(log[1]!, { term: -0 }),
    "a new field": (log) => Object.assign(log[1]!, { vote: undefined }),
    "a deleted field": (log) => delete log[1]!.command,
    "a nested array": (log) => commandOf(log[1]!).keys.push(null),
    "a nested byte": (log) => commandOf(log[1]!).bytes.fill(200),
    "a hole": (log) => Object.assign(log, { 1: undefined }),
    "a replaced tail": (log) => log.splice(-1, 1, { term: 5 }, { term: 5 }),
    "a trimmed head": (log) => log.shift(),
  };

  it.each(Object.keys(changes))("persists %s with the next save, and not before", (name) => {
    const persister = newPersister();
    const log = logOf(length);
    for (const term of [1, 2]) persister.saveValue({ term, log });
    const earlier = persister.deepCopy();
    changes[name]!(log);
    expect(persister.readValue()).toStrictEqual({ term: 2, log: logOf(length) });
    persister.saveValue({ term: 2, log });
    expect(persister.forNextIncarnation().readValue()).toStrictEqual({ term: 2, log });
    expect(earlier.readValue()).toStrictEqual({ term: 2, log: logOf(length) });
  });

  it.each([
    [new Map(), "an instance of Map"],
    [new (class Put {})(), "an instance of Put"],
    [() => {}, "a function"],
  ])("refuses %o with its path, and keeps the saved state", (command, what) => {
    const persister = newPersister();
    const log = [...logOf(length), { term: 1, command: {} }];
    persister.saveValue({ log });
    const saved = structuredClone({ log });
    log.push({ term: 2 }, { command });
    expect(() => persister.saveValue({ log })).toThrow(
      `${what}: state.log[${length + 2}].command.`,
    );
    log.length = length + 1;
    log[length]!.command = command;
    expect(() => persister.saveValue({ log })).toThrow(`${what}: state.log[${length}].command.`);
    expect(persister.readValue()).toStrictEqual(saved);
    saved.log.push({ term: 3 });
    persister.saveValue(saved);
    expect(persister.readValue()).toStrictEqual(saved);
  });
});

describe("saveValue", () => {
  it("has the contents, size and hash of the last state, whatever was saved before", () => {
    const json = fc.jsonValue({ maxDepth: 2, stringUnit: "grapheme" });
    const entry = fc.oneof(json, fc.record({ term: fc.nat(2), command: json }));
    const edit = fc.record({ at: fc.nat(130), removed: fc.nat(3), added: fc.array(entry), json });
    fc.assert(
      fc.property(fc.array(edit, { maxLength: 8 }), (edits) => {
        const persister = newPersister();
        const log: unknown[] = Array.from({ length: 110 }, (_, i) => ({ term: 1, command: i }));
        let saved = toSaved(log, undefined);
        for (const { at, removed, added, json } of edits) {
          log.splice(at, removed, ...added);
          const state = { json, vote: undefined, log };
          persister.saveValue(state);
          expect(JSON.stringify(persister.readValue())).toBe(JSON.stringify(state));
          expect(persister.stateSize()).toBe(Buffer.byteLength(JSON.stringify(state)));
          const before = saved;
          saved = toSaved(state, before);
          expect(digestOf(saved)).toBe(digestOf(toSaved(state, undefined)));
        }
      }),
    );
  });

  it("returns what JSON would change, in a new copy each time", () => {
    const persister = newPersister();
    const state = () => [undefined, null, Number.NaN, 1n, Buffer.of(1), { vote: undefined }];
    expect(persister.readValue()).toBeUndefined();
    persister.saveValue(state());
    const read = persister.readValue() as unknown[];
    (read[4] as Buffer).fill(7);
    read.pop();
    expect(persister.readValue()).toStrictEqual(state());
  });

  it("puts a change in the middle of the log into the trace hash", () => {
    const hashes = [1, 2].map((term) => {
      const simulation = newSimulation();
      new MemoryPersister(simulation, 0).saveValue(logOf(50).with(25, { term }));
      return JSON.stringify(simulation.hash);
    });
    expect(hashes[0]).not.toBe(hashes[1]);
  });

  it("keeps the snapshot unless it is given one", () => {
    const persister = newPersister();
    persister.saveValue(1, Uint8Array.of(7));
    persister.saveValue(2);
    expect(persister.readSnapshot()).toEqual(Uint8Array.of(7));
    persister.saveValue(3, new Uint8Array());
    expect(persister.snapshotSize()).toBe(0);
  });

  it.each([
    ["before", [1]],
    ["after", [1, 2]],
  ])("a crash %s a save leaves %j", (moment, expected) => {
    let restarted: MemoryPersister | undefined;
    const log = [1];
    const crash = () => {
      if (log.length === 2) restarted = persister.forNextIncarnation();
    };
    const observer = { after() {}, [moment]: crash };
    const persister = new MemoryPersister(newSimulation(), 0, undefined, [observer]);
    for (const next of [2, 3, 4]) {
      persister.saveValue(log);
      log.push(next);
    }
    expect(restarted!.readValue()).toEqual(expected);
  });

  it("refuses no state, a circular one, and the wrong way to read", () => {
    const persister = newPersister();
    const circular: unknown[] = [];
    circular.push(circular);
    expect(() => persister.saveValue(undefined)).toThrow("a state other than undefined");
    expect(() => persister.saveValue(circular)).toThrow("a value that contains itself: state[0]");
    persister.saveValue([]);
    expect(() => persister.readState()).toThrow("call readValue()");
    persister.save(Uint8Array.of(1), new Uint8Array());
    expect(() => persister.readValue()).toThrow("call readState()");
    expect(persister.readState()).toEqual(Uint8Array.of(1));
  });
});
