import { mkdtempSync, rmSync } from "node:fs";
import { expect, it, onTestFinished } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { project } from "../../../../system/test/support/project.ts";
import { start } from "../../support/command.ts";

const source = `package m

import (
	"os"
	"os/exec"
	"syscall"
	"testing"
)

func TestKnownWrites(t *testing.T) { count(t, "testdata/counter") }

func count(t *testing.T, path string) {
	file, _ := os.OpenFile(path, os.O_RDWR, 0)
	const access = syscall.PROT_READ | syscall.PROT_WRITE
	page, err := syscall.Mmap(int(file.Fd()), 0, 1, access, syscall.MAP_SHARED)
	if err != nil || page[0] != '0' {
		t.Fatal("an earlier run has changed the fixture", err)
	}
	page[0] = '1'
}

// An external program may have written to any file.
func TestUnknownWrites(t *testing.T) {
	if err := exec.Command("sh", "-c", ":").Run(); err != nil {
		t.Fatal(err)
	}
	count(t, "testdata/other")
}
`;

it.runIf(has("linux", "go"))("restores a file on tmpfs that a run has mapped", async () => {
  const cwd = project({
    "go.mod": "module m\n\ngo 1.23\n",
    "m_test.go": source,
    "testdata/counter": "0",
    "testdata/other": "0",
  });
  const TMPDIR = mkdtempSync("/dev/shm/mapped-");
  onTestFinished(() => rmSync(TMPDIR, { recursive: true, force: true }));
  const env = { TMPDIR };
  const { stdout } = await start(["--go", ".", "-n", "3", "-p", "1"], { cwd, env });
  expect(stdout).toContain("6 passed, 0 failed");
  expect(stdout).toContain("Passing runs changed tracked files");
});
