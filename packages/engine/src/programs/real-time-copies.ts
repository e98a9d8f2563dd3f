// Runs in real time get copies of the files too. Unlike `go test`, raft-stress runs a test beside
// itself, and may kill it before it has put a fixture back.

import { basename, join } from "node:path";
import type { LeftFile } from "@raft-stress/system/files";
import { withSlashes } from "@raft-stress/system/paths";
import { buildArguments, flagsOf } from "../build/flags.ts";
import { goSettings } from "../build/go-tool.ts";
import { type GoPackage, isOtherLocalCode, packagesOf } from "../build/packages.ts";
import { withoutRepository } from "../files/git-files.ts";
import { runLayoutOf, sourcePrefix } from "../files/layout.ts";
import { fileNeedsOf } from "../files/needs.ts";
import { RunCopies } from "../files/run-copies.ts";
import { FileSelection } from "../files/selection.ts";
import { copyLimitsFor } from "../files/size.ts";
import { writeRealPaths } from "../run/output.ts";

export { TooLargeToCopy } from "../files/parts.ts";

/** The copy that one run has to itself. */
interface RealTimeCopy {
  /** The working directory. */
  readonly directory: string;
  readonly variables: Readonly<Record<string, string | undefined>>;
  /** Makes the paths in the run's output name the user's files, which exist after the run. */
  writeRealPaths(outputFile: string): void;
  filesLeft(): ReadonlyMap<string, LeftFile>;
  discardedChange(): string | undefined;
  release(): void;
}

type Options = Parameters<typeof flagsOf>[0] & { readonly workers: number };

export class RealTimeCopies {
  readonly warnings: readonly string[];
  /** Whether the tests may find their files through the path of a source. */
  readonly usesCaller: boolean;
  /** All packages that the tests depend on. */
  readonly packages: readonly GoPackage[];
  readonly #files: FileSelection;
  #copies: RunCopies | undefined;
  #isClosed = false;

  /** Throws CannotCompile or TooLargeToCopy. */
  static async open(directory: string, options: Options): Promise<RealTimeCopies> {
    const settings = await goSettings(directory);
    const flags = buildArguments(flagsOf(options), settings.flags);
    const packages = await packagesOf(directory, { flags, settings, environment: {} });
    const needs = fileNeedsOf(directory, packages, settings);
    // A control run must also show if a test depends on the name of its directory.
    const layout = runLayoutOf(needs, directory, basename(needs.project.top) || undefined);
    const files = new FileSelection(needs, layout, copyLimitsFor(options.workers));
    return new RealTimeCopies(files, packages);
  }

  private constructor(files: FileSelection, packages: readonly GoPackage[]) {
    this.#files = files;
    this.packages = packages;
    this.warnings = [...files.module.warnings, ...files.project.warnings];
    this.usesCaller = packages.some(mayFindFilesByCaller);
  }

  /** Returns undefined after `close`. */
  async acquire(): Promise<RealTimeCopy | undefined> {
    if (this.#isClosed) return undefined;
    const { layout } = this.#files;
    this.#copies ??= new RunCopies(this.#files, { name: "real time" });
    const copy = await this.#copies.acquire({ isObserved: false });
    if (copy === undefined) return undefined;
    const directory = join(copy.path, layout.directory);
    const top = join(copy.path, layout.top);
    // Go writes the paths of sources with slashes on every system.
    const real = sourcePrefix(layout);
    const own = withSlashes(top);
    return {
      directory,
      variables: {
        ...withoutRepository,
        PWD: directory,
        // See runtime/real-time.
        RAFT_STRESS_REAL_SOURCES: real,
        RAFT_STRESS_OWN_SOURCES: own,
      },
      writeRealPaths(outputFile) {
        writeRealPaths(outputFile, [real, own]);
        if (own !== top) writeRealPaths(outputFile, [layout.source, top]);
      },
      filesLeft: () => copy.filesLeft(),
      discardedChange: () => copy.discardedChange(),
      release: () => copy.release(),
    };
  }

  close(): void {
    this.#isClosed = true;
    this.#copies?.close();
    this.#copies = undefined;
  }
}

/** Most libraries only print their caller, but those for snapshots write files beside it. */
function mayFindFilesByCaller(goPackage: GoPackage): boolean {
  const uses = (call: RegExp) => [...goPackage.sources.values()].some((text) => call.test(text));
  if (!uses(/runtime\.Caller\(/)) return false;
  const isLocal = goPackage.isOwn || isOtherLocalCode(goPackage);
  return isLocal || uses(/\b(?:os|ioutil)\.(?:WriteFile|Create|OpenFile|Mkdir|Remove|Rename)/);
}
