// Code coverage. `go test -cover` ignores overlays, and loses the counts of a process that panics
// or is killed. So `go tool cover` is only used to find the blocks, and each block sends a report
// the first time it is executed.

import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { CodeBlock } from "@raft-stress/results";
import { newWorkDirectory } from "./cache.ts";
import { CannotCompile, go } from "./go-tool.ts";
import type { GoPackage } from "./packages.ts";
import type { BuildTarget, CoveredPackage } from "./target.ts";

const variable = "raftStressCover";
const reachFile = "zz_raft_stress_cover.go";

/**
 * Returns the blocks of the package in a directory, and its sources instrumented to report them.
 */
export async function coverPackage(
  directory: string,
  packages: readonly GoPackage[],
  { flags, environment }: BuildTarget,
  isLeftOut?: (file: string) => boolean,
): Promise<CoveredPackage> {
  const format = "{{.Dir}}{{range .GoFiles}}\t{{.}}{{end}}{{range .CgoFiles}}\t{{.}}{{end}}";
  const listed = await go(directory, ["list", "-json=false", ...flags, "-f", format], environment);
  const [packageDirectory = "", ...names] = listed.stdout.split("\t");
  const tested = packages.find((each) => each.directory === packageDirectory);
  if (tested === undefined) throw new CannotCompile(listed.all);
  const blocks: CodeBlock[] = [];
  const overlay = new Map<string, string>();
  for (const name of names) {
    const file = join(packageDirectory, name);
    if (isLeftOut?.(file)) continue;
    const [code, table] = await withCounters(directory, tested.sources.get(name)!);
    const counter = new RegExp(`${variable}\\.Count\\[(\\d+)\\] = 1`, "g");
    const reporting = code.replace(counter, (_, blockIndex: string) => {
      const number = blocks.length + Number(blockIndex);
      return `raftStressReach(${number}, "[\\"reached\\",${number}]")`;
    });
    overlay.set(file, reporting);
    blocks.push(...blocksIn(table, file, `${tested.importPath}/${name}`));
  }
  overlay.set(join(packageDirectory, reachFile), reachFunction(tested.name, blocks.length));
  return { blocks, overlay };
}

/**
 * Returns the source with coverage counters and their position table. Line numbers are preserved.
 */
async function withCounters(directory: string, source: string) {
  const workDirectory = newWorkDirectory();
  try {
    const file = join(workDirectory, "source.go");
    writeFileSync(file, source);
    const args = ["tool", "cover", "-mode=set", `-var=${variable}`, file];
    const { exitCode, stdout, all } = await go(directory, args);
    if (exitCode !== 0) throw new CannotCompile(all);
    return stdout.replace(/^\/\/line .*\n/, "").split(`var ${variable} = `) as [string, string];
  } finally {
    rmSync(workDirectory, { recursive: true, force: true });
  }
}

function blocksIn(table: string, file: string, profileName: string): readonly CodeBlock[] {
  const statements = [...table.matchAll(/^\t\t(\d+), \/\/ \d+$/gm)];
  return [...table.matchAll(/^\t\t(\d+), (\d+), (0x\w+),/gm)].map(
    ([, first, last, columns], i) => ({
      file,
      profileName,
      line: Number(first),
      column: Number(columns) & 0xffff,
      lastLine: Number(last),
      lastColumn: Number(columns) >>> 16,
      statements: Number(statements[i]![1]),
    }),
  );
}

function reachFunction(name: string, blocks: number): string {
  return `package ${name}

import raftStressRuntime "runtime"
var raftStressIsReached [${blocks}]bool

//go:norace
func raftStressReach(block int, report string) {
	if !raftStressIsReached[block] {
		raftStressIsReached[block] = true
		raftStressRuntime.RaftStressReport(report)
	}
}
`;
}

/** Returns a target that compiles the instrumented sources. */
export function withCoverage(
  target: BuildTarget,
  coverage: CoveredPackage | undefined,
): BuildTarget {
  const overlay = new Map([...target.settings.overlay, ...(coverage?.overlay ?? [])]);
  return { ...target, settings: { ...target.settings, overlay } };
}
