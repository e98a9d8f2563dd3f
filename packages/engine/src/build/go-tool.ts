import { readFileSync, symlinkSync } from "node:fs";
import { join, resolve } from "node:path";
import { execa } from "execa";
import { goEnvironment } from "../arguments.ts";
import { cacheDirectory, diskFullError, hashOf } from "./cache.ts";
import { type Flags, parseGoFlags } from "./flags.ts";

/** The tests do not compile for the virtual clock. The message is the reason. */
export class CannotCompile extends Error {}

/** This machine or this version of Go does not support the requested engine. */
export class NotSupported extends CannotCompile {
  /** What the user can do about it: "install Go 1.24 or newer". */
  readonly remedy: string | undefined;

  constructor(message: string, remedy?: string) {
    super(message);
    this.remedy = remedy;
  }
}

/** The user's sources compile, but not with the hooks that raft-stress has put into them. */
export class HooksDoNotCompile extends CannotCompile {}

/** The linker rejects the user's code, and so would that of any other build. */
export class DoesNotLink extends CannotCompile {}

/** Returns the first error in the output of the go tool. */
export function firstError(output: string): string {
  const line = output.split("\n").find((text) => text !== "" && !text.startsWith("#")) ?? "";
  // The copy of a file in the overlay is gone when the message is read.
  return line.replace(/^.*[\\/]work-\w+[\\/](?:unhooked[\\/])?\d+-/, "");
}

/**
 * Returns a message fragment with the compiler's first error, which also says if raft-stress is at
 * fault.
 */
export function whyNotCompiled(error: CannotCompile): string {
  const line = firstError(error.message);
  if (error instanceof NotSupported) return error.remedy ? `${line}; ${error.remedy}` : line;
  return error instanceof HooksDoNotCompile
    ? `because of a bug in raft-stress, the sources do not compile with its hooks: ${line}`
    : `it does not compile for the virtual clock: ${line}`;
}

/** The tests cannot run on the virtual clock. The message is the reason. */
export class NeedsRealTime extends Error {}

/**
 * Returns the variables for a short Go program. With less garbage collection, the first compilation
 * takes a fifth less CPU time.
 */
export function lessCollection(): Readonly<Record<string, string>> {
  return { GOGC: process.env.GOGC ?? "off", GOMEMLIMIT: process.env.GOMEMLIMIT ?? "1GiB" };
}

/** Without the lookbehind, the time would be quadratic in the length of a word. */
const fullDisk = /(?:(?<!\S)\S+: )?(?:no space left on device|disk quota exceeded)/;

export interface GoToolResult {
  readonly exitCode: number;
  readonly stdout: string;
  /** stdout and stderr, interleaved as printed. After a silent failure, how the tool ended. */
  readonly all: string;
}

/**
 * Runs the Go tool in a package, with additional variables in its environment. Throws CannotCompile
 * if Go is not installed.
 */
export async function go(
  directory: string,
  args: readonly string[],
  environment: Readonly<Record<string, string>> = {},
  cancelSignal?: AbortSignal,
): Promise<GoToolResult> {
  const { GOROOT } = environment;
  const tool = GOROOT === undefined ? "go" : join(GOROOT, "bin", "go");
  const { exitCode, stdout, all, code, signal } = await execa(tool, args, {
    cwd: directory,
    env: {
      // For its VCS stamp, the tool runs `git status`, which would rewrite the user's index.
      GIT_OPTIONAL_LOCKS: "0",
      ...lessCollection(),
      ...environment,
      ...goEnvironment(directory),
    },
    all: true,
    stdin: "ignore",
    reject: false,
    ...(cancelSignal && { cancelSignal }),
  });
  cancelSignal?.throwIfAborted();
  if (code === "ENOENT") throw new CannotCompile("there is no 'go' on the PATH");
  // A full disk is not the fault of the sources, and no fallback would work either.
  const full = exitCode !== 0 && fullDisk.exec(all);
  if (full) throw diskFullError(full[0]);
  if (exitCode === 0 || all) return { exitCode: exitCode ?? 1, stdout, all };
  // The tool was killed or could not start, for example.
  const reason = code ?? signal ?? `exit status ${exitCode}`;
  return { exitCode: exitCode ?? 1, stdout, all: `go ${args[0]} failed without output: ${reason}` };
}

export interface GoSettings {
  readonly goRoot: string;
  /** For example go1.26.8. */
  readonly version: string;
  /** For example 26. */
  readonly minorVersion: number;
  /** GOOS, for example linux. */
  readonly system: string;
  /** For example amd64. */
  readonly architecture: string;
  /** GOEXPERIMENT. */
  readonly experiment: string;
  readonly moduleCache: string;
  /** The path of go.work, if one applies. */
  readonly workspace?: string | undefined;
  /** Go turns this off without a C compiler. */
  readonly hasCgo: boolean;
  /** The flags in GOFLAGS. */
  readonly flags: Flags;
  /** The sources that an -overlay flag in GOFLAGS replaces, by path. A deleted file maps to "". */
  readonly overlay: ReadonlyMap<string, string>;
  /** The additional environment variables that were passed to `goSettings`. */
  readonly variables: Readonly<Record<string, string>>;
  /** Changes whenever anything that affects a build changes, other than sources and flags. */
  readonly identity: string;
  /** Like `identity`, but the same for all modules and workspaces. */
  readonly toolchainIdentity: string;
}

/** Returns the settings of the Go tool for a package, with additional variables. */
export async function goSettings(
  directory: string,
  variables: Readonly<Record<string, string>> = {},
): Promise<GoSettings> {
  const { exitCode, stdout, all } = await go(directory, ["env", "-json"], variables);
  if (exitCode !== 0) throw new CannotCompile(all);
  // GOGCCFLAGS contains the name of a temporary directory.
  const { GOGCCFLAGS: _, ...env } = JSON.parse(stdout) as Record<string, string>;
  const { GOROOT = "", GOVERSION = "", GOMODCACHE = "", GOFLAGS = "", GOMOD, GOWORK } = env;
  // The go tool rejects overlays in its module cache, unless GOMODCACHE names it by another path.
  if (GOMODCACHE && directory.startsWith(join(GOMODCACHE, "/")))
    return goSettings(directory, { ...variables, GOMODCACHE: linkTo(GOMODCACHE, "modules") });
  const flags = parseGoFlags(GOFLAGS);
  const files = [GOMOD, GOWORK, flags.get("modfile")].filter((file) => /\.\w+$/.test(file ?? ""));
  return {
    goRoot: GOROOT,
    version: GOVERSION,
    minorVersion: Number(/\bgo1\.(\d+)/.exec(GOVERSION)?.[1]),
    system: env.GOOS ?? "",
    architecture: env.GOARCH ?? "",
    experiment: env.GOEXPERIMENT ?? "",
    moduleCache: GOMODCACHE,
    workspace: GOWORK && GOWORK !== "off" ? GOWORK : undefined,
    hasCgo: env.CGO_ENABLED === "1",
    flags,
    overlay: readOverlay(directory, flags.get("overlay")),
    variables,
    identity: hashOf([env, files.map((file) => readFileSync(resolve(directory, file!), "utf8"))]),
    toolchainIdentity: hashOf({ ...env, GOMOD: "", GOWORK: "" }),
  };
}

/** Throws CannotCompile. */
function readOverlay(directory: string, file: string | undefined): ReadonlyMap<string, string> {
  if (!file) return new Map();
  const read = (path: string) => readFileSync(resolve(directory, path), "utf8");
  try {
    const { Replace = {} } = JSON.parse(read(file)) as { Replace?: Record<string, string> };
    const entries = Object.entries(Replace);
    return new Map(
      entries.map(([path, replacement]) => [
        resolve(directory, path),
        replacement && read(replacement),
      ]),
    );
  } catch (error) {
    throw new CannotCompile(`-overlay=${file} in GOFLAGS: ${(error as Error).message}`);
  }
}

/**
 * Returns the GOROOT for builds with an overlay. Toolchains that go.mod requires are stored in the
 * module cache, where the go tool rejects overlays, so they are accessed through a symlink.
 */
export function replaceableRoot({ goRoot, moduleCache, version }: GoSettings): string {
  return goRoot.startsWith(join(moduleCache, "/")) ? linkTo(goRoot, version) : goRoot;
}

function linkTo(directory: string, name: string): string {
  return ensureLink(directory, join(cacheDirectory(), `${name}-${hashOf(directory).slice(0, 8)}`));
}

/** Creates a link to a directory unless it exists, and returns its path. */
export function ensureLink(directory: string, link: string): string {
  try {
    symlinkSync(directory, link, "junction");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw error;
  }
  return link;
}
