// The adapter: the only file in this folder that knows about raft-stress.
import { createAdapter, type RaftEnv } from "@raft-stress/raft/adapter";

export async function makeRaft(env: RaftEnv) {
  const adapter = createAdapter<string>(env, (n) => `http://localhost:${4000 + n}`);
  process.env.NODE_URL = adapter.id;
  process.env.PEERS = adapter.peers.join(",");
  const { node } = await import("./server.ts");
  node.onApply = adapter.apply;
  return adapter.raft({
    node,
    propose: (command) => adapter.post(`${adapter.id}/commands`, { command }),
    state: () => node,
  });
}
