import type { Build } from "@raft-stress/engine/build/instrumentation";
import type { FinishedCommand, OpenRequest, Subject, Suggestion } from "@raft-stress/runner";
import type { TestInfo } from "@raft-stress/runner/jobs";
import type { LogOrigin } from "@raft-stress/runner/results";
import type { SettingName, Settings } from "@raft-stress/runner/settings";
import type { CompiledTests } from "../compile.ts";
import type { GoRunner } from "../go-runner.ts";
import type { TestKind } from "../kind/test-kind.ts";
import type { OpenedKind } from "./opened-kind.ts";
import type { GoSettings } from "./subject-type.ts";
import type { TrialFailures } from "./trial-failures.ts";
import type { VirtualRuns } from "./virtual-runs.ts";

/**
 * Brings a `TestKind` into the command. The plugin itself only reads sources, and imports little,
 * because every command may ask it. A package on the virtual clock proceeds from `load` to a
 * `LoadedKind`, and from there to an `OpenedKind`.
 *
 * For example, `list` gets the tests of part X from the plugin of labs, without compiling anything.
 */
export interface KindPlugin extends Pick<Subject, "suggestForGap"> {
  /** The tests that raft-stress adds to the package in a directory. */
  addedTests(directory: string): readonly TestInfo[];
  /** The options that have an effect in any package with such tests. */
  readonly options?: readonly SettingName[];
  /** Whether all tests of these packages are of this kind, even in real time. */
  ownsAll?(build: Pick<Build, "packages">): boolean;
  /** Present if the added tests need the native engine. */
  readonly nativeOnly?: {
    /** Reports that they are skipped. Throws UserError if no selected test is left. */
    skip(
      directory: string,
      why: string,
      selected: readonly TestInfo[],
      omit: (line: string) => void,
    ): void;
    /** What to do if the package's own test binary does not start. */
    readonly advice: string;
  };
  /** Returns the next command after clean runs: its own suggestion, or else `inner`. */
  suggest(session: FinishedCommand, inner: Suggestion | undefined): Suggestion | undefined;
  load(): Promise<LoadedKind>;
}

/** From the general to the specific, like their test kinds. */
export type Plugins = readonly KindPlugin[];

export interface LoadedKind {
  readonly kind: TestKind;
  /** Rejects options before the tests are compiled, which can take minutes. Throws UserError. */
  checkOptions?(options: Settings, directory: string): void;
  /** Warns of the checks and options that have no effect in these tests. */
  checkBuild?(tests: CompiledTests, options: Settings, notify: OpenRequest["warn"]): void;
  /** Returns undefined if the kind has no part in the package. */
  open(listed: ListedPackage): Promise<OpenedKind | undefined>;
}

/** A package that is compiled for the virtual clock, and whose binary has listed its tests. */
export interface ListedPackage {
  readonly opened: OpenRequest & { readonly options: GoSettings };
  readonly plugins: Plugins;
  /** The value of --go that names it. */
  readonly go: string;
  readonly directory: string;
  readonly tests: CompiledTests;
  readonly runner: GoRunner;
  readonly origin: LogOrigin;
  /** The tests in its sources. */
  readonly declared: readonly string[];
  /** All lines that the binary has printed, with the names of added tests. */
  readonly listing: readonly string[];
  /** Counts the failed trial runs. */
  readonly failures: TrialFailures;
  /** Returns the means for trial runs, whose results get the findings of these kinds. */
  trialRuns(kinds: readonly OpenedKind[]): VirtualRuns;
  readonly notify: OpenRequest["warn"];
  announce(line: string): void;
}

export function addedTests(plugins: Plugins, directory: string): readonly TestInfo[] {
  return plugins.flatMap((plugin) => plugin.addedTests(directory));
}

/** Returns the `nativeOnly` of a plugin that adds tests to the package in a directory. */
export function nativeOnlyIn(plugins: Plugins, directory: string) {
  return plugins.find((it) => it.nativeOnly && it.addedTests(directory).length > 0)?.nativeOnly;
}

/** Reports whether an option has an effect on the tests that are added to a package. */
export function usesOption(plugins: Plugins, directory: string, option: SettingName): boolean {
  return plugins.some((it) => it.options?.includes(option) && it.addedTests(directory).length > 0);
}
