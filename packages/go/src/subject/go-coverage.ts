// --coverage and --coverprofile for Go.

import { readFileSync } from "node:fs";
import type { CodeBlock } from "@raft-stress/results";
import type { Backend, Suite } from "@raft-stress/runner";
import type { UnreachedCode } from "@raft-stress/runner/results";
import { groupBy } from "@raft-stress/system/groups";
import { markUnwritten, writeResultFile } from "@raft-stress/system/unwritten-files";

/** Returns a suite that counts the runs that reach each block of its code. */
export function withCoverage(suite: Suite): Suite {
  const { codeBlocks = [], opened } = suite;
  const runs = new Map(codeBlocks.map((block) => [block, 0]));
  const uncounted = new Set<string>();
  const warnUnmeasured = (tests: string) =>
    opened.warn(`coverage is not measured in real time: ${tests}`);
  const unreachedCode = async () => {
    const { coverprofile } = opened.options;
    if (coverprofile !== undefined) writeProfile(coverprofile, runs);
    if (uncounted.size > 0) warnUnmeasured([...uncounted].join(", "));
    return unreachedIn(runs);
  };
  return {
    ...suite,
    async start(...started): Promise<Backend> {
      const backend = await suite.start(...started);
      const isVirtual = opened.options.clock === "virtual";
      const { coverprofile } = opened.options;
      if (!isVirtual) warnUnmeasured("use go test -cover");
      if (!isVirtual && coverprofile !== undefined)
        markUnwritten(coverprofile, "a profile needs the virtual clock");
      return {
        ...backend,
        ...(isVirtual && { unreachedCode }),
        onRun({ job, reachedBlocks }) {
          if (reachedBlocks === undefined) uncounted.add(job.test);
          for (const block of reachedBlocks ?? []) runs.set(block, runs.get(block)! + 1);
        },
      };
    },
  };
}

function writeProfile(file: string, runs: ReadonlyMap<CodeBlock, number>): void {
  const lines = [...runs].map(
    ([{ profileName, line, column, lastLine, lastColumn, statements }, count]) =>
      `${profileName}:${line}.${column},${lastLine}.${lastColumn} ${statements} ${count}\n`,
  );
  writeResultFile(file, `mode: count\n${lines.join("")}`);
}

/** Returns the code that no run has reached: branches first, then whole functions. */
function unreachedIn(runs: ReadonlyMap<CodeBlock, number>): readonly UnreachedCode[] {
  const blocks = [...runs.keys()].filter(({ statements }) => statements > 0);
  const found = [...new Set(blocks.map(({ file }) => file))].flatMap((file) => {
    const lines = readFileSync(file, "utf8").split("\n");
    // A block belongs to the last declaration that begins before it.
    const headOf = (block: CodeBlock) =>
      lines.findLastIndex((text, i) => i < block.line && /^(?:func|var)\b/.test(text));
    const inFile = blocks.filter((each) => each.file === file);
    const byHead = groupBy(inFile, headOf);
    return [...byHead].flatMap(([head, functionBlocks]) => {
      const functionName = /^(?:func|var) (?:\([^)]*\) )?(\w+)/.exec(lines[head] ?? "")?.[1] ?? "";
      const isBranch = functionBlocks.some((block) => runs.get(block)! > 0);
      return gapsIn(functionBlocks, runs).map((gap) => {
        const line = isBranch ? gap.line : head + 1;
        const text = lines[line - 1]?.trim() ?? "";
        return { file, line, lastLine: gap.lastLine, text, functionName, isBranch };
      });
    });
  });
  return found.toSorted((a, b) => Number(b.isBranch) - Number(a.isBranch));
}

/** Merges consecutive unreached blocks of a function. */
function gapsIn(blocks: readonly CodeBlock[], runs: ReadonlyMap<CodeBlock, number>) {
  const sorted = blocks.toSorted((a, b) => a.line - b.line || a.column - b.column);
  const gaps: { line: number; lastLine: number }[] = [];
  for (const [i, block] of sorted.entries()) {
    if (runs.get(block)! > 0) continue;
    const { line, lastLine } = block;
    if (i > 0 && runs.get(sorted[i - 1]!) === 0) gaps.at(-1)!.lastLine = lastLine;
    else gaps.push({ line, lastLine });
  }
  return gaps;
}
