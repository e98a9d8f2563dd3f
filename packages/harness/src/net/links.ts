import type { ServerList } from "@raft-stress/timeline";

/**
 * The open links between the servers of a cluster, one for each direction of each pair. A request
 * from S1 to S2 uses the link 1 -> 2, its reply the link 2 -> 1. Immutable. The functions below
 * return common topologies.
 */
export class Links {
  readonly size: number;
  /** A flattened matrix, indexed by `from * size + to`. */
  readonly #open: readonly boolean[];

  /** `isOpen` reports whether messages from one server reach another. */
  constructor(size: number, isOpen: (from: number, to: number) => boolean) {
    this.size = size;
    this.#open = Array.from({ length: size * size }, (_, pair) =>
      isOpen(Math.floor(pair / size), pair % size),
    );
  }

  /** Links of callers that are not servers of the cluster are always open. */
  isOpen(from: number, to: number): boolean {
    const { size } = this;
    return from >= size || to >= size || this.#open[from * size + to]!;
  }

  /** Returns a copy in which the link from -> to is cut. */
  cut(from: number, to: number): Links {
    return new Links(this.size, (a, b) => this.isOpen(a, b) && !(a === from && b === to));
  }

  /** Lists the open links of each server: `S0 -> 1 2; S1 -> 0 2; S2 ->`. */
  toString(): string {
    const others = (from: number) =>
      Array.from({ length: this.size }, (_, to) => to).filter(
        (to) => to !== from && this.isOpen(from, to),
      );
    return Array.from({ length: this.size }, (_, from) =>
      [`S${from} ->`, ...others(from)].join(" "),
    ).join("; ");
  }

  /** Returns the links that are open in both. */
  and(other: Links): Links {
    return new Links(this.size, (from, to) => this.isOpen(from, to) && other.isOpen(from, to));
  }
}

/** All links are open. */
export function fullMesh(size: number): Links {
  return new Links(size, () => true);
}

/**
 * Servers of the same group reach each other. A server may be in several groups. A server in no
 * group is isolated.
 */
export function partition(size: number, ...groups: readonly ServerList[]): Links {
  return new Links(
    size,
    (from, to) => from === to || groups.some((group) => group.includes(from) && group.includes(to)),
  );
}

/** Cuts the links from the servers `from` to the servers `to`, but not those in reverse. */
export function oneWayCut(size: number, from: ServerList, to: ServerList): Links {
  return new Links(size, (a, b) => a === b || !(from.includes(a) && to.includes(b)));
}

/** Cuts all links from the server. It receives requests, but its replies are lost. */
export function cutOutbound(size: number, server: number): Links {
  return new Links(size, (from, to) => from === to || from !== server);
}
