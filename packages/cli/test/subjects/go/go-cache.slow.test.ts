// Tests the cache of compiled Go tests, and odd files in a module.
import { once } from "node:events";
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { beforeAll, describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { newDirectory, project } from "../../../../system/test/support/project.ts";
import { printed, start } from "../../support/command.ts";

const source = 'package p\n\nimport "testing"\n\nfunc TestPasses(t *testing.T) {}\n';
const newModule = (text = source) =>
  project({ "go.mod": "module p\n\ngo 1.20\n", "p_test.go": text });

describe.runIf(has("linux", "go"))("--go", () => {
  const cwd = newModule();
  const XDG_CACHE_HOME = newDirectory();
  const cache = join(XDG_CACHE_HOME, "raft-stress", "go");
  let env: Record<string, string>;
  let binary: string;
  const run = (...args: string[]) => start(["--go", "-n", "1", ...args], { cwd, env });

  beforeAll(async () => {
    env = { XDG_CACHE_HOME, GOCACHE: (await execa("go", ["env", "GOCACHE"])).stdout };
    // go test takes neither for a source.
    for (const name of ["folder.go", "folder_test.go"]) mkdirSync(join(cwd, name));
    const { stderr, exitCode } = await run("--dry-run");
    expect(exitCode, stderr).toBe(0);
    expect(stderr).toMatch(/^raft-stress: compiling .*\n.* standard library, .* the first time/);
    const hooks = readdirSync(cache).find((name) => name.endsWith(".hooks"))!;
    binary = join(cache, hooks.replace(".hooks", ""));
  });

  it("compiles nothing after --dry-run", async () => {
    expect(await run()).toMatchObject({ stderr: "", exitCode: 0 });
  });

  it("names the library again if Go's cache has lost it", async () => {
    const mark = readdirSync(cache).find((name) => name.endsWith(".library"))!;
    writeFileSync(join(cache, mark), join(cache, "removed"));
    rmSync(binary);
    expect((await run()).stderr).toContain("standard library");
  });

  // engine/test/cache-files.test.ts has the other kinds of damage.
  it("compiles again if the binary is cut", async () => {
    truncateSync(binary, 100_000);
    const { stdout, stderr } = await run();
    expect(stderr).toMatch(/^raft-stress: compiling the tests in \S+ for the virtual clock/m);
    expect(stderr).not.toContain("standard library");
    expect(stdout).toMatch(/ virtual clock (.*\n)+1 passed, 0 failed$/);
  });

  it("keeps the binary of a command that still runs, however old it is", async () => {
    const long = run("--loop");
    // The header is printed when the runs begin.
    await once(long.stdout, "data");
    const unused = join(cache, "f".repeat(32));
    writeFileSync(unused, "");
    truncateSync(unused, 1024 ** 3);
    for (const name of readdirSync(cache)) utimesSync(join(cache, name), 0, 0);
    await start(["--go", "-n", "1"], { cwd: newModule(), env });
    expect([binary, unused].map(existsSync)).toEqual([true, false]);
    long.kill("SIGINT");
    await long;
    expect(readdirSync(cache).filter((name) => name.startsWith("lease-"))).toEqual([]);
  });

  it("ends if a disk is full, and names the place", async () => {
    const tool = join(newDirectory(), "full");
    const message = "/tmp/b001/_pkg_.a: no space left on device";
    // The go tool asks each of its tools for its version first.
    const script = `case $2 in -V*) exec "$@";; esac; echo 'compile: write ${message}' >&2; exit 1`;
    writeFileSync(tool, `#!/bin/sh\n${script}\n`, { mode: 0o755 });
    const options = { cwd: newModule(), env: { ...env, GOFLAGS: `-toolexec=${tool}` } };
    const { stderr, exitCode } = await start(["--go", "-q"], options);
    expect(stderr).toBe(`raft-stress: a disk is full: ${message}`);
    expect(exitCode).toBe(74);
  });

  it("waits with --watch for the correction of a syntax error, and for a fixture", async () => {
    const broken = newModule(`${source}}`);
    const command = start(["--go", "-n", "1", "--watch"], { cwd: broken, env });
    await printed(command, /watching p_test.go/);
    const file = join(broken, "p_test.go");
    writeFileSync(file, readFileSync(file, "utf8").slice(0, -1));
    await printed(command, /watching .* for changes/);
    const again = printed(command, /watching .* for changes/);
    writeFileSync(join(broken, "input.txt"), "");
    await again;
    command.kill("SIGINT");
    expect((await command).stdout.match(/1 passed, 0 failed/g)).toHaveLength(2);
  });
});
