// The types shared by the plan languages for labs and for real servers.

/** A verb and its values, such as `["cut", "0", "12"]`. */
export type Step = readonly [verb: string, ...values: string[]];

/**
 * `servers` is `all`, or a string of digits and role letters. `groups` are such sets separated by
 * slashes. `name` is the name of a user's action or workload. A pair is the range of a number.
 */
type ValueKind = "servers" | "groups" | "name" | readonly [min: number, max: number];

export interface StepDefinition {
  readonly values: readonly ValueKind[];
  /** Returns the step's description. Sets of servers are passed as text, such as "S0 and S1". */
  describe(...values: string[]): string;
  /** The only index in a plan at which the step is allowed. */
  readonly position?: number;
  /** Whether its first number is a count that shrinking may lower. */
  readonly shrinksCount?: boolean;
  /** Whether two such steps in a row equal one step with the sum of their numbers. */
  readonly isAdditive?: boolean;
  /**
   * The step's role in shrinking. A `setting` applies until it is overridden, an `episode` starts
   * from a healthy cluster, and a `request` is a client operation.
   */
  readonly part?: "setting" | "episode" | "request";
  /** Whether it adds a server, which later steps can name. */
  readonly addsServer?: boolean;
  /**
   * Validates syntactically correct values. Returns an error message, or undefined if they are
   * valid.
   */
  check?(values: readonly string[], servers: number): string | undefined;
}

export interface Language<Verb extends StepDefinition = StepDefinition> {
  readonly definitions: Readonly<Record<string, Verb>>;
  /** Whether shrinking may remove servers. */
  readonly canDropServers: boolean;
  /** Shrinking gives up after this many runs without a smaller plan. By default it never does. */
  readonly maxRunsWithoutProgress?: number;
  /** Whether runs are too expensive to measure a plan's failure rate until the plan is short. */
  readonly isCostly?: boolean;
  /** Returns notes on the steps that a failed run executed. */
  notes?(steps: readonly Step[]): readonly string[];
  /** The description of each role letter. */
  readonly roles: Readonly<Record<string, string>>;
  /** The description of what happens after the last step. */
  readonly end: string;
}
