import { mkdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { waitLimitMs } from "../../../../scripts/time-limits.mjs";
import { newDirectory } from "../../../system/test/support/project.ts";
import { watchChanges } from "../../src/commands/file-changes.ts";

/** Returns a module whose tests have just started. */
async function testedModule() {
  const root = newDirectory();
  const write = (name: string, text = "changed") => {
    const file = join(root, name);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text);
    return statSync(file).ctimeMs;
  };
  const startedMs = 1 + Math.max(write("a.go", ""), write("testdata/input", ""));
  const clockHasMoved = () => expect(write(".clock")).toBeGreaterThan(startedMs);
  await vi.waitFor(clockHasMoved, { timeout: waitLimitMs });
  const watch = async () => {
    const files = { sources: [join(root, "a.go")], directories: [root] };
    const changes = await watchChanges(files, startedMs, [join(root, "junit.xml")]);
    onTestFinished(changes.close);
    return changes;
  };
  return { root, write, watch, remove: (name: string) => rmSync(join(root, name)) };
}

const stateOf = async (changed: Promise<void>) =>
  (await Promise.race([changed, "waiting"])) ?? "changed";

const changesOfCode = [
  ["write", "a.go"],
  ["write", "new_test.go"],
  ["write", "new/package/b.go"],
  ["write", "go.mod"],
  ["remove", "a.go"],
] as const;

describe("--watch", () => {
  it.each([...changesOfCode, ["write", "testdata/input"], ["remove", "testdata/input"]] as const)(
    "notices this while it waits: %s %s",
    async (action, name) => {
      const module = await testedModule();
      const { changed } = await module.watch();
      expect(await stateOf(changed)).toBe("waiting");
      module[action](name);
      await changed;
    },
  );

  it.each(changesOfCode)("notices this while the tests run: %s %s", async (action, name) => {
    const module = await testedModule();
    module[action](name);
    expect(await stateOf((await module.watch()).changed)).toBe("changed");
  });

  it("does not rerun for what the tests, an editor or the command have written", async () => {
    const { root, write, watch } = await testedModule();
    for (const name of ["test.log", "junit.xml", "out/runs.json", ".a.go.swp", "a.go~"])
      write(name);
    const { changed, possibleOutputs } = await watch();
    expect(await stateOf(changed)).toBe("waiting");
    expect(possibleOutputs).toEqual([join(root, "test.log")]);
  });
});
