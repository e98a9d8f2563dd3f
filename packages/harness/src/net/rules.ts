/**
 * Losses and delays of packets. The rules and constants are those of labrpc, the network of the
 * course. Only the latency is added: without it, messages would take no virtual time.
 */

/** The request or the reply of a call. */
export interface Packet {
  // The network settings at the time the call was made. Later changes do not affect the call.
  readonly reliable: boolean;
  readonly longDelays: boolean;
  /** Overrides `longDelays`. */
  readonly maxFailureMs?: number | undefined;
  readonly longReordering: boolean;
  /**
   * Returns an integer in [0, bound) that depends only on the seed, this packet and the purpose.
   */
  draw(purpose: number, bound: number): number;
}

/**
 * The delay in microseconds after which a packet is delivered, or `lose(delayUs)` if it is lost and
 * the call fails after the delay. Encoded as a single number to avoid an allocation.
 */
export type Transit = number;

export function lose(delayUs: number): Transit {
  return -1 - delayUs;
}

export function isLost(transit: Transit): boolean {
  return transit < 0;
}

export function delayOf(transit: Transit): number {
  return transit < 0 ? -1 - transit : transit;
}

const purposes = {
  unreachable: 1,
  shortDelay: 2,
  loss: 3,
  reorder: 4,
  reorderSpan: 5,
  reorderDelay: 6,
  latency: 7,
} as const;

const usPerMs = 1000;

/**
 * A call to an unreachable server fails within 7 s if long delays are enabled, otherwise within 100
 * ms.
 */
export function failToReach(packet: Packet): Transit {
  const { longDelays, maxFailureMs = longDelays ? 7000 : 100 } = packet;
  return lose(packet.draw(purposes.unreachable, maxFailureMs) * usPerMs);
}

/** An unreliable network delays requests, but not replies, by 0 to 26 ms. */
export function requestTransit(packet: Packet): Transit {
  if (packet.reliable) return latencyUs(packet);
  const heldUs = packet.draw(purposes.shortDelay, 27) * usPerMs;
  return isDropped(packet) ? lose(heldUs) : heldUs + latencyUs(packet);
}

/**
 * Long reordering delays two out of three replies by 200 to 2199 ms; short delays are more likely.
 */
export function replyTransit(packet: Packet): Transit {
  if (!packet.reliable && isDropped(packet)) return lose(0);
  if (!packet.longReordering || packet.draw(purposes.reorder, 900) >= 600) return latencyUs(packet);
  const span = 1 + packet.draw(purposes.reorderSpan, 2000);
  const heldMs = 200 + packet.draw(purposes.reorderDelay, span);
  return heldMs * usPerMs + latencyUs(packet);
}

/** An unreliable network loses one request in ten and one reply in ten. */
function isDropped(packet: Packet): boolean {
  return packet.draw(purposes.loss, 1000) < 100;
}

/** 50 to 549 µs, about the latency of a local RPC, and far below the 20 ms polls of the tester. */
function latencyUs(packet: Packet): number {
  return 50 + packet.draw(purposes.latency, 500);
}
