// Adds the hooks that record the steps and writes of a plain test or a real server. They slow the
// code down and may change its runs, so only a second binary has them.
import { dirname, join } from "node:path";
import type { ChangedFile } from "@raft-stress/engine/build/hooks";
import {
  type Build,
  hookedPackage,
  type Instrumentation,
  type Instrumented,
  type PlaceHooks,
  withHelpers,
} from "@raft-stress/engine/build/instrumentation";
import { isBuiltFromFiles, isOtherLocalCode } from "@raft-stress/engine/build/packages";
import { helperFiles } from "../hook-sources.ts";
import type { StateLayout } from "../raft/state-layout.ts";
import { statePairsIn } from "../raft/state-names.ts";
import { isGenerated } from "./generated-files.ts";

export interface RecorderFacts {
  /** Only in a binary with these hooks, if a struct has the term and the role of a Raft. */
  readonly nodeLayout?: StateLayout | undefined;
}

export function withCodeHooks({ packages, names }: Build, inner: Instrumentation): Instrumentation {
  const local = packages
    .filter((each) => each.isOwn || isOtherLocalCode(each))
    .map((each) => hookedPackage(each, []));
  const generated = local.flatMap(({ sources }) => sources).filter(({ text }) => isGenerated(text));
  const recorder = {
    names: Object.fromEntries(statePairsIn(names).map((pair) => [pair.name, pair])),
    generated: Object.fromEntries(generated.map(({ path }) => [path, true])),
  };
  const helpers = [...helperFiles("notes"), ...helperFiles("objects")];
  const fromFiles = packages.find(isBuiltFromFiles);

  async function extend(place: PlaceHooks, apply: (place: PlaceHooks) => Promise<Instrumented>) {
    let files: readonly (ChangedFile & { readonly nodes?: StateLayout })[] = [];
    const { overlay, placed } = await apply(async (request) => {
      const isNew = (directory: string) =>
        !request.folders.some((it) => it.directory === directory);
      const folders = [...request.folders, ...local.filter(({ directory }) => isNew(directory))];
      files = await place({ ...request, folders, recorder });
      return files;
    });
    // The files themselves are in the overlay, where a later patch may have changed them.
    const complete = new Map([...withHelpers(files, local, { objects: helpers }), ...overlay]);
    const host = files.find(
      ({ path, hooks }) =>
        fromFiles !== undefined &&
        dirname(path) === join(fromFiles.directory) &&
        hooks.some(({ helper }) => helper === "objects"),
    );
    if (host !== undefined)
      complete.set(host.path, withAppended(complete.get(host.path)!, helpers));
    const nodeLayout = files.find((file) => file.nodes)?.nodes;
    return { overlay: complete, placed: { ...placed, nodeLayout } satisfies RecorderFacts };
  }

  const { fallback } = inner;
  return {
    ...inner,
    identity: [inner.identity, recorder, helpers],
    apply: (place, patch) => extend(place, (extended) => inner.apply(extended, patch)),
    ...(fallback && {
      fallback: (place, why, patch) => extend(place, (extended) => fallback(extended, why, patch)),
    }),
  };
}

/** `go run main.go` compiles no other file, so the helpers must be in one that it names. */
function withAppended(source: string, helpers: readonly (readonly [string, string])[]): string {
  const importLine = /^import .*$/m;
  const [imported] = importLine.exec(helpers[0]![1])!;
  const declarations = helpers.map(([, text]) => text.split(importLine)[1]);
  return [source.replace(/^package main/m, `$&; ${imported}`), ...declarations].join("\n");
}
