// Drives Delve, the debugger of Go, through its JSON-RPC interface.
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { createInterface } from "node:readline";
import { exitCodes, UserError } from "../terminal/exit-codes.ts";

export interface Frame {
  readonly file: string;
  readonly line: number;
  readonly function?: { readonly name: string };
}

/** A headless Delve that is attached to a process. It listens on loopback, for its own user. */
export class Delve {
  /** As `127.0.0.1:PORT`. */
  readonly address: string;
  readonly #server: ChildProcess;
  readonly #socket: Socket;
  readonly #replies: AsyncIterator<string>;

  /** Resolves when the process is stopped. Throws UserError. */
  static async attach(pid: number): Promise<Delve> {
    const args = ["--headless", "--listen=127.0.0.1:0", "--accept-multiclient", "--api-version=2"];
    // In a group of its own, because Ctrl-C in the client is to interrupt only `continue`.
    const server = spawn("dlv", ["attach", `${pid}`, ...args], { detached: true });
    // The input of this shell ends with this process, even if that is killed.
    const guard = spawn("/bin/sh", ["-c", `read line; kill -9 ${server.pid}`], {
      detached: true,
      stdio: ["pipe", "ignore", "ignore"],
    });
    server.once("exit", () => guard.kill());
    let output = "";
    const address = await new Promise<string>((resolve, reject) => {
      for (const stream of [server.stdout, server.stderr])
        stream.on("data", (data) => {
          output += data;
          const found = /listening at: (\S+)\n/.exec(output);
          if (found) resolve(found[1]!);
        });
      server.on("close", () => reject(failure(output)));
    });
    const socket = connect(Number(address.split(":")[1]), "127.0.0.1").on("error", () => {});
    const delve = new Delve(address, server, socket);
    // It listens before it has attached, and answers afterwards.
    await delve.#call("GetVersion", {}).catch(async () => {
      if (server.exitCode === null) await once(server, "close");
      throw failure(output.replace(/.*listening at.*\n/, ""));
    });
    return delve;
  }

  private constructor(address: string, server: ChildProcess, socket: Socket) {
    this.address = address;
    this.#server = server;
    this.#socket = socket;
    const lines = createInterface(socket).on("error", () => {});
    socket.on("close", () => lines.close());
    this.#replies = lines[Symbol.asyncIterator]();
  }

  async #call<Result>(method: string, parameters: object): Promise<Result> {
    this.#socket.write(JSON.stringify({ method: `RPCServer.${method}`, params: [parameters] }));
    const { value = '{"error":"it has ended"}' } = await this.#replies.next();
    const { result, error } = JSON.parse(value) as { result: Result; error: string | null };
    if (error) throw failure(error);
    return result;
  }

  /** Continues to the next breakpoint, and returns its goroutine; 0 for none. */
  async continue(): Promise<number> {
    type Result = { State: { currentGoroutine?: { id: number } } };
    const { State } = await this.#call<Result>("Command", { name: "continue" });
    return State.currentGoroutine?.id ?? 0;
  }

  /** Continues until a goroutine enters a function whose name matches a regular expression. */
  async continueInto(pattern: string, goroutine: number): Promise<void> {
    const { Funcs } = await this.#call<{ Funcs: string[] }>("ListFunctions", { Filter: pattern });
    await this.continueTo(
      Funcs.map((functionName) => ({ functionName })),
      goroutine,
    );
  }

  /** Continues until a goroutine reaches one of some functions or lines. */
  async continueTo(places: readonly ({ functionName: string } | Frame)[], goroutine: number) {
    const made: number[] = [];
    for (const place of places) {
      const Breakpoint = { ...place, Cond: `runtime.curg.goid == ${goroutine}` };
      await this.#call<{ Breakpoint: { id: number } }>("CreateBreakpoint", { Breakpoint }).then(
        (result) => made.push(result.Breakpoint.id),
        // An inlined function may have the address of another. A handler is never inlined.
        () => {},
      );
    }
    if (made.length > 0) await this.continue();
    for (const Id of made) await this.#call("ClearBreakpoint", { Id });
  }

  /** Returns the goroutines, the oldest first. */
  async goroutines(): Promise<readonly number[]> {
    const { Goroutines } = await this.#call<{ Goroutines: { id: number }[] }>("ListGoroutines", {});
    return Goroutines.map(({ id }) => id).toSorted((a, b) => a - b);
  }

  async stack(goroutine: number): Promise<readonly Frame[]> {
    const parameters = { Id: goroutine, Depth: 100 };
    return (await this.#call<{ Locations: Frame[] }>("Stacktrace", parameters)).Locations;
  }

  /** Makes a goroutine the current one of all clients. */
  async select(goroutine: number): Promise<void> {
    await this.#call("Command", { name: "switchGoroutine", goroutineID: goroutine });
  }

  async close(): Promise<void> {
    this.#socket.destroy();
    if (this.#server.kill("SIGKILL")) await once(this.#server, "exit");
  }
}

function failure(output: string): UserError {
  return new UserError(`replay: Delve cannot stop the run: ${output.trim()}`, exitCodes.notLoaded);
}
