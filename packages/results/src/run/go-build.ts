// What the result of a Go run says about its build.

/** If any of these fields differs, a seed gives a different run. */
export interface SimulationIdentity {
  readonly engine: "native" | "wasm";
  /** As `go version` prints it: `go1.26.8 linux/amd64`. */
  readonly go: string;
  /**
   * Changes whenever the code that raft-stress adds to the tests or the standard library changes.
   */
  readonly version: string;
}

/** A block of statements that execute together. Lines and columns are 1-based. */
export interface CodeBlock {
  readonly file: string;
  /** The file's name in a coverage profile: the import path followed by the base name. */
  readonly profileName: string;
  readonly line: number;
  readonly column: number;
  readonly lastLine: number;
  readonly lastColumn: number;
  readonly statements: number;
}
