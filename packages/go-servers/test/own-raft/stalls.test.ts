import { expect, it } from "vitest";
import { formed, type WrittenStates } from "../../../go/test/support/written-states.ts";
import { statesOf } from "../../src/own-raft/states.ts";
import { RaftStalls } from "../../src/progress/raft-stalls.ts";
import { ClusterRecorder } from "../../src/record.ts";

type Act = (run: WrittenStates) => WrittenStates;

const reading = formed().reading();

/** S0 and S1 get a second entry. */
const replicate: Act = (run) => run.update(0, { log: [1, 1] }).update(1, { log: [1, 1] });
const commit: Act = (run) => replicate(run).update(0, { commit: 2 });
const follow = { term: 2, role: "follower", vote: -1 } as const;

it.each(
  Object.entries<Act>({
    "S0, the leader, has committed nothing for 990 ms, although its log has more": replicate,
    "S2 is behind S0, the leader, and has not changed its log": commit,
    "if it only catches up slowly, raise RecoveryTime": (run) => {
      commit(run).update(0, { log: [1, 1, 1] });
      run.nowMs = 950;
      return run.update(2, { log: [1, 1] });
    },
    "S2 led term 3 for only": (run) => run.elect(1, 2, 0).elect(2, 3, 1).elect(0, 4, 2),
    "S0 has been a follower in term": (run) => run.update(0, follow),
    "S0 was a candidate, but won no election in the last 990 ms": (run) => {
      run.nowMs = 900;
      return run.campaign(0, 2).campaign(1, 3);
    },
  }),
)("a stall has the sentence: %s", (sentence, act) => {
  const pass = act(formed()).check(reading);
  const end = { kind: "write", server: -1, details: [], atMs: 1000 } as const;
  const record = { ...new ClusterRecorder().record, checkStartMs: 10.5, end };
  const stalls = new RaftStalls(statesOf(pass), record, []);
  const stall = (/behind|catches up/.test(sentence) ? stalls.ofServer(2) : stalls.ofCluster())!;
  expect(stall.sentence).toContain(sentence);
  if (sentence.includes("RecoveryTime")) expect(stall.lostAt).toBeUndefined();
  else expect(stall.lostAt).toMatchObject({ server: stall.server, place: expect.any(String) });
});
