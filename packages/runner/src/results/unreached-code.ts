/** A piece of a user's code that no run has executed. */
export interface UnreachedCode {
  readonly file: string;
  /** 1-based, like `lastLine`. */
  readonly line: number;
  readonly lastLine: number;
  /** The text of its first line in the user's source. */
  readonly text: string;
  /** The innermost enclosing function, or the function itself if it was never called. */
  readonly functionName: string;
  /** Whether other code of the same function ran. */
  readonly isBranch: boolean;
  /** An additional fault test that executes this code. */
  readonly reachedBy?: string | undefined;
}
