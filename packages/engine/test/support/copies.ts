import fs from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { onTestFinished } from "vitest";
import type { GoSettings } from "../../src/build/go-tool.ts";
import { runLayoutOf } from "../../src/files/layout.ts";
import { fileNeedsOf } from "../../src/files/needs.ts";
import { RunCopies } from "../../src/files/run-copies.ts";
import { FileSelection } from "../../src/files/selection.ts";
import { copyLimitsFor } from "../../src/files/size.ts";

export const read = (...path: string[]) => fs.readFileSync(join(...path), "utf8");

export function write(path: string, text: string): void {
  fs.mkdirSync(dirname(path), { recursive: true });
  fs.writeFileSync(path, text);
}

/** Returns the directory of a module, alone in a new directory. Each file contains its own name. */
export function moduleWith(...names: string[]): string {
  const root = join(fs.realpathSync(fs.mkdtempSync(join(tmpdir(), "copies-"))), "module");
  for (const name of ["go.mod", ...names]) write(join(root, name), name);
  return root;
}

export function select(directory: string, { source = "", limits = {}, settings = {} } = {}) {
  const sources = new Map([["a_test.go", source]]);
  const own = { name: "a", importPath: "a", directory, isOwn: true, sources, otherHashes: [] };
  const go = { goRoot: "/go", moduleCache: "/modules", ...settings } as GoSettings;
  const needs = fileNeedsOf(directory, [own], go);
  const layout = runLayoutOf(needs, directory);
  return new FileSelection(needs, layout, { ...copyLimitsFor(1), ...limits });
}

/** Returns the copy for a run, and the path of the module in it. */
export async function startRun(files: FileSelection, isObserved = true) {
  const copies = new RunCopies(files, { name: "test", keepsOrder: true });
  onTestFinished(() => copies.close());
  const copy = (await copies.acquire({ isObserved }))!;
  return { copy, work: join(copy.path, files.layout.root) };
}

/** Prepares a copy of the whole project for another run, and returns the path of the module. */
export async function restored(files: FileSelection): Promise<string> {
  const { copy, work } = await startRun(files, false);
  copy.release();
  return work;
}
