import { hasStep, mix32, type StepKind } from "@raft-stress/results";
import { tracePacket } from "@raft-stress/timeline/trace-packet";
import { ImplementationError } from "../sim/errors.ts";
import { randomKeys } from "../sim/random.ts";
import type { Incarnation } from "../sim/sim-event.ts";
import type { Simulation } from "../sim/simulation.ts";
import { Call, type Interceptor, ignoreReply, OneWayCall } from "./call.ts";
import { HttpAddresses } from "./http-addresses.ts";
import type { Links } from "./links.ts";
import { MessageReader } from "./message-reader.ts";
import { type Method, Methods } from "./methods.ts";
import { crashed, type DeliveryHooks, type NetworkServer } from "./network-server.ts";
import type { MessageObserver } from "./observer.ts";
import { OldMessages, type SentRequest } from "./old-messages.ts";
import { StartingServers } from "./starting-servers.ts";
import { Translation } from "./translation.ts";
import { copiedBytes, copiedDigest, copyOverWire, elementShapes } from "./wire.ts";

/** The caller's endpoint of a link, as in labrpc. Initially disabled. */
export interface ClientEnd {
  /** The calling server. A client uses a number that no server has. */
  readonly from: number;
  /** The server that is called. */
  readonly to: number;
  readonly link: Link;
  enabled: boolean;
}

/** An ordered pair of caller and callee. It stays the same when a server restarts. */
interface Link {
  /** Seeds the random draws for calls on this link. */
  key: number;
  /** Number of calls so far. */
  calls: number;
  /** Identifies the calls of this link in a seed. */
  readonly stepKind: StepKind;
}

/**
 * The simulated network. It behaves like labrpc, the network of the course: endpoints can be
 * disabled, servers can be removed, and calls and bytes are counted.
 *
 * Each message is copied, measured and hashed when it is sent, and arrives in a later event. For
 * example, if a leader changes `args.entries` after sending them, the follower still gets the
 * entries as they were.
 */
export class Network {
  reliable = true;
  longDelays = false;
  /** A call without a reply fails within this time. By default `longDelays` decides. */
  maxFailureMs: number | undefined = undefined;
  longReordering = false;
  /**
   * The open links, or undefined if all are open. A message needs an open link and an enabled
   * endpoint when it is sent.
   */
  links: Links | undefined = undefined;
  /**
   * Whether cutting a link also drops the messages in transit. Disabling an endpoint does not, as
   * in labrpc.
   */
  cutsInFlight = false;
  /** The backing field of `oldMessages`; undefined until a test uses it. */
  usedOldMessages: OldMessages | undefined = undefined;
  /** Set if a test crashes servers when messages are delivered. */
  deliveries: DeliveryHooks | undefined = undefined;
  /** Set if a test has rules for messages. */
  interceptor: Interceptor | undefined = undefined;
  /** The number of the latest call. */
  lastCall = 0;
  /** When the first message of the run was sent. */
  firstCallMs: number | undefined = undefined;
  /**
   * The number of calls, including those on disabled endpoints but excluding stand-alone replies.
   */
  totalCalls = 0;
  /** Encoded size of the arguments of all calls and of the delivered replies. */
  totalBytes = 0;
  readonly simulation: Simulation;
  /** Observes the messages between servers, if set. */
  readonly observer: MessageObserver | undefined;
  readonly reader: MessageReader;
  readonly starting: StartingServers;
  readonly addresses = new HttpAddresses();
  private readonly servers: (NetworkServer | undefined)[] = [];
  private readonly linksByName = new Map<string, Link>();
  private readonly methods: Methods;
  /** The number of the call whose reply an experiment drops. */
  readonly lostReply: number | undefined;
  private readonly seed: number;
  private closed = false;

  constructor(simulation: Simulation, observer?: MessageObserver) {
    this.simulation = simulation;
    this.observer = observer;
    this.reader = new MessageReader(simulation);
    this.starting = new StartingServers(simulation);
    this.methods = new Methods(simulation.methods, observer);
    for (const shape of elementShapes) shape.reset();
    const { without } = simulation.seed;
    this.lostReply = without !== undefined && "reply" in without ? without.reply : undefined;
    this.seed = mix32(mix32(randomKeys.network, simulation.seed.high), simulation.seed.low);
    simulation.random.onFork((variant) => {
      for (const link of this.linksByName.values()) link.key = mix32(link.key, variant);
    });
  }

  makeEnd(from: number, to: number): ClientEnd {
    return { from, to, link: this.link(from, to), enabled: false };
  }

  addServer(number: number, server: NetworkServer): void {
    this.servers[number] = server;
  }

  deleteServer(number: number): void {
    this.servers[number] = undefined;
  }

  server(number: number): NetworkServer | undefined {
    return this.servers[number];
  }

  /** Number of requests that the server has handled since it was added; 0 if there is none. */
  dispatched(number: number): number {
    return Math.ceil(this.servers[number]?.dispatched ?? 0);
  }

  /** Delays and duplicates messages. */
  get oldMessages(): OldMessages {
    this.usedOldMessages ??= new OldMessages(this, mix32(this.seed, randomKeys.oldMessages));
    return this.usedOldMessages;
  }

  /** Reports whether the link from -> to is open. */
  isOpen(from: number, to: number): boolean {
    return this.links === undefined || this.links.isOpen(from, to);
  }

  /** Makes all following calls fail immediately. */
  close(): void {
    this.closed = true;
  }

  /**
   * Calls `method` over `end`. `onReply` receives the reply, or undefined if the request or the
   * reply was lost. It is called in an event of the caller, and never after the caller has crashed.
   * Without `onReply`, a server sends a one-way message.
   */
  call(
    end: ClientEnd,
    caller: Incarnation | undefined,
    method: string,
    args: unknown,
    onReply: ((reply: unknown) => void) | undefined,
  ): void {
    if (typeof method !== "string")
      throw new TypeError(`a method name must be a string, got ${typeof method}`);
    const known = this.methods.find(method);
    const copy = copyOverWire(args, known.shapes.args);
    if (this.closed) {
      onReply?.(undefined);
      return;
    }
    if (!this.reader.isReady && this.starting.has(end.from)) {
      this.reader.whenReady(this.call.bind(this, end, caller, method, copy, onReply));
      return;
    }
    if (this.lastCall++ === 0) this.firstCallMs = this.simulation.nowMs;
    this.totalBytes += copiedBytes;
    // A call's delays and losses depend only on the seed, the link, and the call's sequence number
    // on that link.
    const { link } = end;
    const key = mix32(link.key, link.calls++);
    const isBetweenServers = caller !== undefined && !known.isOfService;
    if (isBetweenServers) known.isPaperRpc ??= this.reader.isPaperRpc(method, copy);
    if (onReply === undefined || (isBetweenServers && !known.isPaperRpc)) {
      this.sendTranslated(end, caller!, known, copy, key, onReply);
      return;
    }
    this.totalCalls++;
    const call = new Call(this, end, caller, known, copy, copiedDigest, key, onReply);
    if (isBetweenServers) call.observed = this.observer?.requestSent(end.from, known.kind, copy);
    call.send(!isBetweenServers || hasStep(this.simulation.seed, link.stepKind, link.calls));
  }

  private sendTranslated(
    end: ClientEnd,
    caller: Incarnation,
    method: Method,
    args: unknown,
    key: number,
    onReply: ((reply: unknown) => void) | undefined,
  ): void {
    const digest = copiedDigest;
    const message = this.reader.read(end.from, args, method.name);
    const translation = new Translation(this, end, method, message, onReply === undefined);
    const { isReply, isTargeted, isOneWay, name } = translation;
    const named = isTargeted ? { ...method, name } : method;
    const Kind = isOneWay ? OneWayCall : Call;
    const call = new Kind(this, end, caller, named, args, digest, key, onReply ?? ignoreReply);
    call.translation = translation;
    if (!isReply) this.totalCalls++;
    translation.sent(args);
    const isLeftOut = isReply && this.lostReply === call.number;
    call.send(!isLeftOut && hasStep(this.simulation.seed, end.link.stepKind, end.link.calls));
  }

  /** Passes a request to its handler, and returns the reply or a promise of it. */
  deliver(server: NetworkServer, request: SentRequest): unknown {
    const { end, number, method, observed, translation, args } = request;
    const { deliveries, observer } = this;
    const { incarnation } = server;
    const { from, to } = end;
    const packetKind = translation?.isReply && translation.isTargeted ? "reply" : "request";
    if (incarnation.alive) deliveries?.before(to, packetKind, method.name);
    if (!incarnation.alive) return crashed;
    if (this.simulation.trace.traceOn) {
      const packet = { kind: "arrival", from, to, call: number, method: method.name } as const;
      if (translation === undefined) tracePacket(this.simulation.trace, packet, args);
      else translation.trace("arrival", number, args);
    }
    if (observed !== undefined) observer!.requestArrived(to, observed);
    try {
      const reply =
        translation === undefined ? server.handle(method, args) : translation.deliver(server, args);
      if (incarnation.alive) deliveries?.after(to, packetKind, method.name);
      return reply;
    } catch (thrown) {
      // Ignore errors from a server that crashed in the handler.
      if (!incarnation.alive) return crashed;
      const handled = packetKind === "reply" ? `the reply to ${method.name}` : method.name;
      throw ImplementationError.of(to, `the handler of ${handled}`, thrown);
    }
  }

  private link(from: number, to: number): Link {
    const name = `${from} ${to}`;
    let link = this.linksByName.get(name);
    if (link === undefined) {
      link = { key: mix32(mix32(this.seed, from), to), calls: 0, stepKind: `${from}-${to}` };
      this.linksByName.set(name, link);
    }
    return link;
  }
}
