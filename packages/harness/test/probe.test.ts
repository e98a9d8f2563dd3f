import type { MakeRaft, RaftEnv } from "@raft-stress/raft/api";
import { describe, expect, it } from "vitest";
import { probe } from "../src/probe.ts";
import { progressCells, progressLength } from "../src/sim/progress.ts";

const silent = () => ({
  start: () => ({ index: -1, term: 0, isLeader: false }),
  getState: () => ({ term: 0, isLeader: false }),
  snapshot() {},
  kill() {},
  handlers: {},
});

describe.each(["virtual", "real"] as const)("probe on the %s clock", (clock) => {
  it("boots and kills one server of three", async () => {
    const booted: RaftEnv[] = [];
    let killed = 0;
    const makeRaft: MakeRaft = (env) => {
      booted.push(env);
      return { ...silent(), kill: () => killed++ };
    };
    expect(await probe(makeRaft, clock)).toMatchObject({ type: "booted" });
    expect(booted.map(({ me, peers }) => [me, peers.length])).toEqual([[0, 3]]);
    expect(killed).toBe(1);
  });

  it("takes transferLeadership for that of the interface only if it has a parameter", async () => {
    const end = (transferLeadership: (to: number) => void) =>
      probe(() => ({ ...silent(), transferLeadership }), clock);
    expect(await end(() => {})).toMatchObject({ methods: ["snapshot"] });
    for (const method of [(_to: number) => {}, (..._all: number[]) => {}])
      expect(await end(method)).toMatchObject({ methods: ["transferLeadership", "snapshot"] });
  });

  it("runs no event after the boot", async () => {
    let later = 0;
    const makeRaft: MakeRaft = ({ clock: { setTimeout } }) => {
      setTimeout(() => later++, 1);
      return silent();
    };
    expect(await probe(makeRaft, clock)).toMatchObject({ type: "booted" });
    expect(later).toBe(0);
  });

  it("reports an object that is not a Raft", async () => {
    const end = async (raft: unknown) => probe((() => raft) as MakeRaft, clock);
    expect(await end(undefined)).toEqual({
      type: "misfit",
      why: "MakeRaft must return a Raft, got undefined",
    });
    expect(await end({ ...silent(), handlers: { Vote: 5 } })).toEqual({
      type: "misfit",
      why:
        "MakeRaft must return a Raft whose handlers are functions, got number for the handler " +
        "of Vote",
    });
    const { handlers } = silent();
    expect(await end({ ...silent(), inspect: null })).toMatchObject({
      why: expect.stringContaining("inspect is a method or undefined"),
    });
    expect(await end({ ...silent(), handlers: new Map(Object.entries(handlers)) })).toMatchObject({
      why: expect.stringMatching(/got a Map$/),
    });
    expect(await end({ ...silent(), handlers: Object.create(handlers) })).toMatchObject({
      type: "booted",
    });
  });

  it("reports an invalid result of getState(), but ignores an error", async () => {
    const end = async (getState: unknown) =>
      probe((() => ({ ...silent(), getState })) as MakeRaft, clock);
    const misfit = (answer: string) => ({
      type: "misfit",
      why:
        "MakeRaft must return a Raft whose getState() returns { term, isLeader }, got " +
        `${answer}`,
    });
    expect(await end(() => {})).toEqual(misfit("undefined"));
    expect(await end(async () => ({ term: 0, isLeader: false }))).toEqual(misfit("a promise"));
    expect(await end(() => Promise.reject(new Error("no")))).toEqual(misfit("a promise"));
    expect(await end(() => [0, false])).toEqual(misfit("[ 0, false ]"));
    expect(await end(() => ({ term: "1", isLeader: false }))).toEqual(
      misfit("{ term: '1', isLeader: false }"),
    );
    const throws = () => {
      throw new Error("not yet");
    };
    expect(await end(throws)).toMatchObject({ type: "booted" });
  });

  it("returns a thrown value, also from a promise", async () => {
    const thrown = new TypeError("mine");
    const throws = () => {
      throw thrown;
    };
    expect(await probe(throws, clock)).toEqual({ type: "threw", thrown, notes: [] });
    const rejects: MakeRaft = () => {
      void Promise.resolve().then(throws);
      return silent();
    };
    expect(await probe(rejects, clock)).toEqual({ type: "threw", thrown, notes: [] });
    const odd = new Proxy(
      {},
      {
        getPrototypeOf() {
          throw new Error("inspected");
        },
      },
    );
    const throwsOddly = () => {
      throw odd;
    };
    expect((await probe(throwsOddly, clock)).type).toBe("threw");
  });

  it("reports its progress", async () => {
    const progress = new Int32Array(progressLength);
    await probe(
      () => {
        expect(progress[progressCells.event]).toBe(1);
        return silent();
      },
      clock,
      progress,
    );
    expect(progress[progressCells.event]).toBe(1);
  });
});
