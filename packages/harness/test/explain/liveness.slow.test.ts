import type { MakeRaft, Raft, RaftEnv } from "@raft-stress/raft/api";
import { symptomOf } from "@raft-stress/results";
import { describe, expect, it } from "vitest";
import { makeRaft } from "../../../raft/src/index.ts";
import type { Explanation } from "../../../results/src/failure/explanation.ts";
import { run } from "../support/runs.ts";

type Handler = Raft["handlers"][string];

interface Message {
  readonly [field: string]: unknown;
  readonly term?: unknown;
  readonly entries?: readonly unknown[];
}

/** Makes the built-in Raft with a changed environment or changed handlers. */
function faulty(
  change: (env: RaftEnv) => RaftEnv,
  wrap: (env: RaftEnv, name: string, handler: Handler) => Handler = (_, __, handler) => handler,
): MakeRaft {
  return (env) => {
    const raft = makeRaft(change(env));
    const handlers = Object.entries(raft.handlers).map(([name, handler]) => [
      name,
      wrap(env, name, handler),
    ]);
    return {
      start: (command) => raft.start(command),
      getState: () => raft.getState(),
      snapshot: (index, snapshot) => raft.snapshot(index, snapshot),
      kill: () => raft.kill(),
      inspect: () => raft.inspect!(),
      handlers: Object.fromEntries(handlers) as Raft["handlers"],
    };
  };
}

const same = (env: RaftEnv): RaftEnv => env;

type Request = RaftEnv["peers"][number]["request"];

/** Returns a change of the environment that replaces each peer's `request`. */
function sending(change: (request: Request, env: RaftEnv, to: number) => Request) {
  return (env: RaftEnv): RaftEnv => ({
    ...env,
    peers: env.peers.map((peer, to) => ({
      ...peer,
      request: change((...given) => peer.request(...given), env, to),
    })),
  });
}

async function explanationOf(test: string, raft: MakeRaft, seed = 1): Promise<Explanation> {
  const { failure } = await run(test, raft, { seed });
  expect(failure?.findings.explanation, failure?.reason).toBeDefined();
  return failure!.findings.explanation!;
}

describe("explains that a cluster has no leader", () => {
  it("because all election timers expire at the same time", async () => {
    const raft = faulty((env) => ({ ...env, random: { next: () => 0.5, int: (low) => low } }));
    const { sentence, facts, steps } = await explanationOf("TestInitialElection2A", raft);
    expect(sentence).toMatch(
      /^servers started elections within 5 ms of each other in (\d+) of \1 terms in the last 5.0 s/,
    );
    expect(facts).toEqual([]);
    expect(steps.filter(({ text }) => text.includes("sent RequestVote"))).toHaveLength(3);
  });

  it("because candidates ignore votes in replies of another term", async () => {
    const withTerm = (reply: Message, by: number) => ({
      ...reply,
      term: (reply.term as number) + by,
    });
    const raft = faulty(
      sending(
        (request) => (method, args, onReply) =>
          request(method, args, (reply) => {
            const isIgnored = method === "RequestVote" && reply !== undefined;
            onReply(isIgnored ? { ...withTerm(reply as Message, 1), voteGranted: false } : reply);
          }),
      ),
      (_, name, handler) =>
        name === "RequestVote" ? (args) => withTerm(handler(args) as Message, -1) : handler,
    );
    const { sentence, steps } = await explanationOf("TestInitialElection2A", raft);
    expect(sentence).toMatch(
      /^S\d did not lead term \d+, although it had received votes .* 3 of 3/,
    );
    expect(steps.at(-1)!.text).toMatch(/ of term 11 \(reply: term 10\)/);
  });

  it("because voters refuse every vote", async () => {
    const raft = faulty(same, (_, name, handler) =>
      name === "RequestVote"
        ? (args) => ({ ...(handler(args) as Message), voteGranted: false })
        : handler,
    );
    const { sentence } = await explanationOf("TestInitialElection2A", raft);
    expect(sentence).toMatch(
      /^S\d refused .*, although it had neither granted nor requested a vote in term /,
    );
  });

  it("because no server starts an election", async () => {
    const raft = faulty((env) => ({
      ...env,
      clock: { ...env.clock, setTimeout: () => ({}), now: () => env.clock.now() },
    }));
    const { sentence, facts } = await explanationOf("TestInitialElection2A", raft);
    expect([sentence, ...facts]).toEqual([
      "S0 has started no election for 5.0 s",
      "S0 is a follower in term 0 with an empty log",
    ]);
  });

  it("because servers wait for each other", async () => {
    // Handlers wait until the server's own requests for votes are answered.
    const raft: MakeRaft = (env) => {
      const own: Promise<unknown>[] = [];
      const peers = env.peers.map((peer) => ({
        ...peer,
        request: (method: string, args: unknown, onReply: (reply: unknown) => void) => {
          const reply = peer.call(method, args);
          if (method === "RequestVote") own.push(reply);
          void reply.then(onReply);
        },
      }));
      const random = { next: () => 0.5, int: (low: number) => low };
      return faulty(
        () => ({ ...env, peers, random }),
        (_, __, handler) => async (args) => {
          await Promise.all(own);
          return handler(args);
        },
      )(env);
    };
    const { sentence, steps } = await explanationOf("TestInitialElection2A", raft);
    expect(sentence).toMatch(/^S\d has not answered RequestVote of S\d for /);
    expect(steps[0]!.text).toMatch(/RequestVote/);
  });
});

describe("explains that followers do not catch up", () => {
  it("because one refuses all entries", async () => {
    const raft = faulty(same, ({ me }, name, handler) =>
      me === 2 && name === "AppendEntries"
        ? (args) => ({
            ...(handler(args) as Message),
            success: false,
            conflictIndex: 0,
            conflictTerm: 0,
          })
        : handler,
    );
    const { sentence, steps } = await explanationOf("TestBasicAgree2B", raft, 3);
    expect(sentence).toMatch(
      /^S2 rejects AppendEntries from S\d, the leader: \d+ times in the last \S+ s$/,
    );
    expect(steps[0]!.text).toMatch(/prevLogIndex \d+/);
    expect(steps[1]!.text).toMatch(/^S2 refused .* of term 1 \(reply: conflictIndex 0\)/);
  });

  it("because the leader sends only heartbeats", async () => {
    const raft = faulty(
      sending((request, { clock }, to) => (method, args, onReply) => {
        const hasEntries = ((args as Message).entries?.length ?? 0) > 0;
        if (to === 1 && hasEntries) clock.setTimeout(() => onReply(undefined), 5);
        else request(method, args, onReply);
      }),
    );
    const { sentence, facts } = await explanationOf("TestBasicAgree2B", raft, 2);
    expect(sentence).toMatch(
      /^S\d, the leader, has sent \d+ AppendEntries to S1 .*, all without entries$/,
    );
    expect(facts[0]).toMatch(/^S1 has an empty log, and .* ends at index 1 /);
  });

  it("because the leader sends no snapshot", async () => {
    const raft = faulty(
      sending((request, { clock }) => (method, args, onReply) => {
        if (method === "InstallSnapshot") clock.setTimeout(() => onReply(undefined), 5);
        else request(method, args, onReply);
      }),
    );
    const { sentence, facts } = await explanationOf("TestSnapshotInstall2D", raft);
    expect(sentence).toMatch(/^S\d, the leader, has sent no InstallSnapshot to S\d for /);
    expect(facts[0]).toMatch(/^S\d has a log that ends at .* a log that begins at /);
  });

  it("because a follower answers InstallSnapshot without installing the snapshot", async () => {
    const raft = faulty(same, (_, name, handler) =>
      name === "InstallSnapshot" ? (args) => ({ term: (args as Message).term }) : handler,
    );
    const { sentence, steps } = await explanationOf("TestSnapshotInstall2D", raft);
    expect(sentence).toMatch(/^S\d, the leader, has sent no InstallSnapshot/);
    expect(steps.map(({ text }) => text).join()).toMatch(/S\d answered S\d's InstallSnapshot/);
  });

  it("because a follower installs none of many snapshots", async () => {
    const raft = faulty(
      sending(
        (request) => (method, args, onReply) =>
          request(method, args, (reply) =>
            onReply(method === "InstallSnapshot" ? undefined : reply),
          ),
      ),
      (_, name, handler) =>
        name === "InstallSnapshot" ? (args) => ({ term: (args as Message).term }) : handler,
    );
    const { sentence, facts } = await explanationOf("TestSnapshotInstall2D", raft);
    expect(sentence).toMatch(/^S\d, the leader, has sent \d+ InstallSnapshot to S\d in /);
    expect(facts[0]).toMatch(/^S\d has a log that ends at .* a log that begins at /);
  });

  it("because nothing is delivered to the services", async () => {
    const raft = faulty((env) => ({ ...env, apply: () => Promise.resolve() }));
    const { sentence } = await explanationOf("TestBasicAgree2B", raft);
    expect(sentence).toBe(
      "S0 has applied no entries since it last started, although it has committed index 1",
    );
  });
});

it("explains too many bytes by the messages between two servers", async () => {
  const raft = faulty(
    sending((request) => (method, args, onReply) => {
      request(method, args, onReply);
      request(method, args, () => {});
    }),
  );
  const { failure } = await run("TestRPCBytes2B", raft);
  expect(failure?.cause).toBe("too many RPC bytes");
  expect(failure?.findings.explanation?.sentence).toMatch(
    /^expected at most 200000 bytes, got \d+ bytes\.$/,
  );
  expect(failure?.findings.explanation?.facts[0]).toMatch(
    /^S1 has sent \d+ AppendEntries to S0 .* 22 entries/,
  );
});

const styles = [
  ["with", (raft: Raft) => raft],
  ["without", ({ inspect: _, ...raft }: Raft) => raft],
] as const;

it.each(styles)("explains an old leader %s inspect() by a silence", async (_, expose) => {
  // A lost request blocks all heartbeats to its peer until the network reports the loss.
  const raft = faulty(
    sending((request) => {
      let isWaiting = false;
      return (method, args, onReply) => {
        if (method !== "AppendEntries") return request(method, args, onReply);
        if (isWaiting) return;
        isWaiting = true;
        request(method, args, (reply) => {
          isWaiting = false;
          onReply(reply);
        });
      };
    }),
  );
  const found = [];
  for (let seed = 1; seed <= 20; seed++) {
    const { failure } = await run("TestReElection2A", (env) => expose(raft(env)), { seed });
    if (failure?.cause === "a leader without a majority") found.push(failure?.findings.explanation);
  }
  expect(found.length).toBeGreaterThan(0);
  for (const explanation of found)
    expect(explanation?.sentence).toMatch(
      /^S\d, the leader of term \d+, sent nothing to (S\d) for \S+ m?s, while .* no reply .* \1$/,
    );
});

describe.each(styles)("a leader %s inspect() that gives up on a follower", (_, expose) => {
  const raft: MakeRaft = (env) =>
    expose(
      faulty(
        sending((request, { log }, to) => (method, args, onReply) => {
          const { entries = [], prevLogIndex } = args as Message;
          const isSkipped = method === "AppendEntries" && to === 1 && prevLogIndex !== 0;
          if (isSkipped) log("WARN", `giving up on S${to}`);
          else if (entries.length > 0) log("SEND", "replicating");
          if (!isSkipped) request(method, args, onReply);
        }),
      )(env),
    );

  it("is explained where it has skipped that follower, with what it logged", async () => {
    const { failure } = await run("TestBasicAgree2B", raft, { record: true, seed: 2 });
    const { sentence, steps } = failure!.findings.explanation!;
    const [lead] = failure!.findings.leads!;
    expect(sentence).toMatch(/^S\d, the leader.* sent (?:nothing|no AppendEntries) to S1 for /);
    expect(lead).toMatchObject({ basis: "progress", server: Number(sentence[1]) });
    expect(lead!.text).toMatch(/sent AppendEntries .*, and it sent none to S1$/);
    expect(failure!.context.atMs - lead!.atMs!).toBeGreaterThan(300);
    expect(steps.map(({ text }) => text)).toContain(`S${lead!.server} logged: giving up on S1`);
  });
});

it("explains a storm of refused requests by the leader that does not back up", async () => {
  const raft = faulty(
    sending((request) => (method, args, onReply) => {
      const send = () =>
        request(method, args, (reply) =>
          (reply as Message | undefined)?.success === false ? send() : onReply(reply),
        );
      send();
    }),
  );
  const { failure } = await run("TestRejoin2B", raft, { record: true });
  expect(symptomOf(failure)?.kind).toBe("eventStorm");
  expect(failure!.findings.explanation!.sentence).toMatch(
    /rejects .*, and S\d does not retry below /,
  );
  expect(failure!.findings.leads![0]!.text).toMatch(/received S\d's refusal of AppendEntries/);
});

it("explains a leader that has never accepted a command", async () => {
  const raft: MakeRaft = (env) => ({
    ...faulty(same)(env),
    start: () => ({ index: -1, term: -1, isLeader: false }),
  });
  const { sentence } = await explanationOf("TestBasicAgree2B", raft);
  expect(sentence).toMatch(/^S\d, the leader, has accepted no commands for/);
});
