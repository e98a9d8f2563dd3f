import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { describe, expect, it } from "vitest";
import { find, has, runner } from "../../../scripts/programs.mjs";
import { type Shell, shellWord, userShell } from "../src/shell.ts";
import { newDirectory } from "./support/project.ts";

describe("a word", () => {
  it.each<[Shell, string, string]>([
    ["posix", "./a-b/c.mjs", "./a-b/c.mjs"],
    ["posix", "my raft.mjs", "'my raft.mjs'"],
    ["posix", "it's", "'it'\\''s'"],
    ["posix", "", "''"],
    ["posix", "$HOME", "'$HOME'"],
    ["posix", "=a", "'=a'"],
    ["posix", "a\n'b\u2028", "$'a\\n\\x27b\\xe2\\x80\\xa8'"],
    ["posix", "##[a]", "$'\\x23\\x23[a]'"],
    ["cmd", "1f@3.1", "1f@3.1"],
    ["cmd", "1f:c0.1,x1.2", '"1f:c0.1,x1.2"'],
    ["cmd", 'a "b&c"', '"a ""b&c"""'],
    ["cmd", "%PATH%", '"%"P"ATH%"'],
    ["pwsh", "1f:c0.1,x1.2", '"1f:c0.1,x1.2"'],
    ["pwsh", "--", '"--"'],
    ["pwsh", '^"a"$', '"^`"a`"`$"'],
    ["powershell", '^"a"$', '"^\\`"a\\`"`$"'],
  ])("for %s: %j is written as %s", (shell, word, text) => {
    expect(shellWord(word, shell)).toBe(text);
  });
});

it("recognises the shells of Windows", () => {
  const system = String.raw`C:\Program Files\WindowsPowerShell\Modules;C:\Windows\system32`;
  const withUser = (name: string) => `C:\\Users\\a\\Documents\\${name}\\Modules;${system}`;
  expect(userShell("win32", { PSModulePath: system })).toBe("cmd");
  expect(userShell("win32", { PSModulePath: withUser("WindowsPowerShell") })).toBe("powershell");
  expect(userShell("win32", { PSModulePath: withUser("PowerShell") })).toBe("pwsh");
  expect(userShell("win32", { PSModulePath: system, MSYSTEM: "MINGW64" })).toBe("posix");
  expect(userShell("darwin", {})).toBe("posix");
});

describe("a program receives the words unchanged", () => {
  const words = [
    ...["1f@3.1:0-1.2-4,c0.1", "0000000000000001", "1234567890123e45", "123456789012345d"],
    ...["--", "-test.run=A", "-a:b", "@a", "", "two words", "it's", "a;b", "(a|b)&<c>^", "{seed}"],
    ...["^Test$", "$HOME", "a`b", "0.1%@95%", "*.go", "#1", "a!", 'a"b', 'say "a & b" now'],
    ...["C:\\a\\", "\\\\host\\a"],
  ];
  /** Version 7 of PowerShell does not imitate what 5.1 does with these. */
  const backslashes = ["C:\\my files\\", 'a\\"b c'];
  const cwd = newDirectory();
  writeFileSync(join(cwd, "echo.cjs"), "console.log(JSON.stringify(process.argv.slice(2)))");
  const line = (shell: Shell, all: string[]) => all.map((word) => shellWord(word, shell)).join(" ");

  it("through sh, or cmd on Windows", async () => {
    const shell = process.platform === "win32" ? "cmd" : "posix";
    const all = [...words, ...backslashes, "~", "%PATH%"];
    const { stdout } = await execa(`node echo.cjs ${line(shell, all)}`, { cwd, shell: true });
    expect(JSON.parse(stdout)).toEqual(all);
  });

  it.runIf(has("powershell"))("through PowerShell, also by way of npm's script", async () => {
    const old = [...words, "a\nb", "\u201cc\u201d"];
    const all = [...old, ...backslashes];
    writeFileSync(join(cwd, "shim.ps1"), "& node echo.cjs $args");
    const lines = (shell: Shell, given: string[]) =>
      ["node echo.cjs", "./shim.ps1"].map((start) => `${start} ${line(shell, given)}`);
    // This setting makes version 7 pass arguments in the old way.
    const legacy = "$PSNativeCommandArgumentPassing = 'Legacy'";
    const script = [...lines("pwsh", all), legacy, ...lines("powershell", old)].join("\n");
    writeFileSync(join(cwd, "test.ps1"), script);
    const PATH = runner.machinePath ?? process.env.PATH!;
    const env = { PATH, POWERSHELL_TELEMETRY_OPTOUT: "1", POWERSHELL_UPDATECHECK: "Off" };
    const { stdout } = await execa(find("pwsh")!, ["-NoProfile", "test.ps1"], { cwd, env });
    expect(stdout.split("\n").map((each) => JSON.parse(each))).toEqual([all, all, old, old]);
  });
});

it("does not take the modules of SQL Server for PowerShell 7", () => {
  const PSModulePath = "C:\\Program Files\\Microsoft SQL Server\\160\\Tools\\PowerShell\\Modules\\";
  expect(userShell("win32", { PSModulePath })).toBe("cmd");
});
