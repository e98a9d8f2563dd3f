// Translates the flags of `go test`. Commander would parse `-run` as -r -u -n.
import { joinFlags, splitFlags } from "@raft-stress/results/variation";
import { UserError } from "@raft-stress/system/exit-codes";

/** Flags that are options of raft-stress under another name. */
const renamed: Readonly<Record<string, string>> = {
  count: "--iter",
  timeout: "--timeout",
  tags: "--tags",
  race: "--race",
  failfast: "--bail",
  cover: "--coverage",
  coverprofile: "--coverprofile",
  shuffle: "--shuffle",
  vet: "--vet",
};

/** Flags that are passed to the test binary. */
const forwarded = ["run", "skip", "short", "parallel", "cpu", "fullpath"];

const withoutValue = ["race", "failfast", "cover", "short", "fullpath", "artifacts"];

/** Flags that are common in CI commands, with the reason why each has no effect here. */
const withoutEffect: Readonly<Record<string, string>> = {
  artifacts: "the files of a failed run are kept beside its log",
  covermode: "a profile counts the runs that reach each block",
  coverpkg: "the tests of a package cover only that package",
};

/** Unsupported flags, keyed by advice on what to use instead. */
const refused: Readonly<Record<string, string>> = {
  "use --json -, which has a line for each run": "json",
  "use raft-stress list --go DIR": "list",
  "use -o DIR": "outputdir",
  "use go test for benchmarks, fuzzing and profiles":
    "bench benchmem benchtime fuzz fuzztime fuzzminimizetime cpuprofile memprofile blockprofile " +
    "mutexprofile memprofilerate blockprofilerate mutexprofilefraction trace",
  "use go test for it": "asan msan exec work",
  "set it in GOFLAGS":
    "asmflags buildmode buildvcs compiler gccgoflags gcflags installsuffix ldflags linkshared " +
    "mod modcacherw modfile overlay pgo pkgdir toolexec trimpath",
};

/**
 * Go also accepts its flags with two dashes, but with two dashes these names refer to raft-stress's
 * own options.
 */
const ownOptions = ["timeout", "tags", "race", "coverprofile", "json", "exec"];
/** As options of raft-stress, these have no value. */
const ownToggles = ["shuffle", "vet"];

/** Splits an argument that may be a `go test` flag into its name and value. */
function parseFlag(word: string): { readonly name: string; readonly value: string | undefined } {
  const [, start, name = "", value] = /^(--?(?:test\.)?)(\w+)(?:=(.*))?$/s.exec(word) ?? [];
  const isOwn = ownOptions.includes(name) || (ownToggles.includes(name) && value === undefined);
  return { name: start === "--" && isOwn ? "" : name, value };
}

function isFalse(value: string): boolean {
  return /^(?:0|f|false)$/i.test(value);
}

/**
 * Replaces the `go test` flags in a command line with the equivalent options of raft-stress. Throws
 * UserError for a flag without an equivalent.
 */
export function translateGoTestFlags(
  argv: readonly string[],
  warn: (line: string) => void,
): readonly string[] {
  const translated: string[] = [];
  const args: string[] = [];
  const rest = [...argv];
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    const { name, value } = parseFlag(word);
    const [, option, given] = /^--(go|test-args)(?:=(.*))?$/s.exec(word) ?? [];
    const hasGo = translated.some((each) => /^--go(?:=|$)/.test(each));
    if (name === "args" || (word === "--" && hasGo && rest[0]?.startsWith("-")))
      args.push(...rest.splice(0));
    else if (word === "--") translated.push(word, ...rest.splice(0));
    else if (option === "test-args") args.push(...splitFlags(given ?? nextValue(word, rest)));
    // Commander would keep only the last --go, so pass later ones as positional paths.
    else if (option === "go" && hasGo) translated.push(`${given ?? nextValue(word, rest)}/`);
    else if (name === "v") translated.push(...(isFalse(value ?? "true") ? [] : ["-v"]));
    else if (Object.hasOwn(renamed, name) || forwarded.includes(name)) {
      const text = value ?? (withoutValue.includes(name) ? "true" : nextValue(word, rest));
      if (name === "vet" && text !== "off" && text !== "")
        throw new UserError(`-vet=${text} is a go test flag: set it in GOFLAGS`);
      if (isForwarded(name, text)) args.push(argumentOf(name, text));
      else translated.push(...optionOf(name, text));
    } else if (Object.hasOwn(withoutEffect, name)) {
      if (value === undefined && !withoutValue.includes(name)) nextValue(word, rest);
      warn(`-${name} has no effect: ${withoutEffect[name]}`);
    } else {
      const advice = Object.keys(refused).find((key) => refused[key]!.split(" ").includes(name));
      if (advice !== undefined) throw new UserError(`-${name} is a go test flag: ${advice}`);
      translated.push(word);
    }
  }
  return args.length === 0 ? translated : [`--test-args=${joinFlags(args)}`, ...translated];
}

/** With a seed for -shuffle, Go itself chooses the order. */
function isForwarded(name: string, value: string): boolean {
  return forwarded.includes(name) || (name === "shuffle" && /^[-+]?\d+$/.test(value));
}

function nextValue(flag: string, rest: string[]): string {
  if (rest.length === 0) throw new UserError(`${flag} needs a value`);
  return rest.shift()!;
}

function argumentOf(name: string, value: string): string {
  const isBare = withoutValue.includes(name) && value === "true";
  return isBare ? `-test.${name}` : `-test.${name}=${value}`;
}

function optionOf(name: string, value: string): readonly string[] {
  if (withoutValue.includes(name)) return isFalse(value) ? [] : [renamed[name]!];
  if (name === "shuffle" && value !== "on" && value !== "off")
    throw new UserError(`-shuffle must be on, off or a whole number, not '${value}'`);
  if (name === "shuffle") return value === "off" ? [] : ["--shuffle"];
  if (name === "count" && Number(value) > 1) return [`--iter=${value}`, `--repeat=${value}`];
  if (name === "vet") return value === "off" ? ["--no-vet"] : [];
  if (name === "tags" && value === "") return [];
  // In `go test`, a timeout of 0 means no limit.
  const isNoLimit = name === "timeout" && /^(?:0|(?:[0.]+(?:[nuµm]?s|m|h))+)$/.test(value);
  return [`${renamed[name]}=${isNoLimit ? "365d" : value}`];
}

/**
 * Extracts the test binary's arguments and some options from GOFLAGS, and returns a warning for
 * each other flag that corresponds to an option. The go tool reads the build flags itself.
 */
export function fromGoFlags(flags: ReadonlyMap<string, string>) {
  const all = [...flags].map(([name, value]) => [name.replace(/^test\./, ""), value] as const);
  const given = new Map(all);
  return {
    options: {
      ...(given.get("shuffle") === "on" && { shuffle: true }),
      ...(Number(given.get("count")) > 1 && { repeat: Number(given.get("count")) }),
      ...(given.get("vet") === "off" && { vet: false }),
    },
    args: all.flatMap(([name, value]) => (isForwarded(name, value) ? argumentOf(name, value) : [])),
    warnings: all
      .filter(([name]) => Object.hasOwn(renamed, name))
      .filter(([name]) => !["tags", "race", "count", ...ownToggles].includes(name))
      .map(([name]) => `-${name} in GOFLAGS does not apply: pass it on the command line`),
  };
}
