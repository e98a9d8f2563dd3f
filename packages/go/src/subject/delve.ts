// Controls Delve, the Go debugger, through its JSON-RPC interface.
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { createInterface } from "node:readline";
import { exitCodes, UserError } from "@raft-stress/system/exit-codes";

export interface DelveFrame {
  readonly file: string;
  readonly line: number;
  readonly function?: { readonly name: string };
}

/**
 * A headless Delve attached to a process. It listens on loopback, and accepts only the same user.
 */
export class Delve {
  /** The address in the form `127.0.0.1:PORT`. */
  readonly address: string;
  readonly #server: ChildProcess;
  readonly #socket: Socket;
  readonly #replies: AsyncIterator<string>;

  /** Resolves when the process is stopped. Throws UserError. */
  static async attach(pid: number): Promise<Delve> {
    const args = ["--headless", "--listen=127.0.0.1:0", "--accept-multiclient", "--api-version=2"];
    // Runs in its own process group, because Ctrl-C in the client should interrupt only `continue`.
    const server = spawn("dlv", ["attach", `${pid}`, ...args], { detached: true });
    // This shell kills Delve when its stdin closes, which happens even if this process is killed.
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
      server.on("close", () => reject(delveError(output)));
    });
    const socket = connect(Number(address.split(":")[1]), "127.0.0.1").on("error", () => {});
    const delve = new Delve(address, server, socket);
    // Delve listens before it has attached, but answers only afterwards.
    await delve.#call("GetVersion", {}).catch(async () => {
      if (server.exitCode === null) await once(server, "close");
      throw delveError(output.replace(/.*listening at.*\n/, ""));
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
    if (error) throw delveError(error);
    return result;
  }

  /**
   * Continues to the next breakpoint. Returns the id of the goroutine that hit it, or 0 if none
   * did.
   */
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

  /** Continues until a goroutine reaches one of the given functions or lines. */
  async continueTo(
    locations: readonly ({ functionName: string } | DelveFrame)[],
    goroutine: number,
  ) {
    const breakpointIds: number[] = [];
    for (const location of locations) {
      const Breakpoint = { ...location, Cond: `runtime.curg.goid == ${goroutine}` };
      await this.#call<{ Breakpoint: { id: number } }>("CreateBreakpoint", { Breakpoint }).then(
        (result) => breakpointIds.push(result.Breakpoint.id),
        // An inlined function may share its address with another. Handlers are never inlined.
        () => {},
      );
    }
    if (breakpointIds.length > 0) await this.continue();
    for (const Id of breakpointIds) await this.#call("ClearBreakpoint", { Id });
  }

  /** Returns the goroutines, the oldest first. */
  async goroutines(): Promise<readonly number[]> {
    const { Goroutines } = await this.#call<{ Goroutines: { id: number }[] }>("ListGoroutines", {});
    return Goroutines.map(({ id }) => id).toSorted((a, b) => a - b);
  }

  async stack(goroutine: number): Promise<readonly DelveFrame[]> {
    const parameters = { Id: goroutine, Depth: 100 };
    return (await this.#call<{ Locations: DelveFrame[] }>("Stacktrace", parameters)).Locations;
  }

  /** Makes a goroutine the current one for all clients. */
  async select(goroutine: number): Promise<void> {
    await this.#call("Command", { name: "switchGoroutine", goroutineID: goroutine });
  }

  async close(): Promise<void> {
    this.#socket.destroy();
    if (this.#server.kill("SIGKILL")) await once(this.#server, "exit");
  }
}

function delveError(output: string): UserError {
  return new UserError(`replay: Delve cannot stop the run: ${output.trim()}`, exitCodes.notLoaded);
}
