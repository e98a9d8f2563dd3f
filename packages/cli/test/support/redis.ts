import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import { until } from "./command.ts";

/** A Redis server of a test. */
export class TestRedis {
  readonly url: string;
  readonly #args: readonly string[];
  #server: ChildProcess;

  static async start(...args: readonly string[]): Promise<TestRedis> {
    const probe = createServer().listen(0, "127.0.0.1");
    await once(probe, "listening");
    const { port } = probe.address() as AddressInfo;
    probe.close();
    const redis = new TestRedis(port, args);
    await until(() => answers(port));
    return redis;
  }

  private constructor(port: number, args: readonly string[]) {
    this.url = `redis://127.0.0.1:${port}`;
    const portOption = args.includes("--tls-cert-file")
      ? ["--port", "0", "--tls-port"]
      : ["--port"];
    this.#args = [...portOption, String(port), "--bind", "127.0.0.1", "--save", "", ...args];
    this.#server = this.#start();
  }

  #start(): ChildProcess {
    return spawn("redis-server", this.#args, { stdio: "ignore" });
  }

  /** Kills the server and starts a new one without data. */
  async killAndRestart(): Promise<void> {
    this.#server.kill("SIGKILL");
    await once(this.#server, "exit");
    this.#server = this.#start();
    await until(() => answers(Number(new URL(this.url).port)));
  }

  stop(): void {
    this.#server.kill("SIGKILL");
  }
}

function answers(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(port, "127.0.0.1");
    socket.on("error", () => resolve(false));
    socket.on("connect", () => {
      socket.destroy();
      resolve(true);
    });
  });
}
