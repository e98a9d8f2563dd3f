// Runs in real time that the user has not asked for get copies of the files too. Unlike `go test`,
// raft-stress runs a test beside itself, and may kill it before it has put a fixture back.
import { basename, join, sep } from "node:path";
import { ancestorsOf, fileNeedsOf, repositoryOf } from "../build/file-needs.ts";
import { buildArguments, flagsOf } from "../build/flags.ts";
import { goSettings } from "../build/go-tool.ts";
import { type GoPackage, isOtherLocalCode, packagesOf } from "../build/packages.ts";
import { CopyPool } from "../files/copy-pool.ts";
import { type DirectoryEntry, directoryEntry } from "../files/entries.ts";
import { type RunLayout, runLayoutOf } from "../files/layout.ts";
import { filesLeftIn } from "../files/left-files.ts";
import { isBelow } from "../files/paths.ts";
import { copyLimitsFor, selectFiles } from "../files/selection.ts";
import { writeRealPaths } from "../run/output.ts";

export { TooLargeToCopy } from "../files/selection.ts";

/** The copy that one run has to itself. */
interface RealTimeCopy {
  /** The working directory. */
  readonly directory: string;
  readonly variables: Readonly<Record<string, string>>;
  /** Makes the paths in the run's output name the user's files, which exist after the run. */
  writeRealPaths(outputFile: string): void;
  filesLeft(): ReadonlyMap<string, Uint8Array>;
  release(): void;
}

type Options = Parameters<typeof flagsOf>[0] & { readonly workers: number };

export class RealTimeCopies {
  readonly warnings: readonly string[];
  /** Whether the tests may find their files through the path of a source. */
  readonly usesCaller: boolean;
  readonly #layout: RunLayout;
  readonly #content: DirectoryEntry;
  #pool: CopyPool | undefined;
  #isClosed = false;

  /** Throws CannotCompile or TooLargeToCopy. */
  static async open(directory: string, options: Options): Promise<RealTimeCopies> {
    const settings = await goSettings(directory);
    const flags = buildArguments(flagsOf(options), settings.flags);
    const packages = await packagesOf(directory, { flags, settings, environment: {} });
    return new RealTimeCopies(directory, packages, options.workers);
  }

  private constructor(directory: string, packages: readonly GoPackage[], workers: number) {
    const named = fileNeedsOf(directory, packages);
    const top = named.startsPrograms ? topForPrograms(named.top, packages) : named.top;
    const needs = { ...named, top };
    // A control run must also show if a test depends on the name of its directory.
    const layout = runLayoutOf(needs, directory, basename(top) || undefined);
    const files = selectFiles(needs, layout, copyLimitsFor(workers));
    this.warnings = files.warnings;
    this.#layout = layout;
    this.#content = directoryEntry(files.entries);
    this.usesCaller = packages
      .filter(({ isOwn }) => isOwn)
      .some(({ sources }) => [...sources.values()].some((text) => /runtime\.Caller\(/.test(text)));
  }

  /** Returns undefined after `close`. */
  async acquire(): Promise<RealTimeCopy | undefined> {
    if (this.#isClosed) return undefined;
    const layout = this.#layout;
    this.#pool ??= CopyPool.open(layout.source, { name: "real time" });
    const pool = this.#pool;
    const copy = await pool.acquire(this.#content);
    if (copy === undefined) return undefined;
    const directory = join(copy.path, layout.directory);
    const top = join(copy.path, layout.top);
    // Go writes the paths of sources with slashes on every system.
    const real = layout.source.replaceAll(sep, "/");
    const own = top.replaceAll(sep, "/");
    return {
      directory,
      // See runtime/real-time.
      variables: { PWD: directory, RAFT_STRESS_REAL_SOURCES: real, RAFT_STRESS_OWN_SOURCES: own },
      writeRealPaths(outputFile) {
        writeRealPaths(outputFile, [real, own]);
        if (own !== top) writeRealPaths(outputFile, [layout.source, top]);
      },
      filesLeft: () => filesLeftIn(copy, layout),
      release: () => pool.release(copy),
    };
  }

  close(): void {
    this.#isClosed = true;
    this.#pool?.close();
    this.#pool = undefined;
  }
}

/** Scripts and git may use the whole repository, and the go tool needs the other local modules. */
function topForPrograms(top: string, packages: readonly GoPackage[]): string {
  if (basename(top) === "src") return top;
  const local = packages.filter((each) => each.isOwn || isOtherLocalCode(each));
  const hasAll = (ancestor: string) => local.every((each) => isBelow(ancestor, each.directory));
  const lowest = repositoryOf(top) ?? top;
  return ancestorsOf(lowest).find(hasAll) ?? lowest;
}
