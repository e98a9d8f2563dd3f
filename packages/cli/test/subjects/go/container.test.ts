import { mkdirSync, readFileSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { expect, it } from "vitest";
import { containerCommand } from "../../../../go/src/subject/container.ts";
import { shellWord } from "../../../../system/src/shell.ts";
import { newDirectory } from "../../../../system/test/support/project.ts";
import { start } from "../../support/command.ts";
import { fileOf } from "../../support/rafts.ts";

const dockerfile = readFileSync(fileOf("packages/cli/templates/container/Dockerfile"), "utf8");

it("the command for Docker mounts the project, and translates the paths in it", () => {
  const root = newDirectory();
  const directory = join(root, "src", "raft1");
  for (const each of [join(root, ".git"), directory]) mkdirSync(each, { recursive: true });
  const lab = `/lab/${basename(root)}`;
  const mount = `run --build --rm -v ${shellWord(`${root}:${lab}`)}`;
  const command = (cwd: string, ...args: string[]) => containerCommand(args, directory, cwd);
  expect(command(join(root, "src"), "--go", "raft1", "3A", "-r")).toContain(
    `${mount} -w ${lab}/src linux raft-stress --go raft1 3A -r`,
  );
  expect(command(newDirectory(), `--go=${directory}`, join(root, "..."), "-n", "5")).toContain(
    `${mount} -w ${lab} linux raft-stress ${shellWord("--go=./src/raft1")} ./... -n 5`,
  );
  const outside = newDirectory();
  expect(command(root, "-o", join(root, "new"), "--junit", join(outside, "a", "b.xml"))).toContain(
    `-v ${shellWord(`${outside}:/output/0`)} linux raft-stress -o ./new --junit /output/0/a/b.xml`,
  );
});

it("the Dockerfile copies all files of the npm package", () => {
  const copied = dockerfile.match(/(?<=^COPY )\S+/gm)!;
  const { files } = JSON.parse(readFileSync(fileOf("package.json"), "utf8")) as { files: string[] };
  const patterns = files
    .filter((pattern) => !pattern.startsWith("!"))
    .flatMap((pattern) => {
      const [, before, choices = "", after] = /^([^{]*)(?:\{(.*?)\})?(.*)$/.exec(pattern)!;
      return choices.split(",").map((choice) => `${before}${choice}${after}`);
    });
  expect(patterns.filter((each) => !copied.some((path) => each.startsWith(path)))).toEqual([]);
});

it("init --container writes a dev container that builds from this raft-stress, once", async () => {
  const cwd = newDirectory();
  expect((await start(["init", "--container"], { cwd })).exitCode).toBe(0);
  const read = (name: string) => readFileSync(join(cwd, ".devcontainer", name), "utf8");
  const { build } = JSON.parse(read("devcontainer.json"));
  expect(read(build.dockerfile)).toBe(dockerfile);
  expect(resolve(cwd, ".devcontainer", build.context)).toBe(resolve(fileOf(".")));
  const again = await start(["init", "--container"], { cwd });
  expect(again.stderr).toContain("devcontainer.json' already exists");
  expect(again.exitCode).toBe(2);
});
