import { posix } from "node:path";
import type { Report } from "../../run/reader.ts";
import { RefusedDials } from "../../run/refused-dials.ts";
import type { RunEnd, StopReason } from "../../run/runner.ts";
import { SwitchCollector } from "../../run/switches.ts";
import type { InstancePool } from "./instances.ts";
import type { WasmMachine } from "./machine.ts";
import type { GoProcess } from "./process.ts";
import { type CallName, flagFields, numberFields } from "./protocol.ts";

/** Connects a run with the code outside the simulation. */
export interface RunObserver {
  /** Called with the output of all processes. The bytes are valid only during the call. */
  write(bytes: Uint8Array): void;
  /** Called with each report. If it returns true, the process panics at that place. */
  report(report: Report, virtualMs: number, event: number): boolean;
  /** Called with all or part of each execution record. */
  note(bytes: Buffer, virtualMs: number, event: number): void;
  /** Returns the classes of records that a timeline needs in an event. */
  wantedNotes(event: number): number;
  /** Returns the program at a real path, or why a test that starts it needs real time. */
  programAt(path: string): InstancePool | string;
  /** Returns when the run's directory has the files beyond the module. */
  addProject(): void;
}

/** Ends a run from within a call. */
export class StopRun extends Error {
  readonly reason: StopReason;
  readonly whyRealTime: string | undefined;

  constructor(reason: StopReason, whyRealTime?: string) {
    super(reason);
    this.reason = reason;
    this.whyRealTime = whyRealTime;
  }
}

/** Executes the calls that the processes of a run make; see protocol.ts. */
export class HostCalls {
  /** Whether a report has shown that an invariant is violated. */
  isViolated = false;
  /**
   * An event begins with each report, and when a goroutine gets the processor. The turns of the
   * running process are added when it returns to the host.
   */
  events = 0;
  readonly #machine: WasmMachine;
  readonly #perEncodedByteNs: number;
  readonly #observer: RunObserver;
  readonly #switches = new SwitchCollector();
  readonly #dials = new RefusedDials();
  /** The stacks at the first failure, and whether output goes there instead of to the log. */
  #stacks = "";
  #collectsStacks = false;
  /** The latest number of each name; see `RaftStressNumberOf` in hooks_linux.go. */
  readonly #numbers = new Map<string, number>();
  #lastNumber = 0;
  /** Why a program could not be started. The process sends its stack next. */
  #whyNotStarted = "";

  constructor(machine: WasmMachine, perEncodedByteNs: number, observer: RunObserver) {
    this.#machine = machine;
    this.#perEncodedByteNs = perEncodedByteNs;
    this.#observer = observer;
  }

  /** Returns the result of a call, if it has one. Without a name, the bytes are output. */
  handle(process: GoProcess, name: CallName | undefined, bytes: Buffer): number | undefined {
    const machine = this.#machine;
    const { sockets, clock } = machine;
    const handle = process.state.get(numberFields.handle);
    switch (name) {
      case "text":
        return void this.report(process, bytes.toString());
      case "encoded":
        return void process.spend(handle * this.#perEncodedByteNs);
      case "spend":
        return void process.spend(handle);
      case "note":
        return void this.#observer.note(
          Buffer.from(bytes),
          clock.elapsedMs,
          this.#eventOf(process),
        );
      case "wantedNotes":
        return this.#observer.wantedNotes(this.#eventOf(process));
      case "event":
        return this.#eventOf(process);
      case "switch":
        return void this.#switches.add(bytes.toString(), clock.elapsedMs, this.#eventOf(process));
      case "realTime":
        throw new StopRun("unsimulated", this.#whyNotStarted + bytes.toString());
      case "heading":
        return void this.#printHeading(process, bytes.toString());
      case "beginStacks":
      case "endStacks":
        if (name === "endStacks") machine.printServerStacks();
        this.#collectsStacks = name === "beginStacks";
        return undefined;
      case "numberOf":
        return this.#numberOf(process, bytes.toString());
      case "setName":
        process.name = bytes.toString();
        return 0;
      case "start":
        return this.#start(process, bytes.toString());
      case "wait":
        return machine.wait(handle, process.waker());
      case "kill":
        return machine.kill(process, handle);
      case "listen":
      case "dial":
        return sockets[name](process.pid, bytes.toString("latin1"));
      case "accept":
        return sockets.accept(handle, process.waker());
      case "read":
        return sockets.read(handle, bytes, process.waker());
      case "write":
        return sockets.write(handle, bytes);
      case "close":
        return sockets.close(handle);
      case "sources":
        return bytes.write(machine.sources[handle]!);
      case "refused":
      case "listening":
        this.#dials.add(bytes.toString(), name === "listening");
        return 0;
      default:
        return void this.#print(bytes);
    }
  }

  result(): Pick<RunEnd, "switches" | "pollingLoops" | "stacks" | "lastEvent" | "refusedDials"> {
    const stacks = this.#stacks !== "" && { stacks: this.#stacks };
    const refusedDials = this.#dials.addresses;
    return { ...this.#switches.result(), ...stacks, lastEvent: this.events, refusedDials };
  }

  #eventOf({ state }: GoProcess): number {
    return this.events + state.get(numberFields.turns);
  }

  report(process: GoProcess, report: Report): void {
    this.events++;
    if (typeof report === "string") this.#switches.onTextReport(report);
    const { elapsedMs } = this.#machine.clock;
    if (!this.#observer.report(report, elapsedMs, this.#eventOf(process))) return;
    this.isViolated = true;
    process.state.setFlag(flagFields.isViolated, true);
  }

  #print(bytes: Buffer): void {
    if (this.#collectsStacks) this.#stacks += bytes.toString();
    else this.#observer.write(bytes);
  }

  #printHeading(process: GoProcess, kind: string): void {
    const isCrash = kind === "CRASH";
    // A crash of the test's own process gets no heading, so that it looks as under go test.
    if (!isCrash || (process.number > 0 && !process.hasCrashed))
      this.#print(Buffer.from(process.heading(kind)));
    process.hasCrashed ||= isCrash;
  }

  #numberOf(process: GoProcess, name: string): number {
    if (process.number === 0 || !this.#numbers.has(name))
      this.#numbers.set(name, ++this.#lastNumber);
    return this.#numbers.get(name)!;
  }

  /** Executes a request of `raftStressStart` in exec_js.go. Returns the pid, or -1. */
  #start(parent: GoProcess, request: string): number {
    const [paths = [], args = [], variables = []] = request
      .split("\x01")
      .map((list) => list.split("\0").slice(0, -1));
    const directory = parent.files.resolve(paths[0] || ".");
    const program = this.#observer.programAt(
      this.#machine.tree.realPath(posix.resolve(directory, paths[1]!)),
    );
    const environment = Object.fromEntries(variables.map((each) => each.split(/=(.*)/s, 2)));
    const started =
      typeof program === "string"
        ? program
        : this.#machine.start(parent, { program, args, environment, directory });
    if (typeof started === "number") return started;
    this.#whyNotStarted = started;
    return -1;
  }
}
