import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { Ajv } from "ajv";
import { execa } from "execa";
import { describe, expect, it } from "vitest";
import { has } from "../../../../scripts/programs.mjs";
import { completeOptions } from "../../../options/src/complete.ts";
import { configSources } from "../../../options/src/config-file.ts";
import { configSchema } from "../../../options/src/schema.ts";
import { scopes } from "../../../options/src/scopes.ts";
import type { OptionName } from "../../../options/src/table.ts";
import { project } from "../../../system/test/support/project.ts";
import { commandsDocument } from "../../src/commands/document.ts";
import { searchHelp } from "../../src/commands/help-search.ts";
import { commandModules } from "../../src/commands/modules.ts";
import { commands, nameOf } from "../../src/commands/table.ts";
import { findPage } from "../../src/terminal/manual.ts";
import { sectionOf } from "../../src/terminal/manual-topics.ts";
import { start, until } from "../support/command.ts";
import { execute } from "../support/in-process.ts";
import { fileOf } from "../support/rafts.ts";

const read = (path: string) => readFileSync(fileOf(path), "utf8");
// An error suggests "plans" as a word to search for, and the test of the search has it.
const topicPattern = /(?<=raft-stress help )(?!lists|plans leads)[a-z][a-z#-]*/g;

describe("help", () => {
  it("shows commands and pages, even with a broken configuration", async () => {
    const cwd = project({ "raft-stress.config.json": "{" });
    expect((await start(["help", "replay"], { cwd })).stdout).toMatch(/^Usage: raft-stress replay/);
    expect((await start(["help", "glossary"], { cwd })).stdout).toBe(
      read("docs/reference/glossary.md").trim(),
    );
    expect(await execute(["help", "glosary"])).toMatchObject({
      exitCode: 2,
      stderr: expect.stringContaining("nearest pages: glossary"),
    });
  });

  it("shows only the section that an anchor names", async () => {
    const { stdout } = await execute(["help", "go#part-x"]);
    expect(stdout.match(/^##? .*/gm)).toEqual(["## Part X"]);
  });

  it("searches for any other word", async () => {
    expect(await execute(["help", "flaky"])).toMatchObject({
      exitCode: 0,
      stdout: expect.stringContaining("raft-stress help flaky-go-test\n  Debugging a flaky Go"),
    });
  });

  it.each([
    ["JUnit", "--junit"],
    ["install", "readme"],
    ["exit", "options"],
    ["stress", "writing-tests"],
    ["around", "--around"],
    ["regression", "debugging"],
    ["plans", "go"],
    ["plans", "go-server-reference"],
  ])("finds %s in %s", (word, topic) => {
    expect(searchHelp(word).map((match) => match.topic)).toContain(topic);
  });

  it("describes an option, and lists for a command the options that it uses", async () => {
    const { stdout } = await execute(["help", "--strict"]);
    expect(stdout).toMatch(/^--strict\n {2}Do not pass if a test .*Commands: .*merge/s);
    expect((await execute(["help", "--strikt"])).exitCode).toBe(2);
    const listed = (await execute(["help", "merge"])).stdout.match(
      /(?<=^ {2}(?:-\w, )?)--[\w-]+/gm,
    );
    expect(listed).toEqual(expect.arrayContaining(["--strict", "--reporter", "--color"]));
    expect(listed).not.toContain("--race");
    for (const command of commands)
      for (const name of Object.keys(command.options ?? {}) as OptionName[])
        expect(scopes[name].commands, name).toContain(nameOf(command));
  });

  it("is still the name of a test next to options", async () => {
    expect((await execute(["help", "--exec", "node {test}", "--dry-run"])).stdout).toMatch(
      /:\nhelp$/,
    );
  });

  it("has every page and section that a message, a template or a command names", () => {
    const sources = readdirSync(fileOf("packages")).map((name) => `${name}/src`);
    const topics = [...sources, "cli/templates"].flatMap((path) =>
      readdirSync(fileOf(`packages/${path}`), { recursive: true, encoding: "utf8" })
        .filter((name) => /\.(?:ts|txt)$/.test(name))
        .flatMap((name) => read(`packages/${path}/${name}`).match(topicPattern) ?? []),
    );
    expect(topics).toContain("go#part-x");
    const exists = (topic: string) => {
      const [page, anchor] = [findPage(topic), topic.split("#")[1]];
      return page && (!anchor || sectionOf(readFileSync(page, "utf8"), anchor));
    };
    const guides = commands.flatMap(({ guide }) => guide ?? []);
    expect([...topics, ...guides].filter((topic) => !exists(topic))).toEqual([]);
    expect(findPage("../examples/tests/figure8.ts")).toBe(fileOf("examples/tests/figure8.ts"));
  });

  it("has every command in its reference", () => {
    expect(read("docs/reference/commands.md")).toContain(commandsDocument());
    expect(Object.keys(commandModules).slice(1)).toEqual(commands.map(nameOf).sort());
  });
});

describe("a configuration file", () => {
  const validate = new Ajv().compile(configSchema());

  it.each([
    [{ $schema: "schema.json", iter: 5, "fail-fast": true, seed: 7, go: true, verbose: 2 }, true],
    [{ tests: ["a.ts", "b.ts"], explainBudget: 0, report: false, clock: "real" }, true],
    [{ profiles: { night: { loop: true, for: "2h" } } }, true],
    [{ verbose: true }, true],
    [{ itre: 5 }, false],
    [{ iter: 0 }, false],
    [{ clock: "fast" }, false],
    [{ for: 5 }, false],
    [{ profiles: { night: { loop: "sometimes" } } }, false],
  ])("%j is judged alike by the schema and the command", async (config, isValid) => {
    const cwd = project({ "raft-stress.config.json": JSON.stringify(config) });
    const isAccepted = await configSources(
      undefined,
      "profiles" in config ? "night" : undefined,
      cwd,
    )
      .then(completeOptions)
      .then(
        () => true,
        () => false,
      );
    expect([validate(config), isAccepted]).toEqual([isValid, isValid]);
  });
});

describe.runIf(has("tmux", "coreutils", "zsh", "fish"))("completion", () => {
  it.each([
    ["bash", "bash --norc", "source script"],
    ["zsh", "zsh -f", "autoload compinit; compinit -uD; source ./script"],
    ["fish", "fish --no-config", "function raft-stress; end; source script"],
  ])("works in %s", async (name, shell, load) => {
    const cwd = project({
      script: (await execute(["completion", name])).stdout,
      "my-raft.ts": "",
      "TestBackup2B_0.log": "",
    });
    const tmux = (...args: string[]) =>
      execa("tmux", ["-S", join(cwd, "socket"), ...args], { cwd, env: { HOME: cwd } });
    const shows = (text: string) =>
      until(async () => (await tmux("capture-pane", "-p")).stdout.includes(text));
    await tmux("new-session", "-d", "-x", "200", shell);
    try {
      await tmux("send-keys", `${load}; echo load''ed`, "Enter");
      await shows("loaded");
      for (const line of [
        "repl|ay",
        "--check-d|eterminism",
        "--engine wa|sm",
        "replay --break|-at",
        "help glo|ssary",
        "-n 5 TestBasicAgree2|B",
        "--raft my|-raft.ts",
        ...(name === "bash" ? ["logs TestB|ackup2B_0.log"] : []),
      ]) {
        await tmux("send-keys", "C-u", `raft-stress ${line.split("|")[0]}`, "Tab");
        await shows(`raft-stress ${line.replace("|", "")}`);
      }
    } finally {
      await tmux("kill-server");
    }
  });
});
