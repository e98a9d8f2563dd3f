// The adapter: the only file in this folder that knows about raft-stress.
import { createAdapter, type RaftEnv } from "@raft-stress/raft/adapter";
import { RaftNode } from "./node.ts";
import { FileStore } from "./store.ts";

export async function makeRaft(env: RaftEnv) {
  const adapter = createAdapter(env);
  const store = await FileStore.open("data");
  const node = new RaftNode({
    id: adapter.id,
    peers: adapter.peers,
    store,
    send: adapter.send,
    stateMachine: { apply: adapter.apply, snapshot: adapter.snapshot, restore: adapter.restore },
  });
  return adapter.raft({
    node,
    receive: (message, from) => node.receive(from, message),
    propose: (command) => node.propose(command),
    compact: () => node.compact(),
    state: () => ({
      role: node.role,
      term: store.term,
      votedFor: store.votedFor,
      commitIndex: node.commitIndex,
      log: store.entries,
      snapshot: store.snapshot,
    }),
    isCommand: (entry) => entry.kind === "command",
  });
}
