// Reads the variables of a user's Raft that inspect() does not show, by their usual names. Those
// in closures and #private fields cannot be read.
import type { RaftOf, RunObserver } from "../sim/run-observer.ts";
import type { SimEvent } from "../sim/sim-event.ts";

/** Values by name: `nextIndex[2]`, `matchIndex[2]`, and the field of the election timer. */
export type Variables = ReadonlyMap<string, unknown>;

const indexName = /^_?(next|match)_?(?:Index|Idx|Indexes|Indices)$/i;
const timerName = /election_?(?:Deadline|Time|At|Reset|Due)|^deadline|last_?(?:Heard|Contact)/i;

/** Deep enough for `leader.nextIndex[2]` and `followers[2].nextIndex`. */
const maxDepth = 3;
/** A longer list is probably a log rather than a list with one element per server. */
const maxElements = 16;

function readVariables(raft: object | undefined): Variables {
  const found = new Map<string, unknown>();
  const visit = (owner: object, depth: number, outerIndex?: string, outerPeer?: string) => {
    for (const [key, value] of fieldsOf(owner)) {
      const index = indexName.exec(key)?.[1]?.toLowerCase() ?? outerIndex;
      const peer = /^\d+$/.test(key) ? key : outerPeer;
      if (index && peer && typeof value === "number") found.set(`${index}Index[${peer}]`, value);
      else if (depth === 1 && timerName.test(key)) found.set(key, value);
      else if (depth < maxDepth && key !== "env" && typeof value === "object" && value !== null)
        visit(value, depth + 1, index, peer);
    }
  };
  try {
    if (raft !== undefined) visit(raft, 1);
  } catch {
    // A proxy may throw.
  }
  return found;
}

/** Reports whether a change at a path of the timeline affects a variable. */
export function isPathOf(name: string, path: readonly string[]): boolean {
  const [, index, peer] = /^(next|match)Index\[(\d+)\]$/.exec(name) ?? [];
  if (index === undefined) return path.includes(name);
  const peers = path.flatMap((key) => /^\["?(\d+)"?\]$/.exec(key)?.[1] ?? []);
  const isNamed = path.some((key) => indexName.exec(key)?.[1]?.toLowerCase() === index);
  return isNamed && (peers.length === 0 || peers.includes(peer!));
}

/** Does not call getters, because they could change the run. */
function fieldsOf(owner: object): readonly (readonly [string, unknown])[] {
  if (owner instanceof Map)
    return owner.size > maxElements ? [] : Array.from(owner, ([key, value]) => [`${key}`, value]);
  const isList = Array.isArray(owner) || ArrayBuffer.isView(owner);
  if (isList && !((owner as unknown[]).length <= maxElements)) return [];
  return Object.keys(owner).map((key) => [
    key,
    Reflect.getOwnPropertyDescriptor(owner, key)?.value,
  ]);
}

/** A change of a variable's value in one event. */
export interface Write {
  readonly event: number;
  readonly atMs: number;
  readonly server: number;
  readonly name: string;
  readonly value: unknown;
}

/** Records the changes of the variables of all servers, event by event. */
export class WriteLog implements RunObserver {
  readonly #servers: number;
  readonly #writes: Write[] = [];
  readonly #latest: Variables[] = [];
  #raftOf: RaftOf | undefined;
  #event = 0;
  #atMs = 0;
  #owner = -1;

  constructor(servers: number) {
    this.#servers = servers;
  }

  attach(raftOf: RaftOf): void {
    this.#raftOf = raftOf;
  }

  begin({ timeUs, owner }: SimEvent): void {
    this.#event++;
    this.#atMs = timeUs / 1000;
    this.#owner = owner;
  }

  end(): void {
    // A test event may call into any server.
    for (let server = 0; server < this.#servers; server++) {
      if (this.#owner >= 0 && this.#owner !== server) continue;
      const variables = readVariables(this.#raftOf?.(server));
      for (const [name, value] of variables)
        if (!Object.is(value, this.#latest[server]?.get(name)))
          this.#writes.push({ event: this.#event, atMs: this.#atMs, server, name, value });
      this.#latest[server] = variables;
    }
  }

  /** Returns the last change of a variable up to an event; undefined if it cannot be read. */
  last(server: number, name: string, event: number): Write | undefined {
    return this.#writes.findLast(
      (write) => write.server === server && write.name === name && write.event <= event,
    );
  }

  /** Returns the changes of a server's election timer, oldest first. */
  timerWrites(server: number): readonly Write[] {
    return this.#writes.filter((write) => write.server === server && !write.name.endsWith("]"));
  }
}
