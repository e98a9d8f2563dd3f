// Finds the user's type RaftStressCluster, and generates the sources that turn it into tests.

import { readdirSync, readFileSync, realpathSync } from "node:fs";
import { join } from "node:path";
import { declaredTests, goFilesIn } from "@raft-stress/engine/arguments";
import type {
  Build,
  Instrumentation,
  Instrumented,
} from "@raft-stress/engine/build/instrumentation";
import type { GoPackage } from "@raft-stress/engine/build/packages";
import { runtimeSource, serversRuntime } from "./runtime.ts";
import { clusterScenarios } from "./scenarios.ts";

export interface ClusterFile {
  readonly path: string;
  /** The name in its package clause, which may end in `_test`. */
  readonly packageName: string;
  /** The tests that raft-stress adds. */
  readonly tests: readonly string[];
  /** The tests that are not added, because the package already has tests with these names. */
  readonly conflictingTests: readonly string[];
}

/** Returns the test file of a directory that declares RaftStressCluster, if there is one. */
export function clusterFileIn(directory: string): ClusterFile | undefined {
  for (const name of goFilesIn(directory).filter((each) => each.endsWith("_test.go"))) {
    const path = join(directory, name);
    const text = readFileSync(path, "utf8");
    if (!text.includes("RaftStressCluster")) continue;
    const code = text.replaceAll(commentsAndStrings, "");
    const packageName = packageClause.exec(code)?.[1];
    if (packageName === undefined || !declaration.test(code)) continue;
    const declared = declaredTests(directory);
    const names = Object.keys(clusterScenarios);
    const conflictingTests = names.filter((test) => declared.includes(test));
    return {
      path,
      packageName,
      conflictingTests,
      tests: names.filter((test) => !conflictingTests.includes(test)),
    };
  }
  return undefined;
}

/** Reports whether the tests in a directory may start their own binary as a server. */
export function mayStartItself(directory: string): boolean {
  return goFilesIn(directory)
    .filter((name) => name.endsWith("_test.go"))
    .some((name) =>
      /os\.(?:Args\[0\]|Executable)/.test(readFileSync(join(directory, name), "utf8")),
    );
}

/** Returns the name of the package in a directory; undefined if that has no Go file. */
export function packageNameIn(directory: string): string | undefined {
  return goFilesIn(directory)
    .map((name) => readFileSync(join(directory, name), "utf8"))
    .filter((text) => !/^\/\/go:build ignore/m.test(text))
    .map((text) => packageClause.exec(text.replaceAll(commentsAndStrings, ""))?.[1])[0];
}

const packageClause = /^package\s+(\S+)/m;
const commentsAndStrings = /\/\/.*|\/\*[\s\S]*?\*\/|`[^`]*`|"(?:\\.|[^"\n])*"|'(?:\\.|[^'\n])*'/g;
const declaration = /^(?:type\s+|\t)RaftStressCluster\s+(?:struct\b|=\s|[\w.]+$)/m;

/** Adds the driver and its tests, if the package under test declares RaftStressCluster. */
export function withDriver({ packages, tested }: Build, inner: Instrumentation): Instrumentation {
  const file = tested === undefined ? undefined : clusterFileIn(tested);
  if (file === undefined) return inner;
  const testedPackage = packages.find(
    ({ directory }) => realpathSync(directory) === realpathSync(tested!),
  );
  if (testedPackage === undefined) return inner;
  const sources = driverSources(file, testedPackage);
  const extend = ({ overlay, placed }: Instrumented) => ({
    overlay: new Map([...overlay, ...sources]),
    placed: { ...placed, clusterTests: file.tests },
  });
  const { fallback } = inner;
  return {
    ...inner,
    identity: [inner.identity, sources],
    apply: (...tools) => inner.apply(...tools).then(extend),
    ...(fallback && { fallback: (...tools) => fallback(...tools).then(extend) }),
  };
}

function driverSources(
  file: ClusterFile,
  testedPackage: GoPackage,
): readonly (readonly [string, string])[] {
  const names = readdirSync(new URL("cluster", serversRuntime)).filter((name) =>
    name.endsWith(".go"),
  );
  const driver = ["plan/report.go", ...names.toSorted().map((name) => `cluster/${name}`)];
  return [
    [
      join(testedPackage.directory, "zz_raft_stress_cluster_linux_test.go"),
      testFile(file, testedPackage.importPath),
    ],
    ...driver.map((name): [string, string] => [
      join(testedPackage.directory, "raftStressCluster", `zz_raft_stress_${name.split("/")[1]}`),
      runtimeSource(name).replace(/^package .*/m, "package raftStressCluster"),
    ]),
  ];
}

function testFile({ path, packageName, tests }: ClusterFile, importPath: string): string {
  const run = "raftStressCluster.Run(t, new(RaftStressCluster))";
  return [
    // Copies the build constraint, because the type may exist only with certain tags.
    /^\/\/go:build .*\n/m.exec(readFileSync(path, "utf8"))?.[0] ?? "",
    `package ${packageName}`,
    'import raftStressTesting "testing"',
    `import "${importPath}/raftStressCluster"`,
    ...tests.map((test) => `func ${test}(t *raftStressTesting.T) { ${run} }`),
    "",
  ].join("\n");
}
