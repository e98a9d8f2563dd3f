import type { Settings } from "../settings/settings.ts";
import type { SubjectType } from "../settings/subject-type.ts";

/**
 * What the runner and the subjects get from the command, in place of a terminal and a table of
 * options. Nothing else of the command is visible to them.
 *
 * For example, a subject that has found a slow line asks `commandLine.repeat` for the command that
 * shows it, and stores that text with its proof.
 */
export interface Frontend {
  readonly commandLine: CommandLine;
  readonly output: Notifier;
}

/** Returns the command that repeats the run of a seed. */
export type RepeatCommand = (test: string, seed: string, log?: string) => string;

/** Knows what settings mean together, and how a user types them. */
export interface CommandLine {
  subjectTypeOf(settings: Partial<Settings>): SubjectType;
  /** Returns the settings that define a run and are not defaults. A log records these. */
  recorded(settings: Partial<Settings>): Partial<Settings>;
  /** Describes the settings with which the same code has other runs. */
  differences(before: Partial<Settings>, after: Partial<Settings>): readonly Difference[];
  /** Returns a command of this program. Without words and settings, that is only its name. */
  format(words?: readonly string[], settings?: Partial<Settings>): string;
  /** Adds settings to a command. */
  extend(command: string, settings: Partial<Settings>): string;
  /** `directory` is the one that paths in the settings are relative to. */
  repeat(settings: Partial<Settings>, runs?: number, directory?: string): RepeatCommand;
  forLog(name: "logs" | "replay", log: string): string;
}

interface Difference {
  /** As in a sentence: `--timeout 5s`, or `no --timeout`. */
  readonly before: string;
  readonly after: string;
  /** Whether the setting asks for a check or a fault. */
  readonly isCheck: boolean;
}

/** Receives what the user should know at once. The results go to a `Reporter`. */
export interface Notifier {
  /** Progress or a warning. */
  notify(text: string): void;
  /** A line that belongs to the results, but is known before them. */
  print(text: string): void;
  /** What the tested code has printed outside a run's log. */
  relay(text: string): void;
  /** Work that follows the runs has begun, such as `shrinking TestA`. */
  startSearch(activity: string, budgetMs: number): Promise<SearchProgress>;
}

interface SearchProgress {
  update(stage: string, runs: number): void;
  stop(): void;
}
