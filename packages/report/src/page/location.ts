/** What the page shows. It is kept in the URL, so that a link can point to an event. */
export interface Route {
  /** The 1-based number of the cause. */
  readonly cause: number;
  /** Number of the selected event; undefined if there is none. */
  readonly event: number | undefined;
}

/** Parses `#cause=2&ev=310`. */
export function parseRoute(hash: string): Route {
  const parameters = new URLSearchParams(hash.replace(/^#/, ""));
  const numberOf = (name: string) => {
    const value = Number(parameters.get(name));
    return Number.isSafeInteger(value) && value > 0 ? value : undefined;
  };
  return { cause: numberOf("cause") ?? 1, event: numberOf("ev") };
}

export function formatRoute({ cause, event }: Route): string {
  const parameters = new URLSearchParams();
  if (cause !== 1) parameters.set("cause", String(cause));
  if (event !== undefined) parameters.set("ev", String(event));
  return `#${parameters}`;
}
