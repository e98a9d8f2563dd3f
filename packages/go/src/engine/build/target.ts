import type { GoSettings } from "./go-tool.ts";
import type { Overlay } from "./overlay.ts";

export interface CompileRequest {
  /** The folder of the package. */
  readonly directory: string;
  readonly tags: string | undefined;
  /** Whether to compile with the race detector, where the tests run natively. */
  readonly race?: boolean;
  /** Whether runs report which blocks of the package they reach. That changes the runs. */
  readonly cover?: boolean | undefined;
  /** Whether to keep the information for a debugger. That does not change the runs. */
  readonly debug?: boolean | undefined;
  /** Default: native programs, if this system and this version of Go can run them. */
  readonly engine?: Target["engine"] | undefined;
  /** Whether some selected tests are known to start no programs, whatever the others do. */
  readonly hasSelfContainedTests?: boolean;
  /** Called before the compiler runs, if the tests are not in the cache. */
  readonly onCompile?: ((withLibrary: boolean) => void) | undefined;
}

/** A way to run tests on the virtual clock, and what the go tool needs for it. */
export interface Target {
  readonly engine: "native" | "wasm";
  /** With WebAssembly: the source of Go's file wasm_exec.js, which connects it with JavaScript. */
  readonly wasmExec?: string;
  readonly settings: GoSettings;
  readonly environment: Readonly<Record<string, string>>;
  readonly flags: readonly string[];
  /** The changed sources of Go's library. */
  library(): Promise<Overlay>;
  /** Differs if these changes differ. */
  readonly identity: unknown;
}

/** Statements that are executed together. Lines and columns count from 1. */
export interface CodeBlock {
  readonly file: string;
  /** The name of the file in a profile: the import path and its base name. */
  readonly profileName: string;
  readonly line: number;
  readonly column: number;
  readonly lastLine: number;
  readonly lastColumn: number;
  readonly statements: number;
}

/** The blocks of a package, and its sources that report them by their position in `blocks`. */
export interface Coverage {
  readonly blocks: readonly CodeBlock[];
  readonly overlay: Overlay;
}

/** If any of this differs, a seed gives another run. */
export interface Simulation extends Pick<Target, "engine"> {
  /** As `go version` prints it: `go1.26.8 linux/amd64`. */
  readonly go: string;
  /** Changes with what raft-stress puts into the tests and into Go's library. */
  readonly version: string;
}

export interface TestBinary extends Pick<Target, "engine" | "wasmExec"> {
  /** See `Instrumented`. */
  readonly placed: object;
  readonly simulation: Simulation;
  /** Why they do not run natively, and what helps; undefined if WebAssembly was asked for. */
  readonly whyNotNative: string | undefined;
  /** A sentence for each flag in GOFLAGS that is left out. */
  readonly ignoredFlags: readonly string[];
  /** The program that starts native runs. */
  readonly launcher?: string;
  /** Path of the test binary or the WebAssembly module. */
  readonly file: string;
  /** Hash of all sources and settings of the compilation. */
  readonly codeHash: string;
  /** The folder of the module, or else of the package. */
  readonly root: string;
  /** The folder whose files the tests find by relative paths: `root`, or one above it. */
  readonly top: string;
  /** The date at which the clock of a run starts. */
  readonly startMs: number;
  /** Whether they may start other programs. */
  readonly startsPrograms: boolean;
  /** Whether they report data races. */
  readonly hasRaceDetector: boolean;
  /** Only if the request has `cover`. */
  readonly coverage?: Coverage | undefined;
  readonly hasDebugInformation: boolean;
  /** The import paths of the user's packages among those that they need. */
  readonly ownPackages: readonly string[];
  /** The output of `go vet`; empty if it finds nothing. */
  readonly findings: string;
}
