// Lines at which goroutines are delayed, in the syntax of --slow-lines: `start:raft.go:534=5ms@2`.
// runtime/library/runtime/lines.go applies the delays.

/**
 * When a goroutine is delayed: `before` the line, or `after` it has unlocked, started or awaited
 * something. With `start` the line is a go statement, and the new goroutine is delayed. With
 * `reply` it is an RPC of a lab. With `timer` it sleeps or sets a timer, and that timer is late.
 * The runtime numbers them in this order.
 */
export const phases = ["before", "after", "start", "reply", "timer"] as const;
type Phase = (typeof phases)[number];

export interface Line {
  /** The path of the file, or a suffix of that path. */
  readonly file: string;
  readonly line: number;
  readonly phase: Phase;
}

export interface SlowLine extends Line {
  /**
   * With 0, no time passes, but all other goroutines run until they block. If undefined, half of
   * the line's executions are delayed, by a duration derived from the seed.
   */
  readonly delayMs?: number | undefined;
  /** Delays only the nth execution of the line, counted across all goroutines of the process. */
  readonly visit?: number | undefined;
  /** With this, the seed chooses one execution from `visit` to `lastVisit`. */
  readonly lastVisit?: number | undefined;
  /** Delays only one in `rarity` executions of the line. */
  readonly rarity?: number | undefined;
  /** A hash of the line's source text, used to find the line again after the file is edited. */
  readonly anchor?: string | undefined;
}

const pattern = new RegExp(
  `^(?:(?<phase>${phases.join("|")}):)?(?<file>[^,;=]+\\.go):(?<line>[1-9]\\d{0,6})` +
    "(?:=(?:0|(?<delay>\\d{1,5}(?:\\.\\d{1,3})?)(?<unit>m?s)))?" +
    "(?:@(?:1/(?<rarity>[1-9]\\d{0,8})|(?<visit>[1-9]\\d{0,8})(?:-(?<last>[1-9]\\d{0,8}))?))?" +
    "(?:\\+(?<anchor>[\\da-f]{6}))?$",
);

/** Returns undefined if the text is not a list of slow lines. */
export function parseSlowLines(text: string): readonly SlowLine[] | undefined {
  const lines = text.split(",").map((word) => parseSlowLine(word.trim()));
  return lines.every((line) => line !== undefined) ? lines : undefined;
}

function parseSlowLine(word: string): SlowLine | undefined {
  const found = pattern.exec(word)?.groups;
  if (found === undefined) return undefined;
  const { phase = "before", file, line, delay = 0, unit, rarity, visit, last, anchor } = found;
  if (Number(last) < Number(visit)) return undefined;
  return {
    file: file!.replaceAll("\\", "/").replace(/^(?:\.\.?\/)+/, ""),
    line: Number(line),
    phase: phase as Phase,
    ...(word.includes("=") && { delayMs: Number(delay) * (unit === "s" ? 1000 : 1) }),
    ...(visit && { visit: Number(visit) }),
    ...(last && { lastVisit: Number(last) }),
    ...(rarity && { rarity: Number(rarity) }),
    ...(anchor && { anchor }),
  };
}

export function formatSlowLines(lines: readonly SlowLine[]): string {
  const words = lines.map(({ file, line, phase, delayMs, visit, lastVisit, rarity, anchor }) => {
    const delay = delayMs === undefined ? "" : delayMs === 0 ? "=0" : `=${delayMs}ms`;
    const visits = lastVisit ? `${visit}-${lastVisit}` : visit;
    const when = visit ? `@${visits}` : rarity ? `@1/${rarity}` : "";
    const start = phase === "before" ? "" : `${phase}:`;
    return `${start}${file}:${line}${delay}${when}${anchor ? `+${anchor}` : ""}`;
  });
  return words.join(",");
}

/** Reports whether a line of a run, which has a full path, matches the given one. */
export function isLine(found: Line, { file, line, phase }: Line): boolean {
  return found.line === line && found.phase === phase && `/${found.file}`.endsWith(`/${file}`);
}

/** Returns the shortest end of `path` that no other source has, or else all of it. */
export function uniqueSuffix(path: string, sources: readonly string[]): string {
  const others = sources.map((each) => each.replaceAll("\\", "/")).filter((each) => each !== path);
  const parts = path.split("/");
  const suffixes = parts.map((_, i) => parts.slice(-i - 1).join("/"));
  return suffixes.find((end) => !others.some((each) => each.endsWith(`/${end}`))) ?? path;
}

/** Chooses the delayed execution. The first and the last matter most, so each gets a quarter. */
export function withChosenVisit(line: SlowLine, random: number): SlowLine {
  const { visit = 1, lastVisit } = line;
  if (lastVisit === undefined) return line;
  const any = visit + (Math.floor(random / 4) % (lastVisit - visit + 1));
  return { ...line, visit: [visit, lastVisit][random % 4] ?? any, lastVisit: undefined };
}

/** Returns the value of RAFT_STRESS_LINES. */
export function encodeLines(lines: readonly SlowLine[]): string {
  const entries = lines.map(({ file, line, phase, delayMs, visit = 0, rarity = 0 }) => {
    const delay = [Number(delayMs !== undefined), Math.round((delayMs ?? 0) * 1e6)];
    return `${[phases.indexOf(phase), line, ...delay, visit, rarity, file].join(",")};`;
  });
  return entries.join("");
}

/** A line at which goroutines were preempted, with details of the last preemption there. */
export interface SwitchedLine extends Line {
  readonly lastSwitch: number;
  /** Which execution of the line was preempted last. */
  readonly visit: number;
  /** The delay of that switch, and of the longest one; 0 for a switch that takes no time. */
  readonly delayMs: number;
  readonly longestMs: number;
  readonly isLock: boolean;
  /** Whether it ran under `testing/synctest`, where no time can be added. */
  readonly isInBubble: boolean;
}
