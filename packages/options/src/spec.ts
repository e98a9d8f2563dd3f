// The definition of an option, and the types of option values.

import { constants } from "node:os";
import type { RateClaim } from "@raft-stress/runner/settings";
import { formatDuration, parseDuration } from "@raft-stress/system/durations";
import bytes from "bytes";

/** `D` is the type of the default: undefined for an option without one. */
export interface OptionSpec<T, D = undefined> {
  readonly letter?: string;
  /** The short flag for `--no-NAME`. */
  readonly oppositeLetter?: string;
  readonly description: string;
  /** If the default is true, the help shows only `--no-NAME`. */
  readonly default?: D;
  /** The default as the help shows it. */
  readonly defaultText?: string;
  /** Undefined for an option without an argument. */
  readonly argument?: string;
  /** The value of an option that is given without its argument. */
  readonly bare?: string;
  /** Whether the value is the number of times that the option is given. */
  readonly isCounted?: boolean;
  /** Whether repeated values are combined into a list. Otherwise the last one wins. */
  readonly isList?: boolean;
  /** Completes the message "must be ...". */
  readonly expected: string;
  /** Returns undefined for an invalid value. */
  parse(text: string): T | undefined;
  /** The inverse of `parse`, for an option that printed commands include. Default: `String`. */
  format?(value: T): string;
  /** Returns advice on an invalid value. */
  hint?(text: string): string;
}

type Rest<T, D> = Omit<Partial<OptionSpec<T, D>>, "expected" | "parse" | "sentence">;

export function option<T, D = undefined>(spec: OptionSpec<T, D>): OptionSpec<T, D> {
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
  description: string,
  rest: Rest<string, undefined> = {},
): OptionSpec<string> {
  const parse = (given: string) => (given === "" ? undefined : given);
  return option({ argument, expected: textExpected[argument], parse, description, ...rest });
}

export function duration<D = undefined>(
  description: string,
  rest: Rest<number, D> = {},
  allowsZero = false,
): OptionSpec<number, D> {
  const minText = allowsZero ? "" : " above zero";
  const expected = `a duration${minText} with its unit, such as 90s, 2m or 8h`;
  const parse = (given: string) =>
    allowsZero && /^0(?:m?s)?$/.test(given) ? 0 : parseDuration(given);
  return option({ argument: "D", expected, parse, format: formatDuration, description, ...rest });
}

export function wholeNumber<D = undefined>(
  description: string,
  rest: Rest<number, D> = {},
): OptionSpec<number, D> {
  const parse = (given: string) => (/^0*[1-9]\d{0,14}$/.test(given) ? Number(given) : undefined);
  const expected = "a whole number of at least 1";
  return option({ argument: "N", expected, parse, description, ...rest });
}

/** The first choice is the default. */
export function choice<const T extends string>(
  choices: readonly [T, ...T[]],
  description: string,
): OptionSpec<T, T> {
  return option({
    argument: choices.join("|"),
    default: choices[0],
    expected: choices.join(" or "),
    parse: oneOf(...choices),
    description,
  });
}

/** Returns the values of an option that was defined with `choice`. */
export function choicesOf({
  argument,
}: OptionSpec<unknown, unknown>): readonly string[] | undefined {
  return argument?.includes("|") ? argument.split("|") : undefined;
}

export function rateClaim(description: string): OptionSpec<RateClaim> {
  const expected = "a failure rate and a confidence such as 1%@95%";
  return option({ argument: "P@C", expected, parse: parseRateClaim, description });
}

export function toggle(
  description: string,
  rest: Rest<boolean, boolean> = {},
): OptionSpec<boolean, boolean> {
  const parse = (given: string) =>
    /^(true|yes|on|1)$/.test(given) || (/^(false|no|off|0)$/.test(given) ? false : undefined);
  return { default: false, expected: "true or false", parse, description, ...rest };
}

function oneOf<const T extends string>(...choices: readonly T[]): (text: string) => T | undefined {
  return (text) => choices.find((choice) => choice === text);
}

/** Parses `1%@95%`. */
function parseRateClaim(text: string): RateClaim | undefined {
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
  // The library reads an unknown unit as bytes, as in `64M`.
  const size = /^\d{1,9}(?:\.\d{1,3})?[KMG]B$/i.test(text) ? bytes.parse(text)! : 0;
  return size >= minLogBytes ? size : undefined;
}

/** A truncated log must have room for its head, its tail and the truncation marker. */
const minLogBytes = 4096;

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

/** Returns the first clause of a description. */
export function summaryOf(description: string): string {
  return description.split(/[.:;](?: |$)/)[0]!;
}
