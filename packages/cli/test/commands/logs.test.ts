import { parseTrace } from "@raft-stress/results/stored";
import { expect, it } from "vitest";
import { createPaints } from "../../../report/src/outputs/paints.ts";
import { formatColumns } from "../../src/commands/logs.ts";

const log = `raft-stress log, format 1
test: T

Test (2A): election ...

000000 TEST #0 start S0
000371 VOTE S1 #4 election timeout, candidate in term 1
000372 RECV S0 #5 <- S1 RequestVote(1) {"term":1,"candidateId":1,"lastLogIndex":0}
000373 INFO C1 #6 asks another server
replayed once: the same run
`;

it("parses only the trace lines of a log", () => {
  expect(parseTrace(log).map(({ event, server, topic }) => [event, server, topic])).toEqual([
    [0, undefined, "TEST"],
    [4, 1, "VOTE"],
    [5, 0, "RECV"],
    [6, undefined, "INFO"],
  ]);
});

it("formats a column for each server, and breaks long lines", () => {
  const plain = createPaints(false);
  const lines = formatColumns(parseTrace(log), 80, plain);
  expect(lines).toEqual([
    "   0.000 #0       start S0",
    "   0.371 #4                                      VOTE election timeout, ",
    "                                                 candidate in term 1",
    "   0.372 #5       RECV <- S1 RequestVote(1) ",
    '                  {"term":1,"candidateId":1,',
    '                  "lastLogIndex":0}',
    "   0.373 #6       C1 INFO asks another server",
  ]);
  expect(formatColumns(parseTrace(log), 50, plain)[1]).toBe(
    "   0.371 #4       S1 VOTE election timeout, ",
  );
});
