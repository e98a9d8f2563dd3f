/** What only the network knows: where a request goes that never arrives, and who is down. */
export interface Endpoints {
  /** By the number of a ClientEnd, the name of the server that it is connected to. */
  readonly names: readonly (string | undefined)[];
  /** Oldest first. */
  readonly changes: readonly ServerChange[];
}

export interface ServerChange {
  readonly name: string;
  readonly server: number;
  readonly isUp: boolean;
  readonly event: number;
  readonly atMs: number;
}
