import { rpcKinds } from "@raft-stress/checks/invariants";
import { expect, it } from "vitest";
import { readRequest } from "../src/messages.ts";

/** Reads an AppendEntries of term 3 that follows entry 4 of term 2. */
function read(...terms: number[]) {
  const numbers = Int32Array.of(
    1,
    1,
    1,
    rpcKinds.appendEntries,
    0,
    3,
    4,
    2,
    0,
    terms.length,
    ...terms,
  );
  const { request, gap } = readRequest(rpcKinds.appendEntries, numbers);
  return [request!.terms && [...request!.terms], gap?.reason];
}

it("tells the marker of a heartbeat from entries", () => {
  expect(read(-1)).toEqual([[], undefined]);
  expect(read(0)).toEqual([undefined, expect.stringContaining("may mark a heartbeat")]);
  expect(read(3)).toEqual([[3], undefined]);
  expect(read(3, -1)).toEqual([[3, -1], undefined]);
});
