import { addedFiles } from "../build/added-files.ts";
import { buildArguments, type Flags } from "../build/flags.ts";
import { type GoSettings, NotSupported, replaceableRoot } from "../build/go-tool.ts";
import { orderChanges } from "../build/orders.ts";
import type { Target } from "../build/target.ts";
import { changedLibrary, libraryChanges } from "./library.ts";
import { networkChanges, networkInMemory } from "./network.ts";

/** The first minor version of Go 1 whose runtime has all places that are changed. */
const firstVersion = 23;

/**
 * Returns how to compile native programs that run on a virtual clock. Throws NotSupported if this
 * system or version of Go cannot do that.
 */
export function nativeTarget(settings: GoSettings, given: Flags): Target {
  const { minorVersion } = settings;
  if (process.platform !== "linux" || !["x64", "arm64"].includes(process.arch))
    throw new NotSupported("only Linux has a virtual clock for native programs", true);
  if (!(minorVersion >= firstVersion))
    throw new NotSupported(`${settings.version} is older than Go 1.${firstVersion}`, true);
  const goRoot = replaceableRoot(settings);
  const environment = { ...settings.variables, GOROOT: goRoot, GOTOOLCHAIN: "local" };
  const library = async () => {
    const network = await networkInMemory(goRoot, environment, minorVersion);
    return new Map([...changedLibrary(goRoot, minorVersion), ...network]);
  };
  // The changes for the race detector are those of one architecture.
  const canDetect = settings.hasCgo && process.arch === "x64";
  const race = given.get("race") ?? settings.flags.get("race");
  const flags = new Map(given).set("race", String(race === "true" && canDetect));
  return {
    engine: "native",
    settings,
    environment,
    flags: buildArguments(flags, settings.flags, ["faketime", "osusergo"]),
    library,
    identity: [orderChanges, libraryChanges, networkChanges, ...addedFiles("library", "")],
  };
}
