// Flags of `go build`. On the command line, a flag replaces the same one in GOFLAGS, so the values
// that raft-stress needs are added to the user's.

import { splitFlags } from "@raft-stress/results/variation";

/** The flags of `go build` that take a value, which may be the next argument. */
const flagsWithValue = new Set(
  (
    "C o p asmflags buildmode compiler covermode coverpkg exec gccgoflags gcflags installsuffix " +
    "ldflags mod modfile overlay pgo pkgdir tags toolexec"
  ).split(" "),
);

/** A pseudo-flag that makes `buildArguments` keep the debug information. */
const debugFlag = "debug information";

/** Flag values by name, without the leading dash. A flag given without a value maps to "true". */
export type Flags = ReadonlyMap<string, string>;

/** Separates the flags of `go build` or `go run` from the arguments after them. */
export function parseFlags(args: readonly string[]): { flags: Flags; rest: readonly string[] } {
  const flags = new Map<string, string>();
  let index = 0;
  for (; args[index]?.startsWith("-"); index++) {
    const [, name = "", value] = /^--?([^=]*)(?:=(.*))?$/s.exec(args[index]!)!;
    flags.set(name, value ?? (flagsWithValue.has(name) ? (args[++index] ?? "") : "true"));
  }
  return { flags, rest: args.slice(index) };
}

/** Returns the flags in the value of GOFLAGS. */
export function parseGoFlags(text: string): Flags {
  return parseFlags(splitFlags(text)).flags;
}

/**
 * Returns the build arguments for the given flags and additional tags. `defaults` are the flags in
 * GOFLAGS. Debug information is omitted, which halves the link time.
 */
export function buildArguments(
  given: Flags,
  defaults: Flags,
  tags: readonly string[] = [],
): readonly string[] {
  const flags = new Map(given);
  const current = (name: string) => given.get(name) ?? defaults.get(name) ?? "";
  const allTags = [...tags, ...current("tags").split(/[, ]/)].filter((tag) => tag !== "");
  if (allTags.length > 0) flags.set("tags", allTags.join(","));
  // Git refuses to read a checkout that another user owns, which breaks `go list` and `go build`
  // although `go test` works. The VCS stamp would also change the runs with each commit.
  if (current("buildvcs") !== "true") flags.set("buildvcs", "false");
  // Go's coverage tool does not read overlays.
  if ([...defaults.keys()].some((name) => name.startsWith("cover"))) flags.set("cover", "false");
  // The flags are embedded in the binary, so their length must stay constant. Otherwise the
  // addresses of variables would change.
  const strips = flags.delete(debugFlag) ? 0 : 1;
  const symbols = /(?:^|\s)--?s\b/.test(current("ldflags")) ? ` -s=${strips}` : "";
  flags.set("ldflags", `${current("ldflags")}${symbols} -w=${strips}`.trim());
  return [...flags].map(([name, value]) => (value === "true" ? `-${name}` : `-${name}=${value}`));
}

/** The flags that do not work in a simulation, each with the value that turns it off. */
const unsuitable = [
  // With PIE, types have different addresses in each process. WebAssembly does not have that mode.
  { name: "buildmode", on: "pie", off: "default", why: "runs would not be reproducible" },
  { name: "trimpath", on: "true", off: "false", why: "a failure could not be traced to its files" },
];

export function withoutUnsuitable(given: Flags, defaults: Flags): Map<string, string> {
  const flags = new Map(given);
  for (const { name, on, off } of unsuitable)
    if ((given.get(name) ?? defaults.get(name)) === on) flags.set(name, off);
  return flags;
}

/** Returns a warning for each flag in GOFLAGS that `withoutUnsuitable` disables. */
export function unsuitableIn(defaults: Flags): readonly string[] {
  return unsuitable
    .filter(({ name, on }) => defaults.get(name) === on)
    .map(({ name, on, why }) => {
      const flag = on === "true" ? `-${name}` : `-${name}=${on}`;
      return `${flag} in GOFLAGS is ignored, because with it ${why}`;
    });
}

/** Returns the flags for the options of a compilation. */
export function flagsOf(options: {
  tags: string | undefined;
  race?: boolean;
  debug?: boolean | undefined;
}): Flags {
  const flags = new Map<string, string>();
  if (options.debug) flags.set(debugFlag, "true");
  if (options.race) flags.set("race", "true");
  if (options.tags !== undefined) flags.set("tags", options.tags);
  return flags;
}
