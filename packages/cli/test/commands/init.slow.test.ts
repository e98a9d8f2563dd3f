import {
  chmodSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join, relative } from "node:path";
import { labTests } from "@raft-stress/harness";
import { execa } from "execa";
import { describe, expect, it } from "vitest";
import { has } from "../../../../scripts/programs.mjs";
import { newDirectory } from "../../../system/test/support/project.ts";
import { environment, runLines, start } from "../support/command.ts";
import { execute } from "../support/in-process.ts";
import { fileOf } from "../support/rafts.ts";

const template = readFileSync(fileOf("packages/cli/templates/my-raft.ts"), "utf8");

async function init(cwd: string, ...words: readonly string[]) {
  const { stdout, stderr, exitCode } = await execute(["init", ...words], { cwd });
  return { stdout, stderr, exitCode };
}

const tsc = (cwd: string, ...args: readonly string[]) =>
  execa(process.execPath, [fileOf("node_modules/typescript/bin/tsc"), ...args], {
    cwd,
    reject: false,
  });

describe("init", () => {
  it("writes a file and prints the command for the first test", async () => {
    const cwd = newDirectory();
    const stdout = [
      "Wrote my-raft.ts: an empty Raft with hints for each part.",
      "Wrote my-raft.types.ts: the types that it imports.",
      "Wrote raft-stress.config.json, so that --raft can be left out.",
      `First test: ${relative(realpathSync(cwd), fileOf("raft-stress"))} --raft my-raft.ts ` +
        "TestInitialElection2A",
    ].join("\n");
    const started = await start(["init", "my-raft.ts"], { cwd });
    expect(started).toMatchObject({ exitCode: 0, stderr: "", stdout });
    expect(readdirSync(cwd)).toEqual(["my-raft.ts", "my-raft.types.ts", "raft-stress.config.json"]);
  });

  it("writes an empty service with --kv, which compiles and fails its tests", async () => {
    const cwd = newDirectory();
    const { stdout } = await init(cwd, "--kv");
    expect(stdout).toMatch(
      /^Wrote my-kv.ts: an empty service .*\n.*\n.*\n.* --kv my-kv.ts TestBasic3A$/,
    );
    const types = await tsc(cwd, "--strict", "--noEmit", "my-kv.ts");
    expect(types.stdout).toBe("");
    const tested = await execute(["--kv", "my-kv.ts", "TestBasic3A", "-n", "1"], { cwd });
    expect(tested.exitCode).toBe(1);
    expect(tested.stdout).toContain("0 passed, 1 failed");
  });

  it.runIf(has("coreutils"))("quotes the file name in the command", async () => {
    const cwd = newDirectory();
    const { stdout } = await init(cwd, "it's my raft.ts");
    const command = /First test: (.*)$/.exec(stdout)?.[1];
    const ran = await execa(command!, ["--dry-run"], {
      cwd,
      shell: true,
      reject: false,
      env: environment,
    });
    expect(ran).toMatchObject({
      exitCode: 0,
      stderr: "",
      stdout: expect.stringContaining("TestInitialElection2A"),
    });
  });

  it("writes the declarations of the contract to a file of their own", async () => {
    const cwd = newDirectory();
    await init(cwd, "my-raft.ts");
    const written = readFileSync(join(cwd, "my-raft.ts"), "utf8");
    const types = readFileSync(join(cwd, "my-raft.types.ts"), "utf8");
    expect(written.replace("./my-raft.types.js", "@raft-stress/raft/api")).toBe(template);
    expect(written.trimEnd().split("\n").length).toBeLessThanOrEqual(220);
    const words = (text: string) => text.split(/\s+/).filter((word) => word !== "");
    expect(words(types)).toEqual(
      words(readFileSync(fileOf("packages/raft/dist/api.d.ts"), "utf8")),
    );
    expect(types).not.toMatch(/\n\n\n|\n\n$/);
  });

  it("accepts any path of a TypeScript file, and has a default", async () => {
    const cwd = newDirectory();
    mkdirSync(join(cwd, "src"));
    for (const words of [[], ["src/raft.mts"], [join(cwd, "it's a raft.ts")]])
      expect(await init(cwd, ...words)).toMatchObject({ exitCode: 0 });
    expect(readdirSync(cwd).toSorted()).toEqual([
      "it's a raft.ts",
      "it's a raft.types.ts",
      "my-raft.ts",
      "my-raft.types.ts",
      "raft-stress.config.json",
      "src",
    ]);
    expect(readdirSync(join(cwd, "src"))).toEqual(["raft.mts", "raft.types.mts"]);
  });

  it("never overwrites a file, a directory or a link", async () => {
    const cwd = newDirectory();
    writeFileSync(join(cwd, "work.ts"), "years of work\n");
    mkdirSync(join(cwd, "folder.ts"));
    symlinkSync(join(cwd, "elsewhere.ts"), join(cwd, "link.ts"));
    for (const name of ["work.ts", "folder.ts", "link.ts"]) {
      const stderr = `raft-stress: '${name}' already exists: choose another file name`;
      expect(await init(cwd, name)).toEqual({ exitCode: 2, stdout: "", stderr });
    }
    expect(readFileSync(join(cwd, "work.ts"), "utf8")).toBe("years of work\n");
    expect(readdirSync(cwd).toSorted()).toEqual(["folder.ts", "link.ts", "work.ts"]);
  });

  it("writes nothing if the name of the types is taken", async () => {
    const cwd = newDirectory();
    writeFileSync(join(cwd, "raft.types.ts"), "mine");
    expect(await init(cwd, "raft.ts")).toMatchObject({ exitCode: 2, stdout: "" });
    expect(readdirSync(cwd)).toEqual(["raft.types.ts"]);
    expect(readFileSync(join(cwd, "raft.types.ts"), "utf8")).toBe("mine");
  });

  it.each([
    ["raft.js", "init writes TypeScript: give a name that ends in .ts, got 'raft.js'"],
    ["raft", "init writes TypeScript: give a name that ends in .ts, got 'raft'"],
    [".ts", "init writes TypeScript: give a name that ends in .ts, got '.ts'"],
    ["nowhere/raft.ts", "'nowhere/raft.ts' cannot be written: no such file or directory"],
    ["file/raft.ts", "'file/raft.ts' cannot be written: not a directory"],
  ])("rejects %s in one sentence", async (name, sentence) => {
    const cwd = newDirectory();
    writeFileSync(join(cwd, "file"), "");
    expect(await init(cwd, name)).toEqual({
      exitCode: 2,
      stdout: "",
      stderr: `raft-stress: ${sentence}`,
    });
    expect(readdirSync(cwd)).toEqual(["file"]);
  });

  it("reports a directory without write permission", async () => {
    const cwd = newDirectory();
    chmodSync(cwd, 0o555);
    const stderr = "raft-stress: 'raft.ts' cannot be written: permission denied";
    // The superuser may write anywhere.
    const expected =
      process.getuid?.() === 0 ? { exitCode: 0 } : { exitCode: 2, stdout: "", stderr };
    expect(await init(cwd, "raft.ts")).toMatchObject(expected);
  });
});

describe("the file that init writes", () => {
  it("fails the first test because it elects no leader", async () => {
    const cwd = newDirectory();
    await init(cwd, "my-raft.ts");
    const { stdout, stderr, exitCode } = await execute(
      ["--raft", "my-raft.ts", "TestInitialElection2A", "--progress", "none"],
      { cwd },
    );
    expect({ stderr, exitCode }).toEqual({ stderr: "", exitCode: 1 });
    expect(stdout).toMatch(
      new RegExp(
        /\nexpected one leader, got none \[10 runs\]/.source +
          /\n {2}S0 has started no election for \d\.\d s\n/.source,
      ),
    );
  });

  it("shows its state to the invariants", async () => {
    const cwd = newDirectory();
    const broken = template.replace("await sleep(timeoutMs);", "$& this.lastApplied++;");
    writeFileSync(join(cwd, "my-raft.ts"), broken);
    const args = ["--raft", "my-raft.ts", "TestInitialElection2A", "-n", "1", "--json", "-"];
    const { stdout } = await execute(args, { cwd });
    expect(runLines(stdout)).toMatchObject([{ property: "Monotone Commit" }]);
  });

  it("fails every test for no other reason", async () => {
    const cwd = newDirectory();
    await init(cwd, "my-raft.ts");
    const { stdout } = await execute(
      ["--raft", "my-raft.ts", "-n", "1", "--check-determinism", "--json", "-"],
      { cwd },
    );
    const runs = runLines(stdout);
    expect(runs).toHaveLength(labTests.length);
    for (const { test, outcome, reason } of runs) {
      expect(`${test} ${outcome}: ${reason}`).toMatch(
        new RegExp(
          " fail: (expected one leader, got none|" +
            String.raw`one\(\d+\) failed to reach agreement within 10 s: ` +
            "no connected server accepted it as leader)$",
        ),
      );
    }
  });

  it("has no type errors without any package or configuration", async () => {
    const cwd = newDirectory();
    await init(cwd, "my-raft.ts");
    const { stdout, exitCode } = await tsc(cwd, "--strict", "--noEmit", "my-raft.ts");
    expect({ stdout, exitCode }).toEqual({ stdout: "", exitCode: 0 });
  });

  it("has no type errors under the strictest rules", async () => {
    const cwd = newDirectory();
    await init(cwd, "my-raft.ts");
    const options = {
      strict: true,
      noUncheckedIndexedAccess: true,
      exactOptionalPropertyTypes: true,
      erasableSyntaxOnly: true,
    };
    const more = {
      isolatedModules: true,
      verbatimModuleSyntax: true,
      noUnusedLocals: true,
      noUnusedParameters: true,
    };
    const compilerOptions = {
      ...options,
      ...more,
      noEmit: true,
      target: "es2022",
      lib: ["es2022", "dom"],
      module: "nodenext",
    };
    writeFileSync(
      join(cwd, "tsconfig.json"),
      JSON.stringify({ compilerOptions, files: ["my-raft.ts"] }),
    );
    writeFileSync(join(cwd, "package.json"), '{ "type": "module" }');
    const { stdout, exitCode } = await tsc(cwd, "-p", cwd);
    expect({ stdout, exitCode }).toEqual({ stdout: "", exitCode: 0 });
  });
});
