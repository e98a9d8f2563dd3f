// Ensures that tests in real time, like simulated ones, spawn binaries that are built from the
// module's current sources, and find those sources in their copy of the module.
import { mkdirSync, readdirSync, utimesSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { goEnvironment, moduleFile } from "../arguments.ts";
import { addedFiles } from "../build/added-files.ts";
import {
  type Changes,
  changedSources,
  doesNotCompile,
  notSupported,
  ownPathChanges,
} from "../build/changes.ts";
import { buildArguments, type Flags, flagsOf } from "../build/flags.ts";
import {
  CannotCompile,
  goSettings,
  NotSupported,
  replaceableRoot,
  whyNotCompiled,
} from "../build/go-tool.ts";
import { writeOverlay } from "../build/overlay.ts";
import { binariesAt, programsBelow } from "./module-programs.ts";

/** The functions that these patches call are in runtime/real-time. */
export const realTimeChanges: Changes = {
  "os/exec": {
    "(c *Cmd) Start": { begin: "if err := c.raftStressRefresh(); err != nil { return err }" },
  },
  plugin: { "Open(path)": { from: "open(path)", to: "raftStressOpen(path)" } },
};

/** With this patch the whole standard library is compiled again, so only some packages get it. */
const callerChanges: Changes = { runtime: ownPathChanges };

/** How to build tests that run in real time. */
export interface RealTimeBuild {
  readonly flags: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  /** Returns the names of the programs that the tests have built so far. */
  builtPrograms(): readonly string[];
  /** Why the tests use the user's existing binaries, which may be stale. Usually undefined. */
  readonly whyNotFresh?: string;
  /**
   * Returns a fallback if `output` shows that this build failed in the patched standard library.
   */
  fallback?(output: string): RealTimeBuild | undefined;
}

/**
 * Returns how to build the tests in `directory` so that, when they first start a program of their
 * module, they build it into `programsDirectory` and start that binary. The caller must not create
 * `programsDirectory`.
 */
export async function realTimeBuild(
  directory: string,
  options: Parameters<typeof flagsOf>[0] & { readonly usesCaller?: boolean },
  programsDirectory: string,
): Promise<RealTimeBuild> {
  const settings = await goSettings(directory);
  const given = flagsOf(options);
  const argumentsOf = (flags: Flags) => buildArguments(flags, settings.flags);
  const root = dirname(moduleFile(directory) ?? directory);
  const programs = new Map(programsBelow(root));
  const plain = { flags: argumentsOf(given), environment: {}, builtPrograms: () => [] };
  if (programs.size === 0 && !options.usesCaller) return plain;
  const unchanged = (error: NotSupported) => ({ ...plain, whyNotFresh: whyNotCompiled(error) });
  const changes = { ...realTimeChanges, ...(options.usesCaller && callerChanges) };
  const changed = await changedSources(settings, settings, changes).catch((error) => {
    if (error instanceof NotSupported) return error;
    if (error instanceof CannotCompile) return notSupported(settings, error.message);
    throw error;
  });
  if (changed instanceof NotSupported) return unchanged(changed);
  for (const [path, { source }] of await binariesAt(root, root))
    if (source !== undefined) programs.set(basename(path, ".exe"), source);

  const goRoot = replaceableRoot(settings);
  const environment = { GOROOT: goRoot, GOTOOLCHAIN: "local" };
  const patched = Object.keys(changes).map((name) => join(goRoot, "src", name));
  const added = [...addedFiles("real-time", goRoot)].filter(([path]) =>
    patched.includes(dirname(path)),
  );
  const overlay = new Map([...settings.overlay, ...added, ...changed]);
  const overlayFlag = `-overlay=${writeOverlay(overlay, join(programsDirectory, "overlay"))}`;
  const flagsWith = (flags: Flags) => {
    const all = new Map([...given, ...flags]);
    const ldflags = all.get("ldflags") ?? settings.flags.get("ldflags") ?? "";
    all.set("ldflags", `${ldflags} -X 'os/exec.raftStressFolder=${programsDirectory}'`.trim());
    return [overlayFlag, ...argumentsOf(all)];
  };
  const variables = Object.entries({ ...process.env, ...environment, ...goEnvironment(directory) })
    .filter(([name]) => /^(?:C?GO|CC$|PATH$|HOME$|XDG_CACHE_HOME$|LOCALAPPDATA$)/i.test(name))
    .map(([name, value]) => `${name}=${value}`);
  mkdirSync(join(programsDirectory, "built"));
  for (const [name, { program, flags }] of programs) {
    const recipe = join(programsDirectory, `${name}.recipe`);
    const args = [...flagsWith(flags), ...program];
    const parts = [root, join(goRoot, "bin", "go"), variables.join("\0"), args.join("\0")];
    writeFileSync(recipe, parts.join("\x01"), { mode: 0o600 });
    // A binary that was modified after this command started is up to date: --before or the test has
    // built it.
    const started = new Date(performance.timeOrigin);
    utimesSync(recipe, started, started);
  }
  return {
    flags: flagsWith(new Map()),
    environment,
    builtPrograms: () =>
      readdirSync(join(programsDirectory, "built")).filter((name) => name[0] !== "."),
    fallback(output) {
      const isPatchAtFault = /^# (?:os\/exec|plugin|runtime)$/m.test(output);
      return isPatchAtFault ? unchanged(doesNotCompile(settings, output)) : undefined;
    },
  };
}
