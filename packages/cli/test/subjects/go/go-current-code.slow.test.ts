import { readdirSync, statSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { engines } from "../../../../../scripts/test-parameters.mjs";
import { newDirectory, project } from "../../../../system/test/support/project.ts";
import { execute } from "../../support/in-process.ts";

const goMod = (name: string, version = "1.22") => `module ${name}\ngo ${version}\n`;
const run = (cwd: string, ...args: string[]) =>
  execute([...args, "-n", "1", "--explain-budget", "0"], { cwd, env: { GOFLAGS: undefined } });
const testOf = (imports: string, condition: string) =>
  `package a\nimport (${imports}"testing")\n` +
  `func TestA(t *testing.T) { if !(${condition}) { t.Fail() } }\n`;

describe("a cached test binary is not used", () => {
  it.runIf(has("linux", "go", "cc"))("after a change of what the linker reads", async () => {
    const cwd = project({
      "go.mod": goMod("a"),
      "a.go":
        `package a\n// #cgo LDFLAGS: \${SRCDIR}/c/q.o\n// int quorum();\n` +
        'import "C"\nfunc quorum() int { return int(C.quorum()) }\n',
      "a_test.go": testOf("", "quorum() == 3"),
      "c/q.c": "int quorum() { return QUORUM; }",
    });
    const statusWith = async (quorum: number) => {
      await execa("cc", ["-c", `-DQUORUM=${quorum}`, "-o", "c/q.o", "c/q.c"], { cwd });
      return (await run(cwd)).exitCode;
    };
    expect([await statusWith(3), await statusWith(2)]).toEqual([0, 1]);
  });

  it.runIf(has("go"))("after a change of another module's version of Go", async () => {
    const root = project({
      "go.work": "go 1.22\nuse (\n./a\n./lib\n)\n",
      "a/go.mod": goMod("a"),
      "a/a_test.go": testOf('"lib"; ', "lib.First() == 0"),
      "lib/go.mod": goMod("lib"),
      "lib/lib.go":
        "package lib\nfunc First() int { var all []*int\n" +
        "for i := 0; i < 2; i++ { all = append(all, &i) }\nreturn *all[0] }\n",
    });
    expect((await run(join(root, "a"))).exitCode).toBe(0);
    writeFileSync(join(root, "lib/go.mod"), goMod("lib", "1.21"));
    expect((await run(join(root, "a"))).exitCode).toBe(1);
  });
});

const usesFiles = `package a
import ("os"; "testing"; "time")
func TestOrder(t *testing.T) {
	source, _ := os.Stat("source")
	built, _ := os.Stat("built")
	if !built.ModTime().After(source.ModTime()) || built.ModTime().After(time.Now()) { t.Fail() }
}
func TestKey(t *testing.T) { os.WriteFile("key", nil, 0o600); t.Fail() }
`;

describe.runIf(has("linux", "go")).each(engines)("on %s", (engine) => {
  const files = { "go.mod": goMod("a"), "a_test.go": usesFiles, source: "", built: "" };
  const cwd = project({ ...files, "broken/b.go": "package b\nvar x = missing\n" });
  const builtAfter = (seconds: number) => {
    const time = Math.floor(Date.now() / 1000) - 10.5;
    utimesSync(join(cwd, "source"), time, time);
    utimesSync(join(cwd, "built"), time + seconds, time + seconds);
  };

  it.each([
    [0.1, 0],
    [-0.1, 1],
  ])("a file that is %d s newer than its source gives status %i", async (seconds, status) => {
    builtAfter(seconds);
    expect((await run(cwd, "TestOrder", "--engine", engine)).exitCode).toBe(status);
  });

  it("a package without tests that does not compile prevents a pass", async () => {
    builtAfter(1);
    const { stderr, exitCode } = await run(cwd, "./...", "TestOrder", "--engine", engine);
    expect(stderr).toMatch(/b\.go:2:\d+: undefined: missing/);
    expect(exitCode).toBe(74);
  });

  it("a private file is saved as private", async () => {
    const logs = newDirectory();
    await run(cwd, "TestKey", "--engine", engine, "-o", logs);
    const artifacts = readdirSync(logs).find((name) => name.endsWith(".artifacts"))!;
    expect(statSync(join(logs, artifacts, "key")).mode & 0o777).toBe(0o600);
  });
});

it.runIf(has("linux", "go"))("reports a refused linkname", async () => {
  const cwd = project({
    "go.mod": goMod("a"),
    "a.go": 'package a\nimport _ "unsafe"\n//go:linkname f runtime.gcenable\nfunc f()\n',
    "a.s": "",
    "a_test.go": testOf("", "func() bool { f(); return true }()"),
  });
  const { stderr, exitCode } = await run(cwd, "--go", ".");
  expect(stderr).toMatch(/cannot be compiled:\n# a.test\nlink: a: invalid reference to runtime/);
  expect(exitCode).toBe(3);
});
