import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";

/** A proxy on loopback for a server on loopback, which fails as networks do. */
export class FaultyProxy {
  url = "";
  readonly #sockets = new Set<Socket>();
  readonly #server = createServer();
  /** What waits for the end of a silence. */
  #held: (() => void)[] | undefined;
  #isRefusing = false;

  static async start(target: string): Promise<FaultyProxy> {
    const proxy = new FaultyProxy();
    const url = new URL(target);
    proxy.#server.on("connection", (client) => proxy.#join(client, Number(url.port)));
    await once(proxy.#server.listen(0, "127.0.0.1"), "listening");
    proxy.url = `${url.protocol}//127.0.0.1:${(proxy.#server.address() as AddressInfo).port}`;
    return proxy;
  }

  #join(client: Socket, port: number): void {
    if (this.#isRefusing) {
      client.destroy();
      return;
    }
    const server = connect(port, "127.0.0.1");
    this.#forward(client, server);
    this.#forward(server, client);
  }

  #forward(from: Socket, to: Socket): void {
    const pass = (action: () => void) => (this.#held ? this.#held.push(action) : action());
    this.#sockets.add(from);
    from.setNoDelay().on("error", () => {});
    from.on("data", (data) => pass(() => to.write(data)));
    from.on("close", () => pass(() => to.end()));
  }

  /** Delays all bytes until `restore`, as TCP does while packets are lost. */
  silence(): void {
    this.#held ??= [];
  }

  /** Ends all connections, and refuses new ones until `restore`. */
  refuse(): void {
    this.#isRefusing = true;
    for (const socket of this.#sockets) socket.destroy();
    this.#sockets.clear();
  }

  /** Loses all further bytes of the open connections, like a firewall that has forgotten them. */
  forget(): void {
    for (const socket of this.#sockets) socket.removeAllListeners("data");
  }

  restore(): void {
    const held = this.#held ?? [];
    this.#held = undefined;
    this.#isRefusing = false;
    for (const action of held) action();
  }

  stop(): void {
    this.refuse();
    this.#server.close();
  }
}
