// Tells users of macOS and Windows how to run their command on Linux, in Docker.

import { existsSync } from "node:fs";
import { basename, dirname, isAbsolute, posix, relative, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import type { OpenRequest } from "@raft-stress/runner";
import { directoriesUpToRoot } from "@raft-stress/runner/results";
import { UserError } from "@raft-stress/system/exit-codes";
import { packageRoot } from "@raft-stress/system/installation";
import { isBelow, withParents, withSlashes } from "@raft-stress/system/paths";
import { shellWord, userShell } from "@raft-stress/system/shell";
import { nativeOnlyIn, type Plugins } from "./plugin.ts";
import type { GoSuite } from "./record-timeline.ts";

/**
 * Waits for a suite to open, and suggests a Docker command if this platform cannot provide the
 * virtual clock, the race detector or tests of real servers. Lower speed alone is not a reason to
 * suggest it.
 */
export async function withContainerAdvice(
  plugins: Plugins,
  { options, output }: OpenRequest,
  directories: readonly string[],
  opening: Promise<GoSuite>,
): Promise<GoSuite> {
  const { clock, engine, race } = options;
  if (process.platform === "linux" || clock === "real" || engine === "wasm") return opening;
  const offer = () =>
    "to run this command with the native engine, on Linux in Docker:\n  " +
    containerCommand(process.argv.slice(2), directories[0]!, process.cwd());
  const needsNative = () =>
    engine === "native" || directories.some((directory) => nativeOnlyIn(plugins, directory));
  const suite = await opening.catch((error) => {
    if (error instanceof UserError && needsNative()) error.message += `\n${offer()}`;
    throw error;
  });
  const tests = suite.goRuns?.tests;
  if (tests === undefined || race || needsNative()) output.notify(`raft-stress: ${offer()}`);
  return suite;
}

/** The options whose files need not exist yet. */
const outputOptions = /^--?(?:o|output|resume|junit|json|summary|history|coverprofile)$/;

/**
 * Returns a command that builds the image and runs raft-stress with `args` in it. The project that
 * contains `directory` is mounted, and paths in the arguments are translated.
 */
export function containerCommand(args: readonly string[], directory: string, cwd: string): string {
  const root = directoriesUpToRoot(directory).at(-1)!;
  // The labs expect a directory named `src` in their path, so the mount keeps the root's name.
  const mounted = posix.join("/lab", basename(root));
  const start = isBelow(cwd, root) ? cwd : root;
  const outputMounts: string[] = [];
  const translated = (word: string, i: number) => {
    const [, option = "", value = ""] = /^(--?[\w-]+=)?(.*)$/s.exec(word)!;
    const [, given = "", wildcard = ""] = /^(.*?)([\\/]\.\.\.)?$/s.exec(value)!;
    const path = resolve(cwd, given);
    const isOutput =
      outputOptions.test(option.slice(0, -1) || (args[i - 1] ?? "")) && !given.startsWith("-");
    // Mount the directory of such an output file, or the file would be removed with the container.
    if (isOutput && !isBelow(path, root)) {
      const parent = withParents(dirname(path)).find((each) => existsSync(each)) ?? dirname(path);
      const mount = `/output/${outputMounts.length}`;
      outputMounts.push(`${parent}:${mount}`);
      return option + posix.join(mount, withSlashes(relative(parent, path)));
    }
    const isPath = given !== "" && (isOutput || existsSync(path)) && isBelow(path, root);
    // Leave relative arguments unchanged where possible: a test pattern may also be a file name,
    // and adding `./` would turn it into a package.
    if (!isPath || (start === cwd && !isAbsolute(given) && !value.includes("\\"))) return word;
    return option + withSlashes(`./${relative(start, path)}${wildcard}`).replace("//", "/");
  };
  const inner = args.map(translated);
  const compose = new URL("packages/cli/templates/container/compose.yaml", packageRoot);
  const words = [
    ...["docker", "compose", "-f", fileURLToPath(compose), "run", "--build", "--rm"],
    ...["-v", `${root}:${mounted}`, "-w", posix.join(mounted, withSlashes(relative(root, start)))],
    ...outputMounts.flatMap((mount) => ["-v", mount]),
    ...["linux", "raft-stress", ...inner],
  ];
  // Git Bash would convert the container's paths to Windows paths.
  const isGitBash = process.platform === "win32" && userShell() === "posix";
  return (isGitBash ? "MSYS_NO_PATHCONV=1 " : "") + words.map((word) => shellWord(word)).join(" ");
}
