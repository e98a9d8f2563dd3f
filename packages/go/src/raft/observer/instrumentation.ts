// Adds the hooks that observe a hand-written Raft to a binary.
import { readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { moduleFile } from "@raft-stress/engine/arguments";
import type { ChangedFile } from "@raft-stress/engine/build/hooks";
import {
  type Build,
  hookedPackage,
  type Instrumentation,
  type Instrumented,
} from "@raft-stress/engine/build/instrumentation";
import {
  type GoModule,
  type GoPackage,
  isBuiltFromFiles,
  isOtherLocalCode,
} from "@raft-stress/engine/build/packages";
import type { StateLayout } from "../state-layout.ts";
import { statePairsIn } from "../state-names.ts";
import { layoutSource } from "./layout.ts";

/** What the build of a binary has shown about its own Raft. */
export interface OwnRaftFacts {
  /** Absent if no struct resembles a Raft. */
  readonly stateLayout?: StateLayout | undefined;
  /** Why the binary was built without the hooks. */
  readonly whyUnobserved?: string;
}

/** The runtime of an older Go sends no notes. */
const minGo = 23;

const observerName = "raftStressState";

/** Only a trial run can choose among candidates for the fields, or confirm a store. */
export function withStateHooks(
  { packages, names, goMinorVersion = minGo }: Build,
  inner: Instrumentation,
  { hasTrial = false } = {},
): Instrumentation {
  const module = mainModuleOf(packages);
  if (module === undefined) return withoutHooks(inner, "the package is in no module");
  if (goMinorVersion < minGo) return withoutHooks(inner, `that needs Go 1.${minGo} or newer`);
  const others = packages.filter(isOtherLocalCode).map((each) => hookedPackage(each, []));
  const state = {
    observer: `${module.path}/${observerName}`,
    hasTrial,
    names: Object.fromEntries(statePairsIn(names).map((pair) => [pair.name, pair])),
  };
  const sources = observerSources();
  const pathOf = (name: string) => join(module.directory, observerName, `zz_raft_stress_${name}`);
  return {
    ...inner,
    identity: [inner.identity, state, others.map(({ importPath }) => importPath), [...sources]],
    async apply(place, patch) {
      let files: readonly (ChangedFile & { readonly state?: StateLayout })[] = [];
      const { overlay, placed } = await inner.apply(async (request) => {
        const extended = { ...request, folders: [...request.folders, ...others], state };
        files = await place(extended);
        return files;
      }, patch);
      const stateLayout = files.find((file) => file.state)?.state;
      if (stateLayout !== undefined) {
        for (const [name, text] of sources) overlay.set(pathOf(name), text);
        overlay.set(pathOf("layout.go"), layoutSource(stateLayout));
      }
      return { overlay, placed: { ...placed, stateLayout } satisfies OwnRaftFacts };
    },
    async fallback(place, why, patch) {
      const { apply, fallback } = withoutHooks(inner, why);
      return {
        ...(await apply(place, patch)),
        fallback: fallback && ((next) => fallback(place, next, patch)),
      };
    },
  };
}

function withoutHooks(inner: Instrumentation, whyUnobserved: string): Instrumentation {
  const marked = ({ overlay, placed }: Instrumented) => ({
    overlay,
    placed: { ...placed, whyUnobserved } satisfies OwnRaftFacts,
  });
  const { fallback } = inner;
  return {
    ...inner,
    identity: [inner.identity, whyUnobserved],
    apply: (...given) => inner.apply(...given).then(marked),
    ...(fallback && { fallback: (...given) => fallback(...given).then(marked) }),
  };
}

function mainModuleOf(packages: readonly GoPackage[]): Omit<GoModule, "version"> | undefined {
  const main = packages.findLast((each) => each.isOwn || isBuiltFromFiles(each));
  const file = main && moduleFile(main.directory);
  if (file === undefined) return undefined;
  const path = /^module\s+"?([^\s"]+)/m.exec(readFileSync(file, "utf8"))?.[1];
  return path === undefined ? undefined : { path, directory: dirname(file) };
}

function observerSources(): ReadonlyMap<string, string> {
  const sources = new Map<string, string>();
  for (const part of ["common", "own"]) {
    const directory = new URL(`../../../runtime/rafts/${part}/`, import.meta.url);
    for (const name of readdirSync(directory).toSorted())
      sources.set(name, readFileSync(new URL(name, directory), "utf8"));
  }
  return sources;
}
