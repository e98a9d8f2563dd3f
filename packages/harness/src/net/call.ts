import { mix32, scale32 } from "@raft-stress/results";
import { machineName, type PacketDetail, TESTER } from "@raft-stress/timeline";
import { showValue, tracePacket } from "@raft-stress/timeline/trace-packet";
import { ImplementationError } from "../sim/errors.ts";
import { type EventAction, eventKinds, type Incarnation, SimEvent } from "../sim/sim-event.ts";
import type { Method } from "./methods.ts";
import type { ClientEnd, Network } from "./network.ts";
import { crashed, type NetworkServer } from "./network-server.ts";
import type { SecondArrival } from "./old-messages.ts";
import {
  delayOf,
  failToReach,
  isLost,
  type Packet,
  replyTransit,
  requestTransit,
  type Transit,
} from "./rules.ts";
import type { Translation } from "./translation.ts";
import { copiedBytes, copiedDigest, copyOverWire } from "./wire.ts";

const {
  request: requestKind,
  reply: replyKind,
  lost: lostKind,
  handlerPoll: pollKind,
} = eventKinds;

/** Inspects each request and reply that is about to arrive. */
export interface Interceptor {
  /**
   * Returns true to keep the message from arriving. The interceptor must then drop the call, or
   * schedule its event again, unless it holds the message for ever.
   */
  intercepts(call: Call): boolean;
}

/** While a handler runs, the network checks at this interval that its server still exists. */
const handlerPollUs = 100_000;

/**
 * One RPC. Uses one event, which is scheduled again for each stage: request in transit, handler
 * running, reply in transit or lost.
 */
export class Call implements EventAction, Packet {
  readonly event: SimEvent;
  private isReply = false;
  readonly method: Method;
  /** The call's sequence number within the run, starting at 1. */
  readonly number: number;
  /** The callee's copy of the arguments. */
  args: unknown;
  /** The observer's record of the call. */
  observed: object | undefined = undefined;
  /** Set instead of `observed` if the call is not an RPC exactly as in the paper. */
  translation: Translation | undefined = undefined;
  /** Set for a request that will arrive twice. */
  secondArrival: SecondArrival | undefined = undefined;
  readonly reliable: boolean;
  readonly longDelays: boolean;
  readonly maxFailureMs: number | undefined;
  readonly longReordering: boolean;
  protected readonly network: Network;
  readonly end: ClientEnd;
  private readonly caller: Incarnation | undefined;
  protected server: NetworkServer | undefined;
  private onReply: (reply: unknown) => void;
  /** The caller's copy of the reply. */
  private reply: unknown = undefined;
  private replyBytes = 0;
  /** When the request arrived. Set only if the handler returned a promise. */
  private arrivedUs = 0;

  /**
   * `args` is the callee's copy and `digest` its hash. `key` seeds the random draws for this call.
   */
  constructor(
    network: Network,
    end: ClientEnd,
    caller: Incarnation | undefined,
    method: Method,
    args: unknown,
    digest: number,
    key: number,
    onReply: (reply: unknown) => void,
  ) {
    const event = new SimEvent(requestKind, end.to, undefined, this);
    event.digest = digest;
    event.key = key;
    event.detail = method.number | (end.from << 8) | (end.to << 20);
    this.event = event;
    this.method = method;
    this.args = args;
    this.network = network;
    this.number = network.lastCall;
    this.end = end;
    this.caller = caller;
    this.onReply = onReply;
    this.server = network.server(end.to);
    this.reliable = network.reliable;
    this.longDelays = network.longDelays;
    this.maxFailureMs = network.maxFailureMs;
    this.longReordering = network.longReordering;
  }

  draw(purpose: number, bound: number): number {
    // The request and the reply must use different random draws.
    return scale32(mix32(this.event.key, this.isReply ? purpose + 64 : purpose), bound);
  }

  /** Sends the request. If `mayArrive` is false, the request is lost. */
  send(mayArrive: boolean): void {
    const { network, end } = this;
    if (network.simulation.trace.traceOn) this.trace("request", this.args);
    if (!end.enabled && network.starting.has(end.from)) this.hold(mayArrive);
    else this.transmit(mayArrive);
  }

  private hold(mayArrive: boolean): void {
    const { network, end } = this;
    network.starting.hold(end.from, () => {
      // The callee may have started since.
      this.server = network.server(end.to);
      this.transmit(mayArrive);
    });
  }

  private transmit(mayArrive: boolean): void {
    const { network, end } = this;
    const isReachable =
      end.enabled && this.server !== undefined && network.isOpen(end.from, end.to);
    let transit = isReachable ? this.decideTransit() : failToReach(this);
    if (network.usedOldMessages !== undefined && !isLost(transit))
      transit = network.usedOldMessages.requestTransit(this, transit);
    if (isLost(transit)) this.lose(delayOf(transit));
    else if (mayArrive) network.simulation.schedule(this.event, transit);
    else this.failAfterTimeout();
  }

  protected decideTransit(): Transit {
    return requestTransit(this);
  }

  run({ kind }: SimEvent): void {
    const { interceptor } = this.network;
    const isArrival = interceptor !== undefined && (kind === requestKind || kind === replyKind);
    if (isArrival && interceptor.intercepts(this)) return;
    switch (kind) {
      case requestKind:
        this.dispatch();
        return;
      case pollKind:
        if (this.cannotReply()) this.lose(0);
        else this.network.simulation.schedule(this.event, handlerPollUs);
        return;
      case replyKind:
        if (this.network.cutsInFlight && !this.network.isOpen(this.end.to, this.end.from))
          this.failAfterTimeout();
        else if (this.network.lostReply === this.number) this.failAfterTimeout();
        else this.deliverReply();
        return;
      default:
        this.deliverReply();
    }
  }

  /**
   * Returns the request or reply in transit. `isRecipientUp` is whether the process that it was
   * sent to is still running.
   */
  inTransit() {
    const { end, isReply } = this;
    return {
      isReply,
      from: isReply ? end.to : end.from,
      to: isReply ? end.from : end.to,
      value: isReply ? this.reply : this.args,
      isRecipientUp: (isReply ? this.caller : this.server?.incarnation)?.alive === true,
    };
  }

  release(crashed: Incarnation): void {
    if (this.caller !== crashed) return;
    this.onReply = ignoreReply;
    this.reply = undefined;
  }

  describe({ kind }: SimEvent): string {
    const link = `${this.method.name} ${machineName(this.end.from)} -> S${this.end.to}`;
    switch (kind) {
      case requestKind:
        return `request ${link} ${showValue(this.method.name, this.args)}`;
      case replyKind:
        return `reply to ${link} ${showValue(this.method.name, this.reply)}`;
      case lostKind:
        return `${link} fails`;
      default:
        return `${link} is still being handled`;
    }
  }

  /**
   * Passes the request to its handler. As in labrpc, it arrives even if the endpoint was disabled
   * after it was sent. In that case only the reply is lost.
   */
  private dispatch(): void {
    const { network, secondArrival } = this;
    if (secondArrival !== undefined)
      network.simulation.schedule(secondArrival.event, secondArrival.delayUs);
    if (network.cutsInFlight && !network.isOpen(this.end.from, this.end.to)) {
      this.failAfterTimeout();
      return;
    }
    const result = network.deliver(this.server!, this);
    if (result === crashed) this.lose(0);
    else if (result instanceof Promise) this.awaitHandler(result);
    else this.handled(result);
  }

  protected awaitHandler(result: Promise<unknown>): void {
    const { simulation } = this.network;
    this.event.kind = pollKind;
    this.arrivedUs = simulation.nowUs;
    simulation.schedule(this.event, handlerPollUs);
    const finished = (action: () => void) => {
      // If no poll is scheduled, the call has already failed.
      if (!simulation.queue.cancel(this.event)) return;
      try {
        action();
      } catch (thrown) {
        simulation.fail(thrown);
      }
    };
    result.then(
      (reply) => finished(() => this.handled(reply)),
      (thrown) =>
        finished(() => {
          // The handler of a crashed server may reject. labrpc ignores its result too.
          if (!this.server!.incarnation.alive) return this.lose(0);
          throw ImplementationError.of(this.end.to, `the handler of ${this.method.name}`, thrown);
        }),
    );
  }

  /** Sends the handler's result as the reply, unless the server was disconnected or removed. */
  protected handled(reply: unknown): void {
    this.isReply = true;
    if (this.cannotReply()) {
      this.lose(0);
      return;
    }
    try {
      this.reply = copyOverWire(reply, this.method.shapes.reply);
      this.replyBytes = copiedBytes;
    } catch (thrown) {
      throw ImplementationError.of(this.end.to, `the reply of ${this.method.name}`, thrown);
    }
    const digest = copiedDigest;
    const { network, observed } = this;
    this.translation?.handled(this.reply);
    if (network.simulation.trace.traceOn) this.trace("answer", this.reply);
    if (observed !== undefined) network.observer!.replySent(this.end.to, observed, this.reply);
    if (network.links !== undefined && !network.isOpen(this.end.to, this.end.from)) {
      this.failAfterTimeout();
      return;
    }
    const transit = replyTransit(this);
    if (isLost(transit)) {
      this.lose(delayOf(transit));
      return;
    }
    const { event } = this;
    event.kind = replyKind;
    event.digest = digest;
    event.owner = this.callerOwner();
    const extraUs = network.usedOldMessages?.replyDelayUs(this) ?? 0;
    network.simulation.schedule(event, transit + extraUs);
  }

  /** How long the handler has been running; undefined if it is not, or if it cannot reply. */
  get handlerRunningUs(): number | undefined {
    return this.event.kind === pollKind && !this.cannotReply()
      ? this.network.simulation.nowUs - this.arrivedUs
      : undefined;
  }

  /** Describes a call whose handler is still running. */
  describeUnanswered(): string {
    const { from, to } = this.end;
    return (
      `S${to} has not answered ${this.method.name} of ${machineName(from)}, which it received ` +
      `at ${(this.arrivedUs / 1e6).toFixed(3)} s`
    );
  }

  /**
   * Reports whether the endpoint was disabled, or the server was removed or replaced by a restart.
   */
  private cannotReply(): boolean {
    return !this.end.enabled || this.network.server(this.end.to) !== this.server;
  }

  /** Fails the call after a delay. */
  private lose(delayUs: number): void {
    const { event } = this;
    event.kind = lostKind;
    event.digest = 0;
    event.owner = this.callerOwner();
    // Release the payload now, because the delay may last seconds.
    this.args = undefined;
    this.reply = undefined;
    this.observed = undefined;
    this.network.simulation.schedule(event, delayUs);
  }

  /** Treats the message as lost, so that the call fails after a timeout. */
  failAfterTimeout(): void {
    this.lose(delayOf(failToReach(this)));
  }

  private callerOwner(): number {
    return this.caller === undefined ? TESTER : this.end.from;
  }

  private deliverReply(): void {
    const { reply, caller, network } = this;
    const { from } = this.end;
    const hasReply = this.event.kind === replyKind;
    const hooks = hasReply && caller !== undefined ? network.deliveries : undefined;
    if (hasReply) network.totalBytes += this.replyBytes;
    if (hooks !== undefined && caller!.alive) hooks.before(from, "reply", this.method.name);
    if (caller !== undefined && !caller.alive) return;
    if (hasReply && this.observed !== undefined) network.observer!.replyArrived(this.observed);
    else if (hasReply) this.translation?.resultArrived();
    if (network.simulation.trace.traceOn) this.trace(hasReply ? "reply" : "lost", reply);
    try {
      this.onReply(reply);
    } catch (thrown) {
      throw ImplementationError.of(from, `the reply callback of ${this.method.name}`, thrown);
    }
    if (hooks !== undefined && caller!.alive) hooks.after(from, "reply", this.method.name);
  }

  private trace(kind: PacketDetail["kind"], value: unknown): void {
    const { from, to } = this.end;
    const { network, number, method, translation } = this;
    if (translation !== undefined) translation.trace(kind, number, value);
    else
      tracePacket(
        network.simulation.trace,
        { kind, from, to, call: number, method: method.name },
        value,
      );
  }
}

export function ignoreReply(): void {}

/** A one-way message from `env.send`: a call that completes on arrival. */
export class OneWayCall extends Call {
  /** A one-way reply is subject to the same delays and losses as an RPC reply. */
  protected override decideTransit(): Transit {
    if (!this.translation!.isReply) return super.decideTransit();
    const transit = replyTransit(this);
    if (isLost(transit)) return transit;
    return transit + (this.network.usedOldMessages?.replyDelayUs(this) ?? 0);
  }

  protected override handled(): void {}

  protected override awaitHandler(result: Promise<unknown>): void {
    result.catch((thrown) => {
      if (!this.server!.incarnation.alive) return;
      const reply = this.translation!.isReply ? "the reply to " : "";
      const label = `the handler of ${reply}${this.method.name}`;
      this.network.simulation.fail(ImplementationError.of(this.end.to, label, thrown));
    });
  }
}
