/** The statistics that the lab's tester prints for a passing run. */
export interface LabLine {
  readonly seconds: number;
  readonly servers?: number;
  readonly rpcs?: number;
  readonly bytes?: number;
  readonly commands?: number;
}

/**
 * The meaning of unlabelled numbers, keyed by how many there are. Older testers do not print the
 * byte count.
 */
const bareNumbers: Readonly<Record<number, readonly (keyof LabLine)[]>> = {
  1: ["seconds"],
  4: ["seconds", "servers", "rpcs", "commands"],
  5: ["seconds", "servers", "rpcs", "bytes", "commands"],
};

const namedNumbers: readonly (readonly [keyof LabLine, RegExp])[] = [
  ["seconds", /time\s+([\d.]+)s/],
  ["servers", /#peers\s+(\d+)/],
  ["rpcs", /#RPCs\s+(\d+)/],
  ["commands", /#Ops\s+(\d+)/],
];

/**
 * Parses the last line of the form `  ... Passed --   3.1  3   54   13422    0`: seconds, servers,
 * RPCs, bytes, commands. Newer testers name the numbers (`time  3.1s #peers 3 #RPCs    54 #Ops
 * 0`).
 */
export function parseLabLine(text: string): LabLine | undefined {
  const rest = [...text.matchAll(/^.*\.\.\. Passed --(.*)$/gm)].at(-1)?.[1];
  if (rest === undefined) return undefined;
  const bare = rest.trim().split(/\s+/);
  const found = rest.includes("#")
    ? namedNumbers.map(([name, pattern]) => [name, pattern.exec(rest)?.[1]])
    : (bareNumbers[bare.length] ?? []).map((name, i) => [name, bare[i]]);
  const line = Object.fromEntries(found.map(([name, digits]) => [name, Number(digits)]));
  return Number.isFinite(line.seconds) ? (line as unknown as LabLine) : undefined;
}
