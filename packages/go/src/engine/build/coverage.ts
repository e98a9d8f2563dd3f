// Code coverage. `go test -cover` ignores overlays, and loses the counts of a process that panics
// or is killed. So Go's tool only finds the blocks, and each sends a report when first reached.
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { newWorkFolder } from "./cache.ts";
import { CannotCompile, go } from "./go-tool.ts";
import type { GoPackage } from "./packages.ts";
import type { CodeBlock, Coverage, Target } from "./target.ts";

const variable = "raftStressCover";
const reachFile = "zz_raft_stress_cover.go";

/** Returns the blocks of the package in a directory, and its sources with the reports. */
export async function coverPackage(
  directory: string,
  packages: readonly GoPackage[],
  { flags, environment }: Target,
  isLeftOut?: (file: string) => boolean,
): Promise<Coverage> {
  const format = "{{.Dir}}{{range .GoFiles}}\t{{.}}{{end}}{{range .CgoFiles}}\t{{.}}{{end}}";
  const listed = await go(directory, ["list", "-json=false", ...flags, "-f", format], environment);
  const [folder = "", ...names] = listed.stdout.split("\t");
  const own = packages.find((each) => each.directory === folder);
  if (own === undefined) throw new CannotCompile(listed.all);
  const blocks: CodeBlock[] = [];
  const overlay = new Map<string, string>();
  for (const name of names) {
    const file = join(folder, name);
    if (isLeftOut?.(file)) continue;
    const [code, table] = await withCounters(directory, own.sources.get(name)!);
    const counter = new RegExp(`${variable}\\.Count\\[(\\d+)\\] = 1`, "g");
    const reporting = code.replace(counter, (_, own: string) => {
      const number = blocks.length + Number(own);
      return `raftStressReach(${number}, "[\\"reached\\",${number}]")`;
    });
    overlay.set(file, reporting);
    blocks.push(...blocksIn(table, file, `${own.importPath}/${name}`));
  }
  overlay.set(join(folder, reachFile), reachFunction(own.name, blocks.length));
  return { blocks, overlay };
}

/** Returns a source with counters, and the table of their positions. Lines keep their numbers. */
async function withCounters(directory: string, source: string) {
  const folder = newWorkFolder();
  try {
    const file = join(folder, "source.go");
    writeFileSync(file, source);
    const args = ["tool", "cover", "-mode=set", `-var=${variable}`, file];
    const { exitCode, stdout, all } = await go(directory, args);
    if (exitCode !== 0) throw new CannotCompile(all);
    return stdout.replace(/^\/\/line .*\n/, "").split(`var ${variable} = `) as [string, string];
  } finally {
    rmSync(folder, { recursive: true, force: true });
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

/** Returns a target that compiles the sources with the reports. */
export function covering(target: Target, coverage: Coverage | undefined): Target {
  const overlay = new Map([...target.settings.overlay, ...(coverage?.overlay ?? [])]);
  return { ...target, settings: { ...target.settings, overlay } };
}
