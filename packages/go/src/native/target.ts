import { mkdirSync, rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { cacheFolder } from "../build/cache.ts";
import { type GoSettings, NotSupported } from "../build/go-tool.ts";
import type { CompileRequest, Target } from "../build/target.ts";
import { changedLibrary, helperFile, helpers, libraryChanges } from "./library.ts";
import { networkChanges, networkInMemory } from "./network.ts";

/** The first minor version of Go 1 whose runtime has all places that are changed. */
const firstVersion = 23;

/**
 * Returns how to compile tests that run as native programs on a virtual clock. Throws NotSupported
 * if this system or version of Go cannot do that.
 */
export function nativeTarget(settings: GoSettings, { tags, race }: CompileRequest): Target {
  const { minorVersion } = settings;
  if (process.platform !== "linux" || !["x64", "arm64"].includes(process.arch))
    throw new NotSupported("only Linux has a virtual clock for native programs", true);
  if (!(minorVersion >= firstVersion))
    throw new NotSupported(`${settings.version} is older than Go 1.${firstVersion}`, true);
  const goRoot = replaceable(settings);
  const environment = { GOROOT: goRoot, GOTOOLCHAIN: "local" };
  const allTags = ["faketime", "osusergo", ...(tags === undefined ? [] : [tags])];
  const library = async () => {
    const network = await networkInMemory(goRoot, environment, minorVersion);
    return new Map([...changedLibrary(goRoot, minorVersion), ...network]);
  };
  // The changes for the race detector are those of one architecture.
  const canDetect = settings.hasCgo && process.arch === "x64";
  return {
    engine: "native",
    environment,
    flags: [...(race && canDetect ? ["-race"] : []), "-tags", allTags.join(",")],
    library,
    identity: [libraryChanges, networkChanges, ...helpers.map(helperFile)],
  };
}

/**
 * Returns the folder of Go. The go tool cannot replace files in its cache of modules, where it
 * keeps the versions that go.mod asks for, but follows a link to them.
 */
function replaceable({ goRoot, moduleCache, version }: GoSettings): string {
  if (!goRoot.startsWith(join(moduleCache, "/"))) return goRoot;
  const link = join(cacheFolder, version);
  mkdirSync(cacheFolder, { recursive: true });
  rmSync(link, { force: true });
  symlinkSync(goRoot, link);
  return link;
}
