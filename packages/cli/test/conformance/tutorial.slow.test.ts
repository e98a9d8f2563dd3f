import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beyondTests, labTests, paperTests } from "@raft-stress/harness";
import { expect, it } from "vitest";
import { scaled } from "../../../../scripts/test-parameters.mjs";
import { newDirectory } from "../../../system/test/support/project.ts";
import { bundle } from "../../testing/raft-thread.mjs";
import { start } from "../support/command.ts";
import { failures, fileOf, jobsOf, runAll } from "../support/rafts.ts";

/** The sections of the tutorial, one for each part of the lab, and 2P. */
const parts = ["examples/tutorials/your-own-raft.md", "examples/members/README.md"]
  .map((page) => readFileSync(fileOf(page), "utf8"))
  .join("")
  .split(/^## (?=2[A-DP]: )/m);

/**
 * Returns the text of a class member or a declaration: from the line that starts with its name at
 * this indentation to its closing line.
 */
function findPiece(code: string, indentation: string, name: string): string | undefined {
  const words = "(?:(?:readonly|async|interface|class) )*";
  const begin = `^${indentation}${words}${name}\\b`;
  return new RegExp(`${begin}(?:[^\\n]*;$|.*?^${indentation}\\};?$)`, "ms").exec(code)?.[0];
}

function namesIn(block: string, indentation: string): string[] {
  const begins = new RegExp(
    `^${indentation}(?:(?:readonly|async|interface|class) )*([\\w$]+)`,
    "gm",
  );
  return [...block.matchAll(begins)].map(([, name]) => name!);
}

/** Inserts a block of the page into the file, as the page describes: members into the class. */
function insert(file: string, block: string): string {
  if (!block.startsWith("  ")) return insertPieces(file, block, "", "\nconst sleep");
  const [code] = /^class MyRaft .*?^\}$/ms.exec(file)!;
  return file.replace(code, () => insertPieces(code, block, "  ", "\n  constructor("));
}

/** Replaces the pieces that have the same names, and adds the others before `end`. */
function insertPieces(code: string, block: string, indentation: string, end: string): string {
  return namesIn(block, indentation).reduce((result, name) => {
    const text = findPiece(block, indentation, name)!;
    const old = findPiece(result, indentation, name);
    return old === undefined
      ? result.replace(end, () => `\n${text}\n${end}`)
      : result.replace(old, () => text);
  }, code);
}

/** Each of these tests takes as long as the rest of its part. */
const isLong = /Figure8Unreliable|Churn/;
const seeds = Array.from({ length: scaled(1) }, (_, i) => i + 1);

it("the code of the tutorial passes the tests of each part, and 2X after 2D and 2P", async () => {
  const path = join(newDirectory(), "my-raft.ts");
  await start(["init", path], {});
  let code = readFileSync(path, "utf8");
  for (const text of parts.slice(1)) {
    const title = text.slice(0, 2);
    for (const [, block] of text.matchAll(/^```ts\n(.*?)^```$/gms)) code = insert(code, block!);
    writeFileSync(path, code);
    const tests = [...labTests, ...paperTests].filter(
      ({ part, name, needs = "changeMembers" }) =>
        part === title && !isLong.test(name) && needs === "changeMembers",
    );
    const jobs = tests.flatMap(({ name }) => jobsOf(name, [1]));
    if (title === "2D" || title === "2P")
      jobs.push(...beyondTests.flatMap(({ name }) => jobsOf(name, seeds)));
    expect(failures(await runAll(await bundle(path), jobs)), title).toEqual([]);
  }
});
