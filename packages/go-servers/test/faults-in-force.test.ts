import { expect, it } from "vitest";
import { faultsInForce } from "../src/faults-in-force.ts";

const plan = "cluster:3 latency:80 isolate:1 heal pause:2 progress resume:2";
const after = (position: number) =>
  faultsInForce(plan, { steps: [{ position, atMs: 0, values: [] }], notes: [] });

it("lists the faults that no executed step has ended", () => {
  expect(after(5)).toEqual([
    "faults still in force: packets take 80 ms between all servers; pause S2",
  ]);
});

it("lists none before the first fault, or after the plan's end has healed all", () => {
  expect([after(0), after(7)]).toEqual([[], []]);
});
