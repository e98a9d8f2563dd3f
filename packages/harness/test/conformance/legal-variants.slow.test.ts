import type { MakeRaft, Raft, RaftEnv, RaftView } from "@raft-stress/raft/api";
import { invariantOf } from "@raft-stress/results";
import { describe, expect, it } from "vitest";
import { sample } from "../../../../scripts/test-parameters.mjs";
import { makeRaft } from "../../../raft/src/index.ts";
import { run } from "../support/runs.ts";

/** Correct Rafts of unusual styles, derived from the built-in one, must violate no invariant. */

interface Style {
  readonly env?: (env: RaftEnv) => RaftEnv;
  /** Encodes a request; `receive` decodes it. */
  readonly send?: (method: string, args: never, raft: Raft) => unknown;
  readonly receive?: (method: string, args: never) => unknown;
  readonly reply?: (method: string, reply: never) => unknown;
  readonly takeReply?: (method: string, reply: never) => unknown;
  /** Wraps a handler. */
  readonly handler?: (
    handle: () => unknown,
    env: RaftEnv,
    method: string,
    args: never,
    raft: Raft,
  ) => unknown;
  readonly inspect?: ((view: RaftView) => RaftView) | "none";
}

function styled(style: Style): MakeRaft {
  return (givenEnv) => {
    const env = style.env?.(givenEnv) ?? givenEnv;
    const send = style.send ?? ((_, args) => args);
    const takeReply = style.takeReply ?? ((_, reply) => reply);
    const peers = env.peers.map((peer): typeof peer => ({
      call: async (method, args) => {
        const reply = await peer.call(method, send(method, args as never, raft));
        return reply === undefined ? undefined : takeReply(method, reply as never);
      },
      request: (method, args, onReply) =>
        peer.request(method, send(method, args as never, raft), (reply) =>
          onReply(reply === undefined ? undefined : takeReply(method, reply as never)),
        ),
    }));
    const raft: Raft = makeRaft({ ...env, peers });
    const show = style.inspect ?? copied;
    const handlers = Object.entries(raft.handlers).map(([method, handle]) => {
      const around = style.handler ?? ((inner: () => unknown) => inner());
      const styledHandler = (args: unknown): unknown => {
        const answer = (given: unknown) =>
          given === undefined ? undefined : (style.reply?.(method, given as never) ?? given);
        const result = around(
          () => handle(style.receive?.(method, args as never) ?? args),
          env,
          method,
          args as never,
          raft,
        );
        return result instanceof Promise ? result.then(answer) : answer(result);
      };
      return [method, styledHandler] as const;
    });
    return {
      start: (command) => raft.start(command),
      getState: () => raft.getState(),
      snapshot: (index, snapshot) => raft.snapshot(index, snapshot),
      kill: () => raft.kill(),
      handlers: Object.fromEntries(handlers),
      ...(show === "none" ? {} : { inspect: () => show(raft.inspect!()) }),
    };
  };
}

/** Returns the view as a new object, as most implementations do. */
function copied(view: RaftView): RaftView {
  const { role, currentTerm, votedFor, commitIndex, lastApplied, firstIndex, lastIndex } = view;
  const terms = Array.from({ length: lastIndex - firstIndex + 2 }, (_, i) =>
    view.termAt(firstIndex - 1 + i),
  );
  return {
    role,
    currentTerm,
    votedFor,
    commitIndex,
    lastApplied,
    firstIndex,
    lastIndex,
    termAt: (index) => terms[index - firstIndex + 1]!,
  };
}

type Fields = Record<string, unknown>;

const shiftedFields = ["lastLogIndex", "prevLogIndex", "leaderCommit", "lastIncludedIndex"];

function shifted(args: Fields, by: number): Fields {
  const changed = shiftedFields
    .filter((name) => name in args)
    .map((name) => [name, (args[name] as number) + by]);
  return { ...args, ...Object.fromEntries(changed) };
}

function renamed(value: unknown, rename: (name: string) => string): unknown {
  if (Array.isArray(value)) return value.map((part) => renamed(part, rename));
  if (typeof value !== "object" || value === null || value instanceof Uint8Array) return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, part]) => [
      rename(name),
      name === "command" || name === "Command" ? part : renamed(part, rename),
    ]),
  );
}

const capital = (name: string) => name[0]!.toUpperCase() + name.slice(1);
const small = (name: string) => name[0]!.toLowerCase() + name.slice(1);

function withEntries(
  args: Fields,
  change: (entry: { term: number; command: unknown }) => unknown,
): Fields {
  return Array.isArray(args.entries) ? { ...args, entries: args.entries.map(change) } : args;
}

const encode = (command: unknown) => JSON.stringify({ command });
const decode = (text: unknown) => (JSON.parse(text as string) as Fields).command;

function savingLike(
  save: (real: RaftEnv["persister"], ...saved: Parameters<RaftEnv["persister"]["save"]>) => void,
): (env: RaftEnv) => RaftEnv {
  return (env) => ({
    ...env,
    persister: {
      ...env.persister,
      save: (state, snapshot) => save(env.persister, state, snapshot),
    },
  });
}

interface Chunk {
  readonly term: number;
  readonly lastIncludedIndex: number;
  readonly offset: number;
  readonly done: boolean;
  data: Uint8Array;
}

/** Sends a snapshot in chunks, each after the reply to the last one, as in Figure 13. */
function sendingChunks(env: RaftEnv): RaftEnv {
  const inChunks = (peer: RaftEnv["peers"][number]): typeof peer => ({
    ...peer,
    request: (method, args, onReply) => {
      if (method !== "InstallSnapshot") {
        peer.request(method, args, onReply);
        return;
      }
      const { data, term } = args as Chunk;
      const size = Math.ceil(data.length / 3);
      const send = (offset: number): void => {
        const done = offset + size >= data.length;
        peer.request(
          method,
          { ...(args as Chunk), offset, data: data.subarray(offset, offset + size), done },
          (reply) => {
            const isAccepted = !done && reply !== undefined && (reply as Chunk).term === term;
            if (isAccepted) send(offset + size);
            else onReply(done || reply === undefined ? reply : undefined);
          },
        );
      };
      send(0);
    },
  });
  return { ...env, peers: env.peers.map(inChunks) };
}

const received = new WeakMap<Raft, { index: number; bytes: number[] }>();

/** Assembles the chunks of a snapshot. Does not reply to a chunk that arrives out of order. */
function takingChunks(
  handle: () => unknown,
  _env: RaftEnv,
  method: string,
  args: Chunk,
  raft: Raft,
): unknown {
  if (method !== "InstallSnapshot") return handle();
  const { lastIncludedIndex: index, offset, data, done } = args;
  const { term } = raft.getState();
  if (args.term < term) return handle();
  if (offset === 0) received.set(raft, { index, bytes: [] });
  const parts = received.get(raft);
  if (parts?.index !== index || parts.bytes.length !== offset) return undefined;
  parts.bytes.push(...data);
  if (!done) return { term: args.term === term ? term : 0 };
  args.data = Uint8Array.from(parts.bytes);
  return handle();
}

const styles: Record<string, MakeRaft> = {
  "that sends snapshots in chunks": styled({ env: sendingChunks, handler: takingChunks as never }),
  "with handlers that answer later": styled({
    handler: async (handle, env) => {
      const reply = handle();
      await env.clock.sleep(2);
      return reply;
    },
  }),
  "with handlers that begin later": styled({
    handler: async (handle, env) => {
      await env.clock.sleep(1);
      const reply = handle();
      await Promise.resolve();
      return reply;
    },
  }),
  "that saves everything twice": styled({
    env: savingLike((real, state, snapshot) => {
      real.save(state, snapshot);
      real.save(state, snapshot);
    }),
  }),
  "that saves in chunks": styled({
    env: savingLike((real, state, snapshot) => {
      const bytes = state instanceof Uint8Array ? [state] : state;
      real.save(
        bytes.flatMap((part) => [part.subarray(0, 3), part.subarray(3)]),
        snapshot,
      );
    }),
  }),
  "that saves at each request, needed or not": styled({
    handler: (handle, env) => {
      env.persister.save(env.persister.readState(), env.persister.readSnapshot());
      return handle();
    },
  }),
  "whose messages use indices from 0": styled({
    send: (_, args) => shifted(args, -1),
    receive: (_, args) => shifted(args, 1),
  }),
  "whose fields have capitalised names": styled({
    send: (_, args) => renamed(args, capital),
    receive: (_, args) => renamed(args, small),
    reply: (_, reply) => renamed(reply, capital),
    takeReply: (_, reply) => renamed(reply, small),
  }),
  "whose messages contain encoded commands": styled({
    send: (_, args) =>
      withEntries(args, ({ term, command }) => ({ term, command: encode(command) })),
    receive: (_, args) =>
      withEntries(args, ({ term, command }) => ({ term, command: decode(command) })),
  }),
  "whose messages contain encoded entries": styled({
    send: (_, args) => withEntries(args, (entry) => JSON.stringify(entry)),
    receive: (_, args) => withEntries(args, (entry) => JSON.parse(entry as never) as unknown),
  }),
  "without inspect()": styled({ inspect: "none" }),
  "whose votedFor is -1 without a vote": styled({
    inspect: (view) => ({ ...copied(view), votedFor: view.votedFor ?? -1 }),
  }),
  "whose votedFor is null without a vote": styled({
    inspect: (view) => ({ ...copied(view), votedFor: view.votedFor ?? (null as never) }),
  }),
  "that sends pre-votes as RequestVote": styled({
    env: (env) => ({
      ...env,
      peers: env.peers.map((peer): typeof peer => ({
        ...peer,
        request: (method, args, onReply) => {
          const vote = args as { term: number };
          if (method === "RequestVote")
            peer.request(method, { ...vote, term: vote.term + 1, preVote: true }, () => {});
          peer.request(method, args, onReply);
        },
      })),
    }),
    handler: (handle, _env, _method, args, raft) =>
      (args as Fields).preVote === true
        ? { term: raft.getState().term, voteGranted: true }
        : handle(),
  }),
  "that sends additional heartbeats without log fields": styled({
    env: (env) => ({
      ...env,
      peers: env.peers.map((peer): typeof peer => ({
        ...peer,
        request: (method, args, onReply) => {
          const { term, leaderId } = args as Fields;
          if (method === "AppendEntries")
            peer.request(
              method,
              { term, leaderId, prevLogIndex: -1, prevLogTerm: -1, entries: null, alive: true },
              () => {},
            );
          peer.request(method, args, onReply);
        },
      })),
    }),
    handler: (handle, _env, _method, args, raft) => {
      const { alive, term } = args as unknown as { alive?: boolean; term: number };
      const present = raft.getState().term;
      return alive ? { term: present, success: present === term } : handle();
    },
  }),
  "that sometimes accepts only half of the entries": styled({
    receive: (method, args) => {
      const { entries, term } = args as { entries: unknown[]; term: number };
      return method === "AppendEntries" && entries.length > 1 && isHalved(entries.length, term)
        ? { ...(args as Fields), entries: entries.slice(0, entries.length >> 1) }
        : args;
    },
    handler: (handle, _env, method, args) => {
      const reply = handle() as Fields | undefined;
      const { entries, term, prevLogIndex } = args as {
        entries: unknown[];
        term: number;
        prevLogIndex: number;
      };
      const isPart =
        method === "AppendEntries" && entries.length > 1 && isHalved(entries.length, term);
      return isPart && reply?.success === true
        ? { ...reply, matchIndex: prevLogIndex + (entries.length >> 1) }
        : reply;
    },
    // The built-in Raft does not support matchIndex. Without a reply it resends the request.
    takeReply: (_, reply) => ((reply as Fields).matchIndex === undefined ? reply : undefined),
  }),
  "that resends the whole log after a conflict": styled({
    reply: (method, reply: { success?: boolean }) =>
      method === "AppendEntries" && reply.success === false
        ? { ...reply, conflictIndex: 0, conflictTerm: 0 }
        : reply,
  }),
  "whose RPCs have other names": ownNames(makeRaft),
};

/** Reports true for about a third of the requests, the same in each run. */
function isHalved(count: number, term: number): boolean {
  return (count * 7 + term) % 3 === 0;
}

function ownNames(make: MakeRaft): MakeRaft {
  return (env) => {
    const peers = env.peers.map((peer): typeof peer => ({
      call: (method, args) => peer.call(`Own${method}`, args),
      request: (method, args, onReply) => peer.request(`Own${method}`, args, onReply),
    }));
    const raft = make({ ...env, peers });
    const handlers = Object.fromEntries(
      Object.entries(raft.handlers).map(([method, handle]) => [`Own${method}`, handle]),
    );
    return {
      start: (command) => raft.start(command),
      getState: () => raft.getState(),
      snapshot: (index, snapshot) => raft.snapshot(index, snapshot),
      kill: () => raft.kill(),
      handlers,
      ...(raft.inspect === undefined ? {} : { inspect: () => raft.inspect!() }),
    };
  };
}

/** The smallest sample has the broadest tests: the first, the fifth and the ninth. */
const tests = [
  "TestBackup2B",
  "TestPersist22C",
  "TestFigure82C",
  "TestUnreliableChurn2C",
  "TestSnapshotCrashes2X",
  "TestSnapshotInstallUnCrash2D",
  "TestSnapshotAllCrash2D",
  "TestCrashesAtSaves2X",
  "TestRandomWeather2X",
  "TestClusterCrashes2X",
  "TestOldMessages2X",
];

describe("a Raft that resends the whole log after a conflict", () => {
  it("passes TestEconomy2X", async () => {
    const raft = styles["that resends the whole log after a conflict"]!;
    for (let seed = 1; seed <= 40; seed++) {
      const { outcome, failure } = await run("TestEconomy2X", raft, { seed, traceLevel: "none" });
      expect(`${seed} ${outcome}: ${failure?.reason ?? ""}`).toBe(`${seed} pass: `);
    }
  });
});

describe.each(Object.entries(styles))("a Raft %s", (_, raft) => {
  it.each(sample(tests, 3))("violates no invariant in %s", async (test) => {
    const { outcome, failure } = await run(test, raft, {
      seed: 5,
      checks: "race",
      traceLevel: "none",
    });
    expect(invariantOf(failure)?.reason ?? "no invariant is violated").toBe(
      "no invariant is violated",
    );
    expect(`${outcome}: ${failure?.reason ?? ""}`).toBe("pass: ");
  });
});
