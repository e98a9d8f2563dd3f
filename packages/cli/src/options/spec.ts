// What an option consists of, and the kinds of their values.
import { constants } from "node:os";
import { parseDuration } from "./durations.ts";

/** The claim that a failure rate is below `rate` with `confidence`, both in (0, 1). */
export interface Evidence {
  readonly rate: number;
  readonly confidence: number;
  readonly text: string;
}

/** `D` is the type of the default: undefined for an option without one. */
export interface OptionSpec<T, D = undefined> {
  readonly letter?: string;
  /** The letter of `--no-NAME`. */
  readonly oppositeLetter?: string;
  readonly sentence: string;
  /** If it is true, the help shows only `--no-NAME`. */
  readonly default?: D;
  /** The default as the help shows it. */
  readonly defaultText?: string;
  /** Undefined for an option without an argument. */
  readonly argument?: string;
  /** The value of an option that is given without its argument. */
  readonly bare?: string;
  /** Whether the value is the number of times that the option is given. */
  readonly isCounted?: boolean;
  /** Whether its values add up if it is given several times. Otherwise the last one counts. */
  readonly isList?: boolean;
  /** Completes the message "must be ...". */
  readonly expected: string;
  /** Returns undefined for an invalid value. */
  parse(text: string): T | undefined;
  /** Returns advice on an invalid value. */
  hint?(text: string): string;
}

type Rest<T, D> = Omit<Partial<OptionSpec<T, D>>, "expected" | "parse" | "sentence">;

export function value<T, D = undefined>(spec: OptionSpec<T, D>): OptionSpec<T, D> {
  return spec;
}

const textExpected = {
  ARGS: "arguments separated by spaces",
  CMD: "a command line",
  DIR: "the path of a directory",
  FILE: "the path of a file",
  LIST: "a list separated by commas",
  NAME: "a name",
  STEPS: "plan steps, as in a replay command",
  URL: "a URL such as redis://:PASSWORD@HOST:6379",
};

export function text(
  argument: keyof typeof textExpected,
  sentence: string,
  rest: Rest<string, undefined> = {},
): OptionSpec<string> {
  const parse = (given: string) => (given === "" ? undefined : given);
  return value({ argument, expected: textExpected[argument], parse, sentence, ...rest });
}

export function duration<D = undefined>(
  sentence: string,
  rest: Rest<number, D> = {},
  allowsZero = false,
): OptionSpec<number, D> {
  const least = allowsZero ? "" : " above zero";
  const expected = `a duration${least} with its unit, such as 90s, 2m or 8h`;
  const parse = (given: string) =>
    allowsZero && /^0(?:m?s)?$/.test(given) ? 0 : parseDuration(given);
  return value({ argument: "D", expected, parse, sentence, ...rest });
}

export function wholeNumber<D = undefined>(
  sentence: string,
  rest: Rest<number, D> = {},
): OptionSpec<number, D> {
  const parse = (given: string) => (/^0*[1-9]\d{0,14}$/.test(given) ? Number(given) : undefined);
  const expected = "a whole number of at least 1";
  return value({ argument: "N", expected, parse, sentence, ...rest });
}

/** The first choice is the default. */
export function choice<const T extends string>(
  choices: readonly [T, ...T[]],
  sentence: string,
): OptionSpec<T, T> {
  return value({
    argument: choices.join("|"),
    default: choices[0],
    expected: choices.join(" or "),
    parse: oneOf(...choices),
    sentence,
  });
}

export function evidence(sentence: string): OptionSpec<Evidence> {
  const expected = "a failure rate and a confidence such as 1%@95%";
  return value({ argument: "P@C", expected, parse: parseEvidence, sentence });
}

export function toggle(
  sentence: string,
  rest: Rest<boolean, boolean> = {},
): OptionSpec<boolean, boolean> {
  const parse = (given: string) =>
    /^(true|yes|on|1)$/.test(given) || (/^(false|no|off|0)$/.test(given) ? false : undefined);
  return { default: false, expected: "true or false", parse, sentence, ...rest };
}

function oneOf<const T extends string>(...choices: readonly T[]): (text: string) => T | undefined {
  return (text) => choices.find((choice) => choice === text);
}

/** Parses `1%@95%`. */
function parseEvidence(text: string): Evidence | undefined {
  const match = /^(\d{1,3}(?:\.\d{1,9})?)%@(\d{1,3}(?:\.\d{1,9})?)%$/.exec(text);
  if (!match) return undefined;
  const rate = Number(match[1]) / 100;
  const confidence = Number(match[2]) / 100;
  return rate > 0 && rate < 1 && confidence > 0 && confidence < 1
    ? { rate, confidence, text }
    : undefined;
}

const reporterNames = ["panel", "line", "json", "junit", "github", "markdown"] as const;
export type ReporterName = (typeof reporterNames)[number];

export function parseReporters(text: string): readonly ReporterName[] | undefined {
  const names = text.split(",").map(oneOf(...reporterNames));
  return names.every((name) => name !== undefined) ? names : undefined;
}

/** Parses `64MB` into bytes. Units are powers of 1024. */
export function parseSize(text: string): number | undefined {
  const match = /^(\d{1,9}(?:\.\d{1,3})?)(KB|MB|GB)$/i.exec(text);
  if (!match) return undefined;
  const bytes = Math.round(
    Number(match[1]) * 1024 ** (["KB", "MB", "GB"].indexOf(match[2]!.toUpperCase()) + 1),
  );
  return bytes >= leastLogBytes ? bytes : undefined;
}

/** The beginning and the end of a log, and the line between them, must fit. */
const leastLogBytes = 4096;

/** Parses `QUIT` or `SIGQUIT`. */
export function parseSignal(text: string): NodeJS.Signals | undefined {
  const name = `SIG${text.toUpperCase().replace(/^SIG/, "")}`;
  return Object.hasOwn(constants.signals, name) ? (name as NodeJS.Signals) : undefined;
}

/** Returns the default as the help shows it; undefined if there is none. */
export function defaultText(spec: OptionSpec<unknown, unknown>): string | undefined {
  if (spec.argument === undefined) return undefined;
  return spec.defaultText ?? (spec.default === undefined ? undefined : String(spec.default));
}

/** Returns an option's argument as the help shows it. */
export function argumentText(
  { argument, bare }: OptionSpec<unknown, unknown>,
  open = "<",
  close = ">",
): string {
  if (argument === undefined) return "";
  return bare === undefined ? ` ${open}${argument}${close}` : ` [${argument}]`;
}
