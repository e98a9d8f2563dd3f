import { expect, it } from "vitest";
import { project } from "../../../system/test/support/project.ts";
import { runLines, start } from "../support/command.ts";
import { fileOf } from "../support/rafts.ts";

/** Sends requests and replies one way, with only an id besides the fields of Figure 2. */
const adapter = `
import { createAdapter } from "raft-stress/raft/adapter";
import { makeRaft as makeNode } from ${JSON.stringify(fileOf("examples/lab-style/raft.ts"))};

export function makeRaft(env) {
  const adapter = createAdapter(env, (server) => server);
  const waiting = new Map();
  const call = (to) => (_, args) => new Promise((resolve) => {
    const requestId = crypto.randomUUID();
    waiting.set(requestId, resolve);
    setTimeout(resolve, 100);
    adapter.send(to, { ...args, requestId });
  });
  const node = makeNode({
    ...env,
    peers: env.peers.map((_, to) => ({ call: call(to) })),
    apply: async (message) => adapter.apply(message.index, message.command),
  });
  return adapter.raft({
    async receive(message, from) {
      if ("voteGranted" in message || "success" in message)
        return waiting.get(message.requestId)?.(message);
      const isVote = "candidateId" in message;
      const reply = await node.handlers[isVote ? "RequestVote" : "AppendEntries"](message);
      if (isVote && process.env.FAULT) reply.voteGranted = true;
      adapter.send(from, { ...reply, requestId: message.requestId });
    },
    propose: (command) => node.start(command).isLeader,
    state() {
      const { role, currentTerm: term, votedFor, commitIndex, lastIndex } = node.inspect();
      const log = { length: lastIndex, at: (i) => node.log.from(i + 1)[0] };
      return { role, term, votedFor, commitIndex, log };
    },
  });
}`;

it("checks the invariants on messages that have no name", async () => {
  const cwd = project({ "adapter.mjs": adapter });
  const args = ["--raft", "adapter.mjs", "TestManyElections2A", "TestRejoin2B", "-n", "1"];
  const correct = await start([...args, "--strict"], { cwd });
  expect(correct.exitCode, correct.stdout + correct.stderr).toBe(0);
  const broken = await start([...args, "--json", "-"], { cwd, env: { FAULT: "grants all votes" } });
  const violated = runLines(broken.stdout).map(({ property }) => property);
  expect(violated).toContain("Stale Requests Refused");
});
