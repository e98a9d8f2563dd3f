import { existsSync } from "node:fs";
import { basename } from "node:path";
import { testNames } from "@raft-stress/engine/arguments";
import { CannotCompile, go, goSettings } from "@raft-stress/engine/build/go-tool";
import { vetFindings } from "@raft-stress/engine/build/vet";
import { type RealTimeBuild, realTimeBuild } from "@raft-stress/engine/programs/real-time";
import type { RunPlaces } from "@raft-stress/processes";
import { exitCodes, UserError } from "@raft-stress/system/exit-codes";
import { execa } from "execa";

export function loadError(sentence: string): UserError {
  return new UserError(sentence, exitCodes.notLoaded);
}

export const needsCgo =
  "--race needs cgo: install a C compiler and set CGO_ENABLED=1, or pass --no-race";

/** `output` is that of the go tool. */
export function compileError(directory: string, output: string): UserError {
  if (output.includes("-race requires cgo")) return loadError(needsCgo);
  return loadError(`--go: '${directory}' cannot be compiled:\n${output}`);
}

/** Rethrows an error, as UserError if it says that the go tool is missing or unusable. */
export function rethrowGoError(error: unknown): never {
  if (!(error instanceof CannotCompile)) throw error;
  const { message } = error;
  throw loadError(
    message.includes("no 'go' on") ? `--go needs the Go tool, and ${message}` : `--go: ${message}`,
  );
}

/**
 * A test binary exited with status 0 without listing any tests, because its TestMain returned
 * early.
 */
export class NoTests extends UserError {}

/** The interval between the progress lines of a long compilation, in real time. */
const progressIntervalMs = 20_000;

/** Waits for the compilation of a package, and calls `notify` from time to time. */
export function withProgress<T>(
  compiling: Promise<T>,
  directory: string,
  notify: (line: string) => void,
): Promise<T> {
  let ms = 0;
  const timer = setInterval(() => {
    ms += progressIntervalMs;
    notify(`still compiling ${basename(directory)}, for ${ms / 1000} s now ...`);
  }, progressIntervalMs);
  return compiling.finally(() => clearInterval(timer));
}

export interface GoBuild {
  readonly directory: string;
  readonly race: boolean;
  readonly tags: string | undefined;
  /** The path of the test binary. */
  readonly binary: string;
  readonly places: RunPlaces;
  /** See `GoPlaces`. */
  readonly usesCaller?: boolean;
  /** Ends the compiler. */
  readonly signal?: AbortSignal | undefined;
}

interface Compiled extends Pick<RealTimeBuild, "builtPrograms"> {
  readonly findings: string;
  readonly whyNotFresh: string | undefined;
}

export const tagFlags = (tags: string | undefined) => (tags === undefined ? [] : ["-tags", tags]);

/** A message is printed if a compilation takes longer than this, in real milliseconds. */
const announceAfterMs = 1500;

/**
 * Compiles and vets the tests of a package. `findings` are those of `go vet`. Throws UserError with
 * the compiler's output.
 */
export async function compile(build: GoBuild, notify: (line: string) => void): Promise<Compiled> {
  const timer = setTimeout(
    () => notify(`raft-stress: compiling ${basename(build.directory)} ...`),
    announceAfterMs,
  );
  try {
    const attempt = async (variant: RealTimeBuild) => {
      const args = ["test", "-c", "-vet=off", ...variant.flags, "-o", build.binary, "."];
      return {
        ...variant,
        ...(await go(build.directory, args, variant.environment, build.signal)),
      };
    };
    const first = await attempt(
      await realTimeBuild(build.directory, build, `${build.binary}.programs`),
    );
    const other = first.exitCode === 0 ? undefined : first.fallback?.(first.all);
    const compiled = other === undefined ? first : await attempt(other);
    const { builtPrograms, whyNotFresh } = compiled;
    if (compiled.exitCode !== 0) throw compileError(build.directory, compiled.all);
    if (!existsSync(build.binary))
      throw loadError(
        `--go: the tests in '${build.directory}' are excluded by their build constraints: pass ` +
          "--tags",
      );
    if (compiled.all !== "") notify(compiled.all);
    // Run vet after compiling, because it needs the compiled packages.
    const { directory, tags } = build;
    const vetted = [...tagFlags(tags), "."];
    const findings = await vetFindings(directory, vetted, await goSettings(directory));
    return { findings, builtPrograms, whyNotFresh };
  } catch (error) {
    rethrowGoError(error);
  } finally {
    clearTimeout(timer);
  }
}

/** Returns the message that the tests used a rebuilt program instead of the user's binary. */
export function rebuiltLine(program: string): string {
  return `the tests used ${program} as built from the current sources`;
}

/** Returns the tests in a test binary, without benchmarks. Throws UserError if there are none. */
export async function listTests(
  { directory, binary, places }: GoBuild,
  args: readonly string[],
): Promise<readonly string[]> {
  // Listing the tests runs TestMain.
  const place = await places.acquire();
  const { exitCode, stdout, all, timedOut } = await execa(binary, ["-test.list", ".*", ...args], {
    cwd: place?.directory ?? directory,
    env: place?.variables ?? {},
    all: true,
    reject: false,
    stdin: "ignore",
    timeout: 60_000,
  });
  place?.release();
  const names = testNames(stdout, directory);
  if (exitCode === 0 && names.length > 0) return names;
  const why = timedOut
    ? "it did not end within 60 s"
    : exitCode === 0
      ? "it has none, or TestMain returns before it runs them"
      : `exit status ${exitCode}`;
  // Strip the usage text that Go prints after an unknown flag, because it would bury the error.
  const output = all.replace(/\nUsage of .*/s, "");
  throw new (exitCode === 0 ? NoTests : UserError)(
    `--go: the test binary of '${directory}' does not list its tests: ` +
      `${why}${output && `\n${output}`}`,
    exitCodes.notLoaded,
  );
}
