import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { otherNetwork, planSources } from "../../lab/plans/sources.ts";
import { clusterSources } from "../../servers/sources.ts";
import { isTesterFile } from "../../verdict/tester-files.ts";
import { type GoSettings, HooksDoNotCompile, whyNotCompiled } from "./go-tool.ts";
import {
  type Folder,
  type Helper,
  helpers,
  hookSources,
  missingNetworkHooks,
  placeHooks,
} from "./hooks.ts";
import type { GoPackage } from "./packages.ts";
import type { Placed } from "./target.ts";

/** Sources by path that replace or add files for the Go tool. The user's files do not change. */
export type Overlay = Map<string, string>;

/**
 * The calls in the user's packages that report what happens and apply schedules. The called
 * functions are in `runtime/`.
 */
export interface Instrumentation {
  /** Differs if the result of `apply` differs. It is known without a start of Go's parser. */
  readonly identity: unknown;
  /** Returns the changed and added sources, and what is in them. */
  apply(settings: GoSettings): Promise<Instrumented>;
  /**
   * Calls `compile` with these sources, and returns its result. If they do not compile with part X,
   * it calls it again without that: the lab's own tests must not suffer.
   */
  compiling<T>(
    settings: GoSettings,
    compile: (overlay: Overlay) => Promise<T>,
  ): Promise<{ result: T; placed: Placed }>;
}

interface Instrumented {
  readonly overlay: Overlay;
  readonly placed: Placed;
}

/** `tested`: the directory of the package whose tests are compiled. A lab's Raft gets part X. */
export function instrument(
  packages: readonly GoPackage[],
  isRace = false,
  tested?: string,
): Instrumentation {
  const isLab = packages.some(({ name }) => name === "labrpc");
  const folders = packages.filter(({ isOwn }) => isOwn).map((own) => folderOf(own, isLab, isRace));
  const texts = new Map(helpers.map((helper) => [helper, helperFiles(helper, isRace)]));
  const plans = planSources(packages, tested);
  const cluster = clusterSources(packages, tested);
  // The name of an ordinary package may end in _test, too.
  const isExternalTest = (path: string, name: string) =>
    folders.some((each) => `${each.name}_test` === name && join(each.directory) === dirname(path));

  /** With a reason, part X is left out. */
  async function apply(settings: GoSettings, whyNoPlans?: string): Promise<Instrumented> {
    const hasPlans = plans !== undefined && whyNoPlans === undefined;
    const found = await placeHooks(folders, settings, hasPlans ? plans.tests : {});
    const names = found.flatMap(({ hooks }) => hooks.map(({ name }) => name));
    const lacked = missingNetworkHooks(names);
    if (hasPlans && lacked.length > 0)
      return apply(settings, `labrpc differs from the course's in ${lacked.join(", ")}`);
    const files = found.filter(
      ({ hooks }) => lacked.length === 0 || hooks[0]?.helper !== "network",
    );
    const overlay: Overlay = new Map(files.map(({ path, text }) => [path, text]));
    for (const { path, package: name, hooks } of files)
      for (const helper of new Set(hooks.map((hook) => hook.helper)))
        for (const [part, text] of helper === "plan" ? [] : texts.get(helper)!) {
          const file = `zz_raft_stress_${part}${isExternalTest(path, name) ? "_test" : ""}.go`;
          const own = text.replace(/^package PACKAGE$/m, `package ${name}`);
          overlay.set(join(dirname(path), file), own);
        }
    if (hasPlans) for (const [path, text] of plans.interpreter) overlay.set(path, text);
    for (const [path, text] of cluster) overlay.set(path, text);
    const none = { tests: [], lacks: {}, ...(whyNoPlans && { whyNone: whyNoPlans }) };
    const placed = {
      hooks: [...new Set(names)].sort(),
      plans: found.find((file) => file.plans)?.plans ?? none,
      otherNetwork: otherNetwork(packages),
    };
    return { overlay, placed };
  }

  return {
    identity: [hookSources(), folders, ...texts, plans, cluster],
    apply,
    async compiling(settings, compile) {
      const compiled = async ({ overlay, placed }: Instrumented) => ({
        result: await compile(overlay),
        placed,
      });
      try {
        return await compiled(await apply(settings));
      } catch (error) {
        if (plans === undefined || !(error instanceof HooksDoNotCompile)) throw error;
        return compiled(await apply(settings, whyNotCompiled(error)));
      }
    },
  };
}

function folderOf(own: GoPackage, isLab: boolean, isRace: boolean): Folder {
  const { name, importPath, directory } = own;
  const sources = [...own.sources].map(([file, text]) => {
    const path = join(directory, file);
    return { path, text, isTester: isTesterFile(path) };
  });
  return { name, importPath, directory, sources, helpers: helpersFor(name, isLab, isRace) };
}

function helpersFor(name: string, isLab: boolean, isRace: boolean): readonly Helper[] {
  // The codec's lock would hide data races.
  if (name === "labgob") return isRace ? [] : ["codec"];
  if (name === "labrpc") return ["network", "notes"];
  return isLab ? ["server", "schedule", "notes"] : ["schedule"];
}

/** Returns the files of a helper, such as codec.go and codec_read.go, by name without `.go`. */
export function helperFiles(helper: Helper, isRace = false): readonly [string, string][] {
  const folder = new URL("../../../runtime/", import.meta.url);
  const isHidden = isRace && helper !== "schedule" && helper !== "notes";
  return readdirSync(folder)
    .filter((name) => name.startsWith(helper))
    .toSorted()
    .map((name) => {
      const text = readFileSync(new URL(name, folder), "utf8");
      return [basename(name, ".go"), withOwnImports(isHidden ? hiddenFromDetector(text) : text)];
    });
}

/** Renames the imports of a helper. The user's package may declare a `path` or `time` itself. */
function withOwnImports(helper: string): string {
  const imports = /^(import |\t)("(?:\w+\/)*(\w+)")$/gm;
  const names = [...helper.matchAll(imports)].map(([, , , name]) => name);
  return helper
    .replace(imports, "$1raftStress_$3 $2")
    .replace(new RegExp(`(?<![\\w.])(?:${names.join("|")})\\.[A-Z]`, "g"), "raftStress_$&");
}

/** Makes the race detector ignore a helper's functions. */
function hiddenFromDetector(helper: string): string {
  const heads = /^(?:func raftStress\w+\(.*|\) .*|.*\bfunc\(\) )\{$/gm;
  const hide = "raftStressRace.RaftStressHide(); defer raftStressRace.RaftStressShow();";
  return helper
    .replace(/^package PACKAGE$/m, '$&\nimport raftStressRace "runtime"')
    .replace(heads, (head) => `${head} ${hide}`);
}

/** Writes the sources and the list of them for `go build -overlay`. Returns the list's path. */
export function writeOverlay(overlay: Overlay, directory: string): string {
  const replace: Record<string, string> = {};
  mkdirSync(directory, { recursive: true });
  for (const [path, text] of overlay) {
    const file = join(directory, `${Object.keys(replace).length}-${basename(path)}`);
    writeFileSync(file, text);
    replace[path] = text && file;
  }
  const list = join(directory, "overlay.json");
  writeFileSync(list, JSON.stringify({ Replace: replace }));
  return list;
}
