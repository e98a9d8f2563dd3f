import type { Clerk, ClerkEnv, RaftBelow, Server, ServerEnv } from "@raft-stress/kv/api";
import type { ApplyMessage } from "@raft-stress/raft/api";

/*
 * A key/value service that executes no operation. The comments marked 3A and 3B describe what is
 * missing for each part of the lab; raft-stress help key-value is a tutorial. There is a
 * server on each Raft server, and a clerk for each client.
 *
 * setTimeout and Math.random use simulated time and randomness during a run, so every run can be
 * repeated from its seed. console.log and env.log write to the trace of the run.
 */

/** Called at the first boot of a server and after every restart. */
export const makeServer = (env: ServerEnv): Server => new MyServer(env);
/** Called once for each client. */
export const makeClerk = (env: ClerkEnv): Clerk => new MyClerk(env);

interface Operation {
  type: "get" | "put" | "append";
  key: string;
  value: string;
  // 3A: identify the operation, so that a server does not execute it twice when the clerk repeats
  // it: a number for the client, and one for its operation.
}

interface Reply {
  error: "OK" | "ErrWrongLeader";
  value: string;
}

class MyClerk implements Clerk {
  readonly env: ClerkEnv;

  constructor(env: ClerkEnv) {
    this.env = env;
  }

  get(key: string): Promise<string> {
    return this.execute({ type: "get", key, value: "" });
  }

  async put(key: string, value: string): Promise<void> {
    await this.execute({ type: "put", key, value });
  }

  async append(key: string, value: string): Promise<void> {
    await this.execute({ type: "append", key, value });
  }

  /** 3A: call the servers until one has executed the operation, and remember the leader. */
  async execute(operation: Operation): Promise<string> {
    const call = this.env.servers[0]!.call("Execute", operation);
    const reply = (await call) as Reply | undefined; // undefined: request or reply was lost
    return reply?.value ?? "";
  }
}

class MyServer implements Server {
  readonly env: ServerEnv;
  readonly raft: RaftBelow;
  /** RPC handlers. Clerks call them with `env.servers[i].call(name, args)`. */
  readonly handlers = { Execute: (operation: Operation) => this.execute(operation) };

  constructor(env: ServerEnv) {
    this.env = env;
    // 3B: first restore the state from `env.persister.readSnapshot()`.
    this.raft = env.startRaft((message) => this.apply(message));
  }

  /**
   * 3A: propose the operation with `this.raft.start(operation)`, and reply when `apply` gets it.
   * Reply ErrWrongLeader if this server is not the leader, or if another operation is committed at
   * its index. Reads go through Raft, too: another leader may have committed newer writes.
   */
  execute(operation: Operation): Reply | Promise<Reply> {
    this.env.log("INFO", `${operation.type} ${operation.key} is not executed`);
    return { error: "ErrWrongLeader", value: "" };
  }

  /** Called with each committed operation, in the order of the log. */
  apply(message: ApplyMessage): void {
    // 3A: execute the operation of a message with type "command", unless it was executed before.
    // 3B: replace the state by that of a message with the type "snapshot". When
    // `env.persister.stateSize()` reaches `env.maxRaftState`, call `this.raft.snapshot()`.
    this.env.log("CMIT", `a ${message.type} up to index ${message.index}`);
  }

  /** Called when the server crashes. Pending calls must end. */
  kill(): void {}
}
