import type { Raft } from "@raft-stress/raft/api";

/** The adapter sets this key to the host name or URL of each server. */
const hostsKey = Symbol.for("raft-stress.hosts");
/** Names of the local machine. Servers that listen on different ports may all share it. */
const loopback: ReadonlySet<string> = new Set(["localhost", "127.0.0.1", "::1", "0.0.0.0", "::"]);
const maxListed = 3;

interface Binding {
  readonly server: number;
  readonly host: string;
  readonly port: number;
}

/**
 * Finds the server at the host and port of a URL. A server keeps its addresses while it is down.
 * For example, if S1 has listened on port 3000, `s1:3000` reaches it, and so does `localhost:3000`
 * if no other server has used that port.
 */
export class HttpAddresses {
  #names: readonly string[] = [];
  readonly #bindings = new Map<string, Binding>();
  /** The first request to each address that was refused. */
  readonly #refused = new Map<string, Binding>();

  /** The servers to which another one has sent a request. */
  readonly reached = new Set<number>();

  booted(raft: Raft): void {
    this.#names = Reflect.get(raft, hostsKey) ?? this.#names;
  }

  add(server: number, host: string, port: number): void {
    this.#bindings.set(`${server} ${host} ${port}`, { server, host: host.toLowerCase(), port });
  }

  /** Returns the server that `from` reaches at an address; undefined unless there is just one. */
  find(from: number, host: string, port: number): number | undefined {
    const servers = new Set<number>();
    for (const binding of this.#bindings.values())
      if (binding.port === port && this.#hasHost(binding, host)) servers.add(binding.server);
    if (servers.has(from)) return from;
    return servers.size === 1 ? [...servers][0] : undefined;
  }

  #hasHost(binding: Binding, host: string): boolean {
    if (loopback.has(host) || host === binding.host || host === `s${binding.server}`) return true;
    return host === this.#nameOf(binding.server);
  }

  #nameOf(server: number): string {
    const name = this.#names[server] ?? `s${server}`;
    return name.replaceAll(/^\w+:\/\/|[:/].*/g, "").toLowerCase();
  }

  noteRefused(from: number, host: string, port: number): void {
    const address = `${host}:${port}`;
    if (!this.#refused.has(address)) this.#refused.set(address, { server: from, host, port });
  }

  /** Returns a sentence for the report of a failure, if some address never belonged to a server. */
  notes(): readonly string[] {
    const unknown = [...this.#refused]
      .filter(([, { server, host, port }]) => this.find(server, host, port) === undefined)
      .map(([address]) => address);
    // If the servers find each other, the address is that of something outside the cluster.
    const isConnected = this.#names.filter((_, server) => !this.reached.has(server)).length < 2;
    if (unknown.length === 0 || (isConnected && this.reached.size > 0)) return [];
    const known = [...this.#bindings.values()].map(
      ({ server, port }) => `${this.#nameOf(server)}:${port}`,
    );
    const advice =
      known.length === 0
        ? "no server has called listen(): start the HTTP server in makeRaft"
        : `the servers listen on ${known.join(", ")}: correct the URLs, or give the adapter hosts`;
    const more = unknown.length > maxListed ? ` and ${unknown.length - maxListed} more` : "";
    const addresses = unknown.slice(0, maxListed).join(", ") + more;
    return [`HTTP requests to ${addresses} were refused; ${advice}`];
  }
}
