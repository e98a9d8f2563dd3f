import { join } from "node:path";
import { execa } from "execa";
import { goEnvironment } from "../arguments.ts";

/** The tests do not compile for the virtual clock. The message is the reason. */
export class CannotCompile extends Error {}

/** This machine or this version of Go cannot run tests on the virtual clock in this way. */
export class NotSupported extends CannotCompile {
  /** Whether the documentation says so. */
  readonly isExpected: boolean;

  constructor(message: string, isExpected = false) {
    super(message);
    this.isExpected = isExpected;
  }
}

/** The tests cannot run on the virtual clock. The message is the reason. */
export class NeedsRealTime extends Error {}

export interface GoToolResult {
  readonly exitCode: number;
  readonly stdout: string;
  /** stdout and stderr, interleaved as printed. */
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
): Promise<GoToolResult> {
  const { GOROOT } = environment;
  const tool = GOROOT === undefined ? "go" : join(GOROOT, "bin", "go");
  const { exitCode, stdout, all, code } = await execa(tool, args, {
    cwd: directory,
    // With less garbage collection, the first compilation takes a fifth less processor time.
    env: {
      GOGC: process.env.GOGC ?? "off",
      GOMEMLIMIT: process.env.GOMEMLIMIT ?? "1GiB",
      ...environment,
      ...goEnvironment(directory),
    },
    all: true,
    stdin: "ignore",
    reject: false,
  });
  if (code === "ENOENT") throw new CannotCompile("there is no 'go' on the PATH");
  return { exitCode: exitCode ?? 1, stdout, all };
}

export interface GoSettings {
  readonly goRoot: string;
  /** For example go1.26.8. */
  readonly version: string;
  /** For example 26. */
  readonly minorVersion: number;
  readonly moduleCache: string;
  /** Go turns this off without a C compiler. */
  readonly hasCgo: boolean;
  /** All settings that affect a compilation. */
  readonly all: string;
}

/** Returns the settings of the Go tool for a package. */
export async function goSettings(directory: string): Promise<GoSettings> {
  const names = ["GOROOT", "GOVERSION", "GOMODCACHE", "GOFLAGS", "GOWORK", "CGO_ENABLED"];
  const { exitCode, stdout, all } = await go(directory, ["env", ...names]);
  if (exitCode !== 0) throw new CannotCompile(all);
  const [goRoot = "", version = "", moduleCache = ""] = stdout.split("\n");
  const minorVersion = Number(/^go1\.(\d+)/.exec(version)?.[1]);
  return {
    goRoot,
    version,
    minorVersion,
    moduleCache,
    hasCgo: stdout.endsWith("\n1"),
    all: stdout,
  };
}
