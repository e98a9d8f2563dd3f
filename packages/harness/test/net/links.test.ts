import { describe, expect, it } from "vitest";
import { cutOutbound, fullMesh, type Links, oneWayCut, partition } from "../../src/net/links.ts";
import { onNetwork } from "../support/net-world.ts";
import { bridge, chain, cutInbound, ring, star } from "../support/topologies.ts";

const four = [0, 1, 2, 3];

/** One row for each sender, with a 1 for each open link. */
function matrix(links: Links): string[] {
  const servers = Array.from({ length: links.size }, (_, server) => server);
  return servers.map((from) => servers.map((to) => (links.isOpen(from, to) ? 1 : 0)).join(""));
}

describe("topologies", () => {
  it.each([
    ["a full mesh", fullMesh(4), ["1111", "1111", "1111", "1111"]],
    [
      "a partition with a server in no group",
      partition(4, [0, 2], [1]),
      ["1010", "0100", "1010", "0001"],
    ],
    ["a bridge", bridge(5, [0, 1], 2, [3, 4]), ["11100", "11100", "11111", "00111", "00111"]],
    ["a ring", ring([0, 1, 2, 3, 4]), ["11001", "11100", "01110", "00111", "10011"]],
    ["a ring in another order", ring([0, 2, 1, 3]), ["1011", "0111", "1110", "1101"]],
    ["a chain", chain([1, 0, 2, 3]), ["1110", "1100", "1011", "0011"]],
    ["a star", star(4, 1), ["1100", "1111", "0110", "0101"]],
    ["a one-way cut", oneWayCut(4, [0, 1], [2]), ["1101", "1101", "1111", "1111"]],
    ["a server that receives nothing", cutInbound(3, 0), ["111", "011", "011"]],
    ["a server whose messages are lost", cutOutbound(3, 0), ["100", "111", "111"]],
  ])("%s", (_, links, open) => {
    expect(matrix(links)).toEqual(open);
  });

  it("a ring of reach size / 4 connects each server with a different majority", () => {
    for (const size of [5, 7]) {
      const rows = matrix(ring([...Array(size).keys()], Math.round(size / 4)));
      expect(new Set(rows).size).toBe(size);
      for (const row of rows)
        expect([...row].filter((bit) => bit === "1").length).toBeGreaterThan(size / 2);
    }
  });

  it("reject an invalid order of servers", () => {
    expect(() => ring([0, 1, 1])).toThrow(
      "an order of 3 servers must contain each of 0 to 2 once, got 0, 1, 1",
    );
    expect(() => chain([1, 2, 3])).toThrow("got 1, 2, 3");
  });
});

describe("Links", () => {
  it("cut one direction of a pair in a copy", () => {
    const full = fullMesh(3);
    const cut = full.cut(0, 1);
    expect(matrix(cut)).toEqual(["101", "111", "111"]);
    expect(matrix(full)).toEqual(["111", "111", "111"]);
  });

  it("and() keeps the links that are open in both", () => {
    expect(matrix(star(4, 0).and(oneWayCut(4, [1], four)))).toEqual([
      "1111",
      "0100",
      "1010",
      "1001",
    ]);
  });

  it("are always open for clients", () => {
    expect(partition(2).isOpen(7, 0)).toBe(true);
  });

  it("are converted to a list of open links", () => {
    expect(String(cutInbound(3, 0))).toBe("S0 -> 1 2; S1 -> 2; S2 -> 1");
  });
});

describe("a network with links", () => {
  /** S1 calls S0, which takes about a millisecond. */
  const callOverLinks = (links: Links | undefined) =>
    onNetwork(async ({ network, end, call, handled, simulation }) => {
      network.links = links;
      const reply = await call(end(1), "NumberToText", 7);
      return { reply, handled: handled.length, tookMs: simulation.nowMs };
    });

  it("loses requests on a cut link", async () => {
    const { reply, handled, tookMs } = await callOverLinks(fullMesh(2).cut(1, 0));
    expect([reply, handled]).toEqual([undefined, 0]);
    expect(tookMs).toBeGreaterThan(2);
    expect(tookMs).toBeLessThan(101);
  });

  it("loses replies on a cut link, after the handler has run", async () => {
    const { reply, handled, tookMs } = await callOverLinks(fullMesh(2).cut(0, 1));
    expect([reply, handled]).toEqual([undefined, 1]);
    expect(tookMs).toBeGreaterThan(2);
  });

  it("behaves as without links while all are open", async () => {
    expect(await callOverLinks(fullMesh(2))).toEqual(await callOverLinks(undefined));
  });

  it.each([
    ["delivers requests in transit when their link is cut", false, 1, "handler2-7"],
    ["loses requests in transit with cutsInFlight", true, 0, undefined],
  ])("%s", (_, cutsInFlight, count, expected) =>
    onNetwork(async ({ network, end, call, handled, simulation }) => {
      network.cutsInFlight = cutsInFlight;
      const underWay = call(end(1), "NumberToText", 7);
      await simulation.sleep(0.01);
      network.links = fullMesh(2).cut(1, 0);
      expect(await underWay).toBe(expected);
      expect(handled).toHaveLength(count);
    }),
  );

  it("loses replies in transit with cutsInFlight", () =>
    onNetwork(async ({ network, end, call, handled, simulation }) => {
      network.cutsInFlight = true;
      const underWay = call(end(1), "NumberToText", 7);
      while (handled.length === 0) await simulation.sleep(0.01);
      network.links = fullMesh(2).cut(0, 1);
      const { totalBytes } = network;
      expect(await underWay).toBeUndefined();
      expect(network.totalBytes).toBe(totalBytes);
    }));
});
