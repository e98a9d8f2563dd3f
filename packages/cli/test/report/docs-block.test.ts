import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { newDirectory, start } from "../support/command.ts";
import { slashed } from "../support/portable.ts";
import { fileOf } from "../support/rafts.ts";

/** Returns the block of the buggy example on a page. */
const blockIn = (page: string) =>
  /^Election Quorum is violated .*?^ {2}next: .*?$/ms.exec(readFileSync(fileOf(page), "utf8"))![0];

it("the block in the README is what its replay command prints", async () => {
  const block = blockIn("README.md");
  const [, args] = /replay: \S+ (.*) \.\.\.$/m.exec(block)!;
  const raft = "examples/lab-style-buggy/raft.ts";
  const command = [...args!.split(" "), raft, "-o", newDirectory()];
  const { stdout } = await start(command, { cwd: fileOf(".") });
  // The other lines are about the runs that found it.
  expect(slashed(stdout)).toContain(/^ {2}S1 leads .*?(?=^ {2}size: )/ms.exec(block)![0]);
});
