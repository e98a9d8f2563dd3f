// Adds hooks to the Antithesis SDK. They go into whichever variant of its functions the build tags
// select, so no tag is needed, and the SDK's native library and output file stay unused.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { CannotCompile } from "@raft-stress/engine/build/go-tool";
import type {
  Build,
  Instrumentation,
  Instrumented,
} from "@raft-stress/engine/build/instrumentation";
import type { GoPackage } from "@raft-stress/engine/build/packages";
import { assertionsIn } from "./catalogue.ts";
import { type Assertion, sdkFunctions, sdkModule, sdkPackage } from "./sdk.ts";

/** Information about a binary's assertions, collected during its build. */
export interface AssertionFacts {
  /** Whether hooks were requested, which also applies to the programs that the binary starts. */
  readonly observesAssertions?: boolean;
  /** The assertions in its sources. Undefined unless it uses the SDK and the hooks were applied. */
  readonly assertions?: readonly Assertion[];
  readonly whyNoAssertions?: string;
}

export function withAssertionHooks(build: Build, inner: Instrumentation): Instrumentation {
  const sdk = build.packages.find(({ importPath }) => importPath === sdkPackage);
  const hooks = sdk && hooksFor(sdk, build);
  const withFacts = ({ overlay, placed }: Instrumented, facts?: AssertionFacts): Instrumented => ({
    overlay,
    placed: { ...placed, observesAssertions: true, ...facts },
  });
  const withoutHooks = (plain: Instrumented, why: string) =>
    withFacts(plain, {
      whyNoAssertions: `the hooks do not fit ${sdkModule} ${sdk?.module?.version ?? ""} (${why})`,
    });
  const applyHooks = async (
    plain: Instrumented,
    patch: Parameters<Instrumentation["apply"]>[1],
  ) => {
    if (hooks === undefined) return withFacts(plain);
    try {
      const overlay = await patch(hooks.patch, plain.overlay);
      return withFacts({ ...plain, overlay }, { assertions: hooks.assertions });
    } catch (error) {
      if (!(error instanceof CannotCompile)) throw error;
      return withoutHooks(plain, error.message);
    }
  };
  const fallback: Instrumentation["fallback"] = async (place, why, patch) =>
    inner.fallback && !/antithesis|zz_raft_stress_assert/.test(why)
      ? applyHooks(await inner.fallback(place, why, patch), patch)
      : withoutHooks(await inner.apply(place, patch), why);
  return {
    ...inner,
    identity: [inner.identity, "assertions", hooks?.patch.edits, hooks?.patch.added],
    apply: async (place, patch) => applyHooks(await inner.apply(place, patch), patch),
    ...((hooks || inner.fallback) && { fallback }),
  };
}

function hooksFor(sdk: GoPackage, { packages, tested }: Build) {
  const functions = sdkFunctions([...sdk.sources.values()].join("\n"));
  const edits = Object.fromEntries(
    functions.map(({ name, parameters, hook }) => [`${name}(${parameters})`, { begin: hook }]),
  );
  const directory = new URL("../../runtime/assertions/", import.meta.url);
  const added = readdirSync(directory).map((name): [string, string] => [
    `zz_raft_stress_assert_${name}`,
    readFileSync(new URL(name, directory), "utf8"),
  ]);
  const types = new Map(functions.map(({ name, type }) => [name, type]));
  const assertions = packages.flatMap(({ directory, sources, module }) =>
    [...(module?.path === sdkModule ? [] : sources)]
      .filter(([name]) => !name.endsWith("_test.go") || directory === tested)
      .flatMap(([name, text]) => assertionsIn(join(directory, name), text, types)),
  );
  return { patch: { patched: sdk, edits, added }, assertions };
}
