import type { SettingName, Settings } from "./settings.ts";

/** A sentence about an option that has no effect, or that overrides a log. */
export interface Notice {
  readonly text: string;
  /** `missing` if it prevents a pass, or the qualification if a pass means less with it. */
  readonly qualifies?: "missing" | "limits" | undefined;
}

export interface ChosenOptions {
  readonly options: Settings;
  /** The options that are on the command line, and apply. */
  readonly given: readonly SettingName[];
  readonly notices: readonly Notice[];
  /** Whether simulated runs may use all processors: in a terminal, if no source sets -p. */
  readonly usesMachine?: boolean | undefined;
  /** Where --exec runs, if it comes from the configuration of a parent directory. */
  readonly directory?: string;
}
