// Tests the blocks of Go tests that are no labs. To write the expected texts again:
//
//     npx vitest run packages/cli/test/reports/go-blocks -u
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { has } from "../../../../scripts/programs.mjs";
import { newDirectory } from "../../../system/test/support/project.ts";
import { execute } from "../support/in-process.ts";

const cwd = join(import.meta.dirname, "../fixtures/go-blocks");

/** Returns the blocks by their test, without the lines that other tests are about. */
async function blocksOf(...args: readonly string[]): Promise<ReadonlyMap<string, string>> {
  const output = newDirectory();
  const summary = join(output, "summary.md");
  const options = ["-n", "2", "-o", output, "--summary", summary, "--explain-budget", "0.001ms"];
  await execute(["--go", ".", ...options, ...args], { cwd });
  const sections = readFileSync(summary, "utf8").matchAll(
    /^### `([^\n]*)`\n\n```text\n(.*?)```/gms,
  );
  const blocks = Array.from(sections, ([, headline, text]) => {
    const [, test] = /^2 of 2 runs of (\w+)/m.exec(text!) ?? [];
    const lines = text!.replaceAll(/^(?:log:|next:|replay:|fixed:|2 of 2 runs) .*\n/gm, "");
    return [test!, `${headline}\n${lines}`] as const;
  });
  return new Map(blocks.toSorted(([a], [b]) => a.localeCompare(b)));
}

const textOf = (blocks: ReadonlyMap<string, string>, isShown: (test: string) => boolean) =>
  [...blocks].flatMap(([test, block]) => (isShown(test) ? `${test}\n${block}` : [])).join("\n");

it.runIf(has("linux", "go"))(
  "each failure has its own headline and lines, with -test.v, too",
  async () => {
    const blocks = await blocksOf();
    const isBubble = (test: string) => test.startsWith("TestBubble");
    await expect(textOf(blocks, (test) => !isBubble(test))).toMatchFileSnapshot("texts/go.txt");
    // Go has had bubbles since 1.25.
    if (blocks.has("TestBubbleLeak"))
      await expect(textOf(blocks, isBubble)).toMatchFileSnapshot("texts/go-bubbles.txt");
    expect(await blocksOf("-args", "-test.v")).toEqual(blocks);
  },
);
