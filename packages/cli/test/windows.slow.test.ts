// Tests the branches for Windows, as far as another system can take them.
import { expect, it } from "vitest";
import { asOnWindows, runLines, start } from "./support/command.ts";

it("--exec keeps the backslashes of paths, and replay commands have double quotes", async () => {
  const command = String.raw`.\bin\test.exe "\\host\my files" a\"b`;
  const args = ["--exec", command, "my test", "-n", "1", "--json", "-", "--stats"];
  const { stdout, stderr } = await start(args, {
    env: { ...asOnWindows, MSYSTEM: "", PSModulePath: "" },
  });
  expect(runLines(stdout)).toMatchObject([
    { command: expect.stringContaining(String.raw` '.\bin\test.exe' '\\host\my files' 'a"b'`) },
  ]);
  expect(stderr).toContain(
    String.raw` --exec ".\bin\test.exe ""\\host\my files"" a\\""b" "my test" --seed `,
  );
  expect(stderr).not.toContain("exact:");
});

it("a program that does not exist is refused before any run", async () => {
  const { stderr, exitCode } = await start(["--exec", "pytset -q"], { env: asOnWindows });
  expect([exitCode, stderr]).toEqual([3, expect.stringContaining("no program 'pytset'")]);
});
