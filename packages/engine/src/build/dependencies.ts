// Patches a package for one build, wherever its sources are: in the user's module, in a vendor
// directory, in a replacement or in the module cache.
import { mkdirSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { cacheDirectory, hashOf } from "./cache.ts";
import { type Changes, patcherCall, runPatcher } from "./changes.ts";
import { parseFlags } from "./flags.ts";
import { CannotCompile, ensureLink, firstError, go } from "./go-tool.ts";
import type { Overlay } from "./overlay.ts";
import type { GoModule, GoPackage } from "./packages.ts";
import type { BuildTarget } from "./target.ts";

export interface PackagePatch {
  readonly patched: GoPackage;
  /** The edits must not add lines, so that stack positions match the original sources. */
  readonly edits: Changes[string];
  /** The names and texts of new files. */
  readonly added: readonly (readonly [string, string])[];
}

/** Returns `overlay` with the patch applied. Throws CannotCompile if the patch does not apply. */
export async function patchPackage(
  target: BuildTarget,
  workingDirectory: string,
  { patched, edits, added }: PackagePatch,
  overlay: Overlay,
): Promise<Overlay> {
  const { settings } = target;
  const { module } = patched;
  const result = new Map(overlay);
  let root = patched.directory;
  if (module?.directory.startsWith(join(settings.moduleCache, "/"))) {
    const link = linkToModule(module, settings.moduleCache);
    root = join(link, relative(module.directory, root));
    const file = await moduleFileOf(target, workingDirectory);
    const edit = [file.endsWith(".work") ? "work" : "mod", "edit", "-print"];
    // With -modfile in GOFLAGS, the go tool would not accept a file name.
    const environment = { ...target.environment, GOFLAGS: "-buildvcs=false" };
    const replaced = `${module.path}@${module.version}`;
    const rest =
      overlay.get(file) ??
      (await outputOf(workingDirectory, [...edit, `-dropreplace=${replaced}`, file], environment));
    const line = `replace ${module.path} ${module.version} => ${JSON.stringify(link)}`;
    result.set(file, `${rest}\n${line}\n`);
  }
  const sources = Object.fromEntries(
    [...settings.overlay, ...overlay].filter(([path]) => dirname(path) === root),
  );
  const tags = parseFlags(target.flags).flags.get("tags")?.split(",") ?? [];
  const request = { root, sources, keepsLines: true };
  const call = patcherCall(settings, { ...settings, tags }, request, [{ ".": edits }]);
  const { files, missing } = await runPatcher(settings, call);
  if (missing !== "") throw new CannotCompile(missing.replace("in package ., ", ""));
  for (const [path, text] of Object.entries(files)) result.set(path, text);
  for (const [name, text] of added) result.set(join(root, name), text);
  return result;
}

/**
 * The go tool rejects overlays for files in its module cache, but accepts them for a replaced
 * module that is a symlink into the cache. The link's path contains `pkg/mod`, so that its stack
 * frames are still recognised as dependency code.
 */
function linkToModule({ directory }: GoModule, moduleCache: string): string {
  const links = join(cacheDirectory(), `links-${hashOf(moduleCache).slice(0, 8)}`, "pkg", "mod");
  const link = join(links, relative(moduleCache, directory));
  mkdirSync(dirname(link), { recursive: true });
  return ensureLink(directory, link);
}

/** Returns the path of the go.work or go.mod whose replacements apply to a build. */
async function moduleFileOf({ flags, settings, environment }: BuildTarget, directory: string) {
  const paths = await outputOf(directory, ["env", "GOWORK", "GOMOD"], environment);
  const [workspace = "", module = ""] = paths.split("\n");
  if (workspace !== "" && workspace !== "off") return workspace;
  const given = parseFlags(flags).flags.get("modfile") ?? settings.flags.get("modfile");
  return resolve(directory, given ?? module);
}

async function outputOf(...call: Parameters<typeof go>): Promise<string> {
  const { exitCode, stdout, all } = await go(...call);
  if (exitCode !== 0) throw new CannotCompile(firstError(all));
  return stdout;
}
