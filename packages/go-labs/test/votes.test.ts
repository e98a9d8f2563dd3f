import { rpcKinds } from "@raft-stress/checks/invariants";
import { describe, expect, it } from "vitest";
import type { Gap, SentCall } from "../../go/src/raft/calls.ts";
import { CheckPass } from "../../go/src/raft/observer/check-pass.ts";
import { formed } from "../../go/test/support/written-states.ts";
import { GrantedVotes } from "../src/granted-votes.ts";

const reading = formed().reading();

/** In each run, S1 records a vote for S2 in term 2 that it must not grant. */
const runs = {
  "Election Restriction": formed()
    .update(0, { log: [1, 1] })
    .update(1, { log: [1, 1] })
    .campaign(2, 2)
    .update(1, { term: 2, vote: 2 }),
  "One Vote per Term": formed().campaign(1, 2).campaign(2, 2).update(1, { vote: 2 }),
};

const replyOfS1 = (from: number, term: number, isGranted: boolean) =>
  ({ kind: rpcKinds.requestVote, from, to: 1, request: { term }, isGranted }) as SentCall;

describe.each(Object.entries(runs))("%s", (property, run) => {
  function violatedWith(answers: readonly boolean[], gaps: readonly Gap[] = []) {
    const votes = new GrantedVotes();
    votes.answered(replyOfS1(0, 1, true));
    for (const isGranted of answers) votes.answered(replyOfS1(2, 2, isGranted));
    const voteReplies = votes.replies(gaps);
    const pass = new CheckPass({ reading, servers: 3, skippedInvariants: [], voteReplies });
    pass.advance(run.reports.all);
    return pass.failure?.property;
  }

  it("holds if the vote is refused or never sent", () => {
    expect([violatedWith([false]), violatedWith([])]).toEqual([undefined, undefined]);
  });

  it("is violated if any reply grants the vote", () => {
    expect(violatedWith([false, true, false])).toBe(property);
  });

  it("is judged by the state if some votes cannot be read", () => {
    expect(violatedWith([false], [{ inputs: ["votes"], reason: "" }])).toBe(property);
  });
});
