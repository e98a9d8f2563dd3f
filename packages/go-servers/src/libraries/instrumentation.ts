// Adds the hooks to the Raft library of a server's binary.

import { basename } from "node:path";
import { CannotCompile } from "@raft-stress/engine/build/go-tool";
import type {
  Build,
  Instrumentation,
  Instrumented,
} from "@raft-stress/engine/build/instrumentation";
import type { GoPackage } from "@raft-stress/engine/build/packages";
import { sdkModule } from "@raft-stress/go/kind";
import { runtimeSource } from "../runtime.ts";
import { etcd } from "./etcd.ts";
import { hashicorp } from "./hashicorp.ts";
import type { Library } from "./library.ts";

/** In the order of `raftStressLibrary` in runtime/rafts. */
export const libraries: readonly Library[] = [hashicorp, etcd];

/** What the build of a binary has shown about the limits of the checks. */
export interface BinaryFacts {
  /** Why its Raft library has no hooks. */
  readonly whyUnhooked?: string;
  /** The import paths of its packages with C code, outside the standard library. */
  readonly cgoPackages?: readonly string[];
}

const commonFiles = ["common/reports.go", "common/sites.go", "common/race.go", "common/norace.go"];

export function usesLibrary({ packages }: Build): boolean {
  const paths = libraries.flatMap(({ importPath, formerPaths }) => [importPath, ...formerPaths]);
  return packages.some(({ importPath }) => paths.includes(importPath));
}

export function withLibraryHooks({ packages }: Build, inner: Instrumentation): Instrumentation {
  // The C code of the Antithesis SDK only looks for its native library.
  const cgoPackages = packages
    .filter(({ hasCgo, module }) => hasCgo && module?.path !== sdkModule)
    .map(({ importPath }) => importPath);
  const find = (pathsOf: (library: Library) => readonly string[]) =>
    libraries.flatMap((library) =>
      packages
        .filter(({ importPath }) => pathsOf(library).includes(importPath))
        .map((found) => ({ library, found })),
    );
  const hooked = find(({ importPath }) => [importPath]).map((each) => ({
    ...each,
    ...hooksFor(each.library, each.found),
  }));
  const [used] = [...hooked, ...find(({ formerPaths }) => formerPaths)];
  const withFacts = ({ overlay, placed }: Instrumented, why?: string): Instrumented => {
    const whyUnhooked = used && why && describeMismatch(used.library, used.found, why);
    const facts: BinaryFacts = { cgoPackages, ...(whyUnhooked && { whyUnhooked }) };
    return { overlay, placed: { ...placed, ...facts } };
  };
  const identity = [inner.identity, cgoPackages, hooked.map(({ edits, added }) => [edits, added])];
  if (hooked.length === 0)
    return {
      ...inner,
      identity,
      apply: async (...tools) => withFacts(await inner.apply(...tools), "it is too old"),
    };
  return {
    ...inner,
    identity,
    async apply(place, patch) {
      const plain = await inner.apply(place, patch);
      let { overlay } = plain;
      try {
        for (const { found, edits, added } of hooked)
          overlay = await patch({ patched: found, edits, added }, overlay);
      } catch (error) {
        if (!(error instanceof CannotCompile)) throw error;
        return withFacts(plain, error.message);
      }
      return withFacts({ ...plain, overlay });
    },
    fallback: async (place, why, patch) => withFacts(await inner.apply(place, patch), why),
  };
}

function hooksFor(library: Library, { sources }: GoPackage) {
  const { edits, files } = library.hooks([...sources.values()].join("\n"));
  const added = [...commonFiles, ...files].map((file): [string, string] => [
    `zz_raft_stress_${basename(file)}`,
    runtimeSource(`rafts/${file}`),
  ]);
  return { edits, added };
}

function describeMismatch({ name, versions }: Library, { module }: GoPackage, why: string): string {
  const used = `${name} ${module?.version ?? ""}`.trim();
  return `the hooks are for ${versions}, and do not fit this copy of ${used} (${why})`;
}
