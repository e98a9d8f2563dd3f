import type { MakeRaft, Raft, RaftEnv } from "@raft-stress/raft/api";
import { expect, it } from "vitest";
import { makeRaft } from "../../../../raft/src/index.ts";
import { run } from "../../support/runs.ts";

const chunkBytes = 400;
const retryMs = 30;

interface Chunk {
  readonly term: number;
  readonly lastIncludedIndex: number;
  readonly offset: number;
  readonly data: Uint8Array;
}

interface ChunkReply {
  readonly term: number;
  /** The number of bytes that the follower has received. */
  readonly received: number;
}

/** Returns the offset of the chunk that the leader sends after the one at `offset`. */
type NextOffset = (offset: number, received: number) => number;

/** The built-in Raft, changed to send snapshots in chunks, one after the other (Figure 13). */
function withChunks(nextOffset: NextOffset): MakeRaft {
  return (env) => {
    const peers = env.peers.map((peer) => sendChunksTo(env, peer, nextOffset));
    const raft = makeRaft({ ...env, peers });
    return {
      start: (command) => raft.start(command),
      getState: () => raft.getState(),
      snapshot: (index, snapshot) => raft.snapshot(index, snapshot),
      kill: () => raft.kill(),
      inspect: () => raft.inspect!(),
      handlers: { ...raft.handlers, InstallSnapshot: receiveChunks(raft) },
    };
  };
}

type Peer = RaftEnv["peers"][number];

function sendChunksTo({ clock }: RaftEnv, peer: Peer, nextOffset: NextOffset): Peer {
  let isSending = false;
  return {
    ...peer,
    request(method, args, onReply) {
      if (method !== "InstallSnapshot") {
        peer.request(method, args, onReply);
        return;
      }
      if (isSending) return;
      isSending = true;
      const { data, ...rest } = args as Chunk;
      const send = (offset: number): void => {
        const chunk = { ...rest, offset, data: data.subarray(offset, offset + chunkBytes) };
        const done = offset + chunkBytes >= data.length;
        peer.request(method, { ...chunk, done }, (reply) => {
          const { term, received } = (reply as ChunkReply | undefined) ?? { term: 0, received: -1 };
          if (term > rest.term || received === data.length) {
            isSending = false;
            onReply(reply);
            return;
          }
          const next = received < 0 ? offset : nextOffset(offset, received);
          if (next > offset) send(next);
          else clock.setTimeout(() => send(next), retryMs);
        });
      };
      send(0);
    },
  };
}

function receiveChunks(raft: Raft): (args: unknown) => unknown {
  let index = 0;
  let bytes = Buffer.alloc(0);
  return (args) => {
    const { term, lastIncludedIndex, offset, data, done } = args as Chunk & { done: boolean };
    if (term < raft.getState().term) return raft.handlers.InstallSnapshot!(args);
    if (index !== lastIncludedIndex) bytes = Buffer.alloc(0);
    index = lastIncludedIndex;
    if (offset === bytes.length) bytes = Buffer.concat([bytes, data]);
    else return { term: raft.getState().term, received: bytes.length };
    if (!done) return { term: raft.getState().term, received: bytes.length };
    const whole = new Uint8Array(bytes);
    index = 0;
    const reply = raft.handlers.InstallSnapshot!({ ...(args as Chunk), data: whole });
    return { ...(reply as ChunkReply), received: whole.length };
  };
}

async function outcomes(raft: MakeRaft): Promise<string[]> {
  const found: string[] = [];
  for (let seed = 1; seed <= 10; seed++) {
    const { outcome, failure } = await run("TestSnapshotTransfers2X", raft, { seed });
    found.push(outcome === "pass" ? "pass" : failure!.reason);
  }
  return found;
}

it("passes a leader that sends the first chunk again after its follower restarted", async () => {
  const correct = await outcomes(withChunks((_, received) => received));
  expect(new Set(correct)).toEqual(new Set(["pass"]));
});

it("fails a leader that continues with the next chunk after its follower restarted", async () => {
  const faulty = await outcomes(withChunks((offset, received) => Math.max(offset, received)));
  expect(faulty.filter((reason) => / did not agree on /.test(reason)).length).toBeGreaterThan(1);
});
