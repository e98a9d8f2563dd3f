// How the user's packages are changed for a build. The caller of the engine decides what is added.
import { dirname, join } from "node:path";
import type { PackagePatch } from "./dependencies.ts";
import type { ChangedFile, HookedPackage, HookRequest } from "./hooks.ts";
import type { Overlay } from "./overlay.ts";
import type { GoPackage } from "./packages.ts";

export interface Build {
  readonly packages: readonly GoPackage[];
  readonly isRace: boolean;
  readonly goMinorVersion?: number;
  /** The directory of the package under test, or undefined when a program is built. */
  readonly tested: string | undefined;
  /** When a program is built, the `Instrumented.placed` value of the test binary that spawns it. */
  readonly startedBy?: object | undefined;
  /** The value of --go-names. */
  readonly names?: string | undefined;
}

/** Runs the Go program that inserts calls into sources. */
export type PlaceHooks = (request: HookRequest) => Promise<readonly ChangedFile[]>;

/** Applies a package patch on top of `overlay`. Throws CannotCompile if it does not apply. */
type PatchPackage = (patch: PackagePatch, overlay: Overlay) => Promise<Overlay>;

export interface Instrumented {
  readonly overlay: Overlay;
  /** Describes what was added. It is cached as JSON with the binary. */
  readonly placed: object;
  /** For the result of a fallback: still fewer changes, if it does not compile either. */
  readonly fallback?: ((why: string) => Promise<Instrumented>) | undefined;
}

export interface Instrumentation {
  /** The cache key: it changes whenever the result of `apply` would change. */
  readonly identity: unknown;
  apply(place: PlaceHooks, patch: PatchPackage): Promise<Instrumented>;
  /** A smaller set of changes, for when the result of `apply` does not compile. */
  fallback?(place: PlaceHooks, why: string, patch: PatchPackage): Promise<Instrumented>;
  /** Whether a file belongs to a test framework, and is therefore left out of code coverage. */
  isFramework?(path: string): boolean;
}

export type Instrument = (build: Build) => Instrumentation;

export function hookedPackage(goPackage: GoPackage, helpers: readonly string[]): HookedPackage {
  const { name, importPath, directory } = goPackage;
  const sources = [...goPackage.sources].map(([file, text]) => ({
    path: join(directory, file),
    text,
  }));
  return { name, importPath, directory, sources, helpers };
}

/** The files of each helper, each as its name without `.go` and its source. */
export type FilesByHelper = Readonly<Record<string, readonly (readonly [string, string])[]>>;

/** Returns the changed files, together with the helper files that their hooks call. */
export function withHelpers(
  files: readonly ChangedFile[],
  packages: readonly HookedPackage[],
  filesByHelper: FilesByHelper,
): Overlay {
  // The name of an ordinary package may end in _test, too.
  const isExternalTest = (path: string, name: string) =>
    packages.some((each) => `${each.name}_test` === name && join(each.directory) === dirname(path));
  const overlay: Overlay = new Map(files.map(({ path, text }) => [path, text]));
  for (const { path, package: name, hooks } of files)
    for (const helper of new Set(hooks.map((hook) => hook.helper)))
      for (const [part, text] of filesByHelper[helper] ?? []) {
        const file = `zz_raft_stress_${part}${isExternalTest(path, name) ? "_test" : ""}.go`;
        const source = text.replace(/^package PACKAGE$/m, `package ${name}`);
        overlay.set(join(dirname(path), file), source);
      }
  return overlay;
}
