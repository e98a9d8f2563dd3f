// Further shapes of a network, for tests of the simulator.
import type { ServerList } from "@raft-stress/timeline";
import { Links, partition } from "../../src/net/links.ts";

/** Returns two groups that have only the server `shared` in common. */
export function bridge(size: number, left: ServerList, shared: number, right: ServerList): Links {
  return partition(size, [...left, shared], [shared, ...right]);
}

/**
 * Each server reaches its `reach` neighbours on either side. With reach = size / 4, rounded, every
 * server sees a different majority.
 */
export function ring(order: ServerList, reach = 1): Links {
  const size = order.length;
  const position = positionsOf(order);
  return new Links(size, (from, to) => {
    const distance = Math.abs(position[from]! - position[to]!);
    return Math.min(distance, size - distance) <= reach;
  });
}

/** Each server reaches the one before and the one after it. */
export function chain(order: ServerList): Links {
  const position = positionsOf(order);
  return new Links(order.length, (from, to) => Math.abs(position[from]! - position[to]!) <= 1);
}

/** Every server reaches only the hub, and the hub reaches every server. */
export function star(size: number, hub: number): Links {
  return new Links(size, (from, to) => from === to || from === hub || to === hub);
}

/** Cuts all links to the server. Messages that it sends arrive. */
export function cutInbound(size: number, server: number): Links {
  return new Links(size, (from, to) => from === to || to !== server);
}

function positionsOf(order: ServerList): readonly number[] {
  const size = order.length;
  if (
    new Set(order).size !== size ||
    order.some((server) => !(Number.isInteger(server) && server >= 0 && server < size))
  ) {
    throw new RangeError(
      `an order of ${size} servers must contain each of 0 to ${size - 1} once, got ` +
        `${order.join(", ")}`,
    );
  }
  const positions: number[] = [];
  order.forEach((server, position) => {
    positions[server] = position;
  });
  return positions;
}
