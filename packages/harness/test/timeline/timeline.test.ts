import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { ObjectReader } from "../../src/fields/object-reader.ts";
import {
  applyChange,
  changesOf,
  endOfEvent,
  excerptOf,
  formatValue,
  pack,
  plainValue,
  type Query,
  select,
  stateAt,
  type Timeline,
  TimelineBuilder,
  unpack,
  type Value,
} from "../../src/timeline/index.ts";

const { value } = fc.letrec<{ value: Value }>((tie) => ({
  value: fc.oneof(
    { maxDepth: 3 },
    fc.constantFrom(null, true, 0, 1, "", "1"),
    fc.array(tie("value"), { maxLength: 4 }),
    fc.dictionary(fc.constantFrom("a", "b", "constructor"), tie("value"), {
      noNullPrototype: true,
    }),
  ),
}));

it("the changes between readings of an object rebuild each of them", () => {
  const property = fc.property(fc.array(value), (values) => {
    const [reader, object, rebuilt] = [new ObjectReader(), { field: null as Value }, {}];
    let snapshot = reader.read({});
    for (const next of values) {
      object.field = next;
      const old = snapshot;
      snapshot = reader.read(object, old);
      for (const change of changesOf(old.value, snapshot.value, ["Raft"]))
        applyChange(rebuilt, change);
      expect(plainValue(rebuilt)).toEqual({ Raft: { field: next } });
    }
  });
  fc.assert(property, { seed: 1 });
});

it("reading an object runs none of its code, and ends at a circle", () => {
  const fail = () => expect.unreachable();
  const object = { self: {}, proxy: new Proxy({}, { ownKeys: fail, has: fail }), date: new Date() };
  object.self = Object.defineProperty(object, "lazy", { get: fail, enumerable: true });
  expect(formatValue(new ObjectReader().read(object).value!)).toBe(
    "{self:<circular reference, not read> proxy:<Proxy, not read> date:<Date, not read> " +
      "lazy:<getter, not read>}",
  );
});

it("shows the part of a long old value that has changed", () => {
  const builder = new TimelineBuilder({});
  const [old, value] = ["old", "new"].map((word) => ({ text: word.padStart(50).padEnd(100) }));
  builder.addWrites({ event: 1, atMs: 0, server: 0 }, [{ name: "Raft", old, value: value! }]);
  expect(builder.entries[0]!.text).toMatch(/\(was \.{3} +old +\.{3}\)/);
});

/** In each event, one of three servers tests something, and sets its term and one nextIndex. */
function timelineOf(events: number, query: Query = {}, maxSize?: number): Timeline {
  const builder = new TimelineBuilder(query, maxSize);
  const states = [0, 1, 2].map(() => undefined as { term: number; next: number[] } | undefined);
  for (let event = 1; event <= events; event++) {
    const server = event % 3;
    const origin = { event, atMs: event, server, stack: builder.stackOf([`a/raft.go:${event}`]) };
    for (let i = 0; i < 10; i++)
      builder.add({ ...origin, topic: "COND", text: `key-${event}-${i}` });
    const old = states[server];
    states[server] = { term: event, next: (old?.next ?? [0, 0]).with(event % 2, event) };
    builder.addWrites(origin, [{ name: "Raft", old, value: states[server] }], {
      target: "rf.term",
    });
  }
  return builder.result();
}

describe("a query", () => {
  const timeline = timelineOf(130);
  const eventsOf = (query: Query) => [...new Set(select(timeline, query).map((it) => it.event))];

  it.each<[Query, number[]]>([
    [{ field: "next[1]", grep: "S2 SETS", around: 1 }, [2, 5, 11, 17]],
    [{ field: "rf.term", servers: [{ server: 1 }] }, [1, 4, 7, 10]],
    [{ field: "Raft.term", around: 100 }, [80, 81, 82, 83]],
    [{ field: "ter" }, []],
    [{ grep: "raft.go:12" }, [12]],
    [{ grep: "a/raft.go:12-13" }, [12, 13]],
    [{ grep: "aft.go:12" }, []],
    [{ grep: "KEY-7-" }, [7]],
  ])("%j begins with %j", (query, events) => {
    expect(eventsOf(query).slice(0, 4)).toEqual(events);
  });

  it("finds the same entries after packing", () => {
    expect(unpack(pack(timeline))).toEqual(timeline);
  });

  it("gives no line for a change that its statement cannot have made", () => {
    const write = select(timeline, { field: "next" }).at(-1)!;
    expect(write.text).toBe("Raft.next[0] = 130 (was 124), by a line that is not recorded");
    expect(write.stack).toBeUndefined();
  });

  it("gets the same answer from a run that is too long to keep", () => {
    for (const query of [{ grep: "key-7-" }, { field: "term" }, { around: 5 }]) {
      const thinned = timelineOf(130, query, 150_000);
      expect(thinned).toMatchObject({ isThinned: true, cutAt: undefined });
      expect(select(thinned, query)).toEqual(select(timeline, query));
    }
    expect(timelineOf(130, {}, 20_000).cutAt).toBeLessThan(130);
  });

  it.each([50_000, 200_000])("finds no stale field in an excerpt of size %i", (size) => {
    const excerpt = excerptOf(timeline, [60], size);
    expect(excerpt.entries.length).toBeLessThan(timeline.entries.length / 2);
    const fieldsAt = (of: Timeline, event: number) =>
      stateAt(of, endOfEvent(of, event)).map(({ fields }) => fields);
    expect(fieldsAt(excerpt, 60)).toEqual(fieldsAt(timeline, 60));
    for (let event = 1; event <= 130; event++) {
      const known = fieldsAt(excerpt, event).filter((fields) => "Raft" in fields);
      expect(fieldsAt(timeline, event)).toEqual(expect.arrayContaining(known));
    }
  });
});
