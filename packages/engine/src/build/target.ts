import type { CodeBlock, SimulationIdentity } from "@raft-stress/results";
import type { GoSettings } from "./go-tool.ts";
import type { Overlay } from "./overlay.ts";

export interface CompileRequest {
  /** Ends the compiler. The reason of the signal is then thrown. */
  readonly signal?: AbortSignal | undefined;
  /** Whether the same sources have been vetted for another binary. */
  readonly skipsVet?: boolean | undefined;
  /** The directory of the package. */
  readonly directory: string;
  /** The result of `goSettings` for that directory, if the caller has just asked for it. */
  readonly settings?: GoSettings | undefined;
  readonly tags: string | undefined;
  /** Whether to compile with the race detector, if the tests run natively. */
  readonly race?: boolean;
  /** Whether runs report which blocks of the package they reach. That changes the runs. */
  readonly cover?: boolean | undefined;
  /** Whether to keep debug information. That does not change the runs. */
  readonly debug?: boolean | undefined;
  /** Default: native programs, if this system and this version of Go can run them. */
  readonly engine?: BuildTarget["engine"] | undefined;
  /** Called before the compiler runs, if the tests are not in the cache. */
  readonly onCompile?: ((withLibrary: boolean) => void) | undefined;
}

/** A way to run tests on the virtual clock, and what the go tool needs for it. */
export interface BuildTarget {
  readonly engine: "native" | "wasm";
  /** For WebAssembly: the source of Go's wasm_exec.js, which connects a module with JavaScript. */
  readonly wasmExec?: string;
  readonly settings: GoSettings;
  readonly environment: Readonly<Record<string, string>>;
  readonly flags: readonly string[];
  /** Returns the patched sources of the standard library. */
  library(): Promise<Overlay>;
  /** A cache key that changes whenever the patches change. */
  readonly identity: unknown;
}

/**
 * The coverage blocks of a package, and its instrumented sources. The sources report each block by
 * its index in `blocks`.
 */
export interface CoveredPackage {
  readonly blocks: readonly CodeBlock[];
  readonly overlay: Overlay;
}

/** How a build for WebAssembly differs from that of `go test` on this machine. */
export interface HostDifferences {
  /** The tests that only `go test` has, each with the name of its file. */
  readonly missingTests: ReadonlyMap<string, string>;
  readonly addedTests: readonly string[];
  /** The user's files that only one of the builds has, unless they merely hold `missingTests`. */
  readonly files: readonly string[];
  /** The user's files that may take another branch, because of `runtime.GOOS` or `GOARCH`. */
  readonly platformChecks: readonly string[];
  /** The import paths of the dependencies that are compiled from other files. */
  readonly dependencies: readonly string[];
}

/** The directories that belong with a module. All paths are real. */
export interface Project {
  /** The tested module, and those that go.work or a `replace` names by a path. */
  readonly modules: readonly string[];
  /** The files and directories that a copy has. None contains another. */
  readonly trees: readonly string[];
  /** The lowest directory that contains all trees. */
  readonly top: string;
}

/** What is known about the files that the tests of a package use. */
export interface FileNeeds {
  /** The directory of the module or, without a module, the parent of the package's directory. */
  readonly root: string;
  readonly project: Project;
  /** Where the sources of the standard library and of downloaded modules are. */
  readonly toolDirectories: readonly string[];
  /** Whether the tests may read a repository without the git program. */
  readonly hasGitLibrary: boolean;
  /** Whether the tests may spawn subprocesses. */
  readonly startsPrograms: boolean;
  /** C code can write files without the simulation noticing. */
  readonly hasCgo: boolean;
  /** The names that occur in the strings of the user's sources, alone or within a path. */
  readonly mentionedNames: readonly string[];
}

export interface TestBinary extends FileNeeds, Pick<BuildTarget, "engine" | "wasmExec"> {
  /** See `Instrumented`. */
  readonly placed: object;
  /** The directory of the Go program that inserts hooks into sources; see hooks.ts. */
  readonly hooksProgram: string;
  readonly simulation: SimulationIdentity;
  readonly goMinorVersion: number;
  /** Why the tests do not run natively, with a remedy; undefined if WebAssembly was requested. */
  readonly whyNotNative: string | undefined;
  /** Only for WebAssembly. */
  readonly differences?: HostDifferences | undefined;
  /** A warning for each flag in GOFLAGS that is ignored. */
  readonly ignoredFlags: readonly string[];
  /** The program that starts native runs. */
  readonly launcher?: string;
  /** Path of the test binary or the WebAssembly module. */
  readonly file: string;
  /** Hash of all sources and settings of the compilation. */
  readonly codeHash: string;
  /** Hash of the user's sources alone, which is the same in every checkout. */
  readonly sourceHash: string;
  /** The date at which the clock of a run starts. */
  readonly startMs: number;
  /** Whether the tests were compiled with the race detector. */
  readonly hasRaceDetector: boolean;
  /** Whether they could be. */
  readonly supportsRaceDetector: boolean;
  /** Only if the request has `cover`. */
  readonly coverage?: CoveredPackage | undefined;
  readonly hasDebugInformation: boolean;
  /** The import paths of the user's own packages that the tests need. */
  readonly ownPackages: readonly string[];
  /** The output of `go vet`; empty if it finds nothing. */
  readonly findings: string;
}
