import { existsSync, renameSync } from "node:fs";
import { join } from "node:path";
import { writeAtomically } from "@raft-stress/system/atomic-write";
import { withFixedDirectories } from "./added-packages.ts";
import { cachedFile, findingsFile, hooksFile, keepInCache } from "./cache.ts";
import { doesNotCompile } from "./changes.ts";
import { type PackagePatch, patchPackage } from "./dependencies.ts";
import { exportDataFor } from "./export-data.ts";
import { CannotCompile, DoesNotLink, go, HooksDoNotCompile, whyNotCompiled } from "./go-tool.ts";
import { placeHooks } from "./hooks.ts";
import type { Instrument, Instrumented, PlaceHooks } from "./instrumentation.ts";
import { hasLibrary, markLibrary } from "./library-mark.ts";
import { keepOverlay, type Overlay, type OverlayFiles, writeOverlay } from "./overlay.ts";
import { programSources } from "./own-programs.ts";
import { areUnchanged, type GoPackage, hasUnlistedInputs } from "./packages.ts";
import type { BuildTarget, CompileRequest, TestBinary } from "./target.ts";
import { vetFindings } from "./vet.ts";

/** A test binary or a program, to be built for the virtual clock. */
export interface Binary extends Pick<CompileRequest, "signal" | "skipsVet"> {
  readonly target: BuildTarget;
  /** The working directory of the go tool. */
  readonly directory: string;
  /** The package or the files of a program; undefined for the tests in `directory`. */
  readonly program?: readonly string[];
  /** All packages that the binary depends on. */
  readonly packages: readonly GoPackage[];
  readonly instrument: Instrument;
  readonly hooksProgram: TestBinary["hooksProgram"];
  /** See `Build`. */
  readonly startedBy?: object;
  /** Called before the compiler runs, if the binary is not in the cache. */
  readonly onCompile?: CompileRequest["onCompile"];
}

/** Returns the path of a binary in the cache, and builds it if necessary. Throws CannotCompile. */
export async function cachedBinary(binary: Binary): Promise<string> {
  const { target, program, packages, startedBy, hooksProgram } = binary;
  const tested = program ? undefined : binary.directory;
  const isRace = target.flags.includes("-race");
  const goMinorVersion = target.settings.minorVersion;
  const instrumentation = binary.instrument({
    packages,
    isRace,
    goMinorVersion,
    tested,
    startedBy,
  });
  const file = cachedFile([
    target,
    [...target.settings.overlay],
    program,
    packages.map((each) => [
      each.directory,
      each.module?.goVersion,
      ...each.sources,
      ...each.otherHashes,
    ]),
    programSources(hooksProgram),
    instrumentation.identity,
  ]);
  const buildInto = async (workDirectory: string) => {
    const isFirst = !hasLibrary(target);
    binary.onCompile?.(isFirst);
    const library = await keepOverlay(await target.library());
    const unhooked = overlayFor(target, library, new Map(), join(workDirectory, "unhooked"));
    const place: PlaceHooks = async (request) => {
      if (request.recorder === undefined) return placeHooks(hooksProgram, request, target.settings);
      const types = await exportDataFor(binary, request.folders, unhooked);
      const recorder = { ...request.recorder, ...types };
      return placeHooks(hooksProgram, { ...request, recorder }, target.settings);
    };
    const patch = (change: PackagePatch, overlay: Overlay) =>
      patchPackage(target, binary.directory, change, overlay);
    const build = async (changes: Instrumented): Promise<{ findings: string; placed: object }> => {
      const { overlay, placed, fallback } = changes;
      try {
        const findings = await compile(binary, { library, unhooked }, overlay, workDirectory);
        return { findings, placed };
      } catch (error) {
        if (!fallback || !(error instanceof HooksDoNotCompile)) throw error;
        return build(await fallback(whyNotCompiled(error)));
      }
    };
    const { fallback } = instrumentation;
    const { findings, placed } = await build({
      ...(await instrumentation.apply(place, patch)),
      fallback: fallback && ((why) => fallback(place, why, patch)),
    });
    if (isFirst) await markLibrary(target, binary.directory, unhooked);
    renameSync(join(workDirectory, outputName), file);
    writeAtomically(hooksFile(file), JSON.stringify(placed));
    writeAtomically(findingsFile(file), findings);
  };
  // The compiler reads files without hooks from the disk. If one was saved during the build, the
  // binary must not be used again when that edit is undone.
  const isReusable = () =>
    !hasUnlistedInputs(packages, target.settings) && areUnchanged(packages, target.settings);
  await keepInCache(file, buildInto, isReusable);
  return file;
}

/**
 * Writes the file for -overlay. The hooks take precedence over the library, and the library over
 * the overlay in the user's GOFLAGS.
 */
function overlayFor(
  { settings }: BuildTarget,
  library: OverlayFiles,
  hooks: Overlay,
  directory: string,
): string {
  const fromGoFlags = [...settings.overlay].filter(([path]) => !library.has(path));
  return writeOverlay(new Map([...fromGoFlags, ...hooks]), directory, library);
}

/**
 * Reports whether a build failed in the patched standard library. The go tool prints `# NAME`
 * before the errors of a package, and `# NAME.test` before those of the linker.
 */
export function isAboutLibrary(output: string, importPaths: readonly string[]): boolean {
  if (/^link: .*raftStress|relocation target \S*raftStress|nosplit stack/im.test(output))
    return true;
  const failed = [...output.matchAll(/^# (\S+)/gm)].map(([, name]) => name!);
  const isUserPackage = (name: string) =>
    [name, name.replace(/[._]test$/, "")].some((each) => importPaths.includes(each));
  // If no package is named, an import failed. The user's imports have already been resolved.
  return failed.length === 0
    ? /\bis not in (?:std|GOROOT)\b|internal package/.test(output)
    : !failed.some(isUserPackage);
}

const outputName = "binary";

/** What all attempts to build a binary share. */
interface BaseOverlay {
  readonly library: OverlayFiles;
  /** The file for -overlay that has no hooks. */
  readonly unhooked: string;
}

/** Compiles into `workDirectory`. Returns the findings of `go vet`, which is only run on tests. */
async function compile(
  binary: Binary,
  { library, unhooked }: BaseOverlay,
  hooks: Overlay,
  workDirectory: string,
): Promise<string> {
  const { target, directory, program, packages, signal } = binary;
  const file = join(workDirectory, outputName);
  const build = (overlayFile: string) => {
    const flags = ["-overlay", overlayFile, ...target.flags, "-o", file];
    const args = program ? ["build", ...flags, ...program] : ["test", "-c", "-vet=off", ...flags];
    // A go tool that is ended leaves its temporary files behind.
    const variables = { ...target.environment, ...(signal && { GOTMPDIR: workDirectory }) };
    return go(directory, args, variables, signal);
  };
  const buildWith = (overlay: Overlay) =>
    build(overlayFor(target, library, overlay, workDirectory));
  const importPaths = packages.map(({ importPath }) => importPath);
  const errorFor = (output: string, Kind: typeof CannotCompile) =>
    isAboutLibrary(output, importPaths)
      ? doesNotCompile(target.settings, output)
      : new Kind(output);

  const moved = withFixedDirectories(hooks, target, packages);
  const first = await buildWith(moved ?? hooks);
  if (first.exitCode !== 0) {
    const [, refused = ""] = /^link: (\S+): invalid reference to /m.exec(first.all) ?? [];
    const isUsers = importPaths.includes(refused) && !isAboutLibrary(first.all, importPaths);
    if (isUsers && target.engine === "native") throw new DoesNotLink(first.all);
    // With hooks, an error can name a rewritten copy instead of the user's file.
    const original = hooks.size === 0 ? first : await build(unhooked);
    if (original.exitCode !== 0) throw errorFor(original.all, CannotCompile);
    // Not every import path is allowed as the path of a module.
    const inPlace = moved ? await buildWith(hooks) : first;
    if (inPlace.exitCode !== 0) throw errorFor(inPlace.all, HooksDoNotCompile);
  }
  if (!existsSync(file)) throw new CannotCompile("it has no test files");
  return program || binary.skipsVet ? "" : vet(binary, unhooked);
}

/**
 * Runs `go vet` on the original sources. Call it after compiling, because vet needs the compiled
 * packages.
 */
async function vet({ target, directory }: Binary, overlayFile: string): Promise<string> {
  // -race must stay, because the patches for the race detector compile only with it.
  const flags = target.flags.filter((flag) => !flag.startsWith("-cover"));
  const run = (more: readonly string[]) =>
    vetFindings(directory, [...more, ...flags, "."], target.settings, target.environment);
  const findings = await run(["-overlay", overlayFile]);
  // An error in our patches would hide the findings. The vet of Go 1.23, for example, does not find
  // the files that an overlay adds.
  return /[\\/]zz_|[rR]aftStress[A-Z]/.test(findings) ? run([]) : findings;
}
