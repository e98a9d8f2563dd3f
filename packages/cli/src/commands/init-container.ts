import { readFileSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import type { Options } from "@raft-stress/options";
import { makeDirectory } from "@raft-stress/system/directory";
import { errorReason, exitCodes, UserError } from "@raft-stress/system/exit-codes";
import { isDirectory } from "@raft-stress/system/files";
import { packageRoot } from "@raft-stress/system/installation";
import { isLink, isTaken } from "@raft-stress/system/own-files";
import { withSlashes } from "@raft-stress/system/paths";
import { shellWord } from "@raft-stress/system/shell";
import { createOutput } from "../terminal/output.ts";

const templates = new URL("packages/cli/templates/container/", packageRoot);

/**
 * Writes a dev container definition into a directory. Never overwrites a file. Returns the exit
 * status. Throws UserError.
 */
export function writeContainer([project = "."]: readonly string[], options: Options): number {
  if (!isDirectory(project))
    throw new UserError(`init --container: '${project}' is not a directory: pass that of your lab`);
  const directory = join(project, ".devcontainer");
  const template = (name: string) => readFileSync(new URL(name, templates), "utf8");
  const definition = JSON.parse(template("devcontainer.json"));
  // The path is relative, so that it works for others if raft-stress is a dependency or submodule.
  definition.build.context = withSlashes(relative(directory, fileURLToPath(packageRoot)));
  const files = [
    {
      path: join(directory, "devcontainer.json"),
      text: `${JSON.stringify(definition, null, 2)}\n`,
    },
    { path: join(directory, "Dockerfile"), text: template("Dockerfile") },
  ];
  writeNewFiles(directory, files);
  const { print } = createOutput(options);
  print(`Wrote ${files.map(({ path }) => path).join(" and ")}.`);
  print(
    `Open the directory in VS Code (code ${shellWord(project)}) and choose "Reopen in Container".`,
  );
  return exitCodes.passed;
}

function writeNewFiles(directory: string, files: readonly { path: string; text: string }[]): void {
  try {
    const existing = isLink(directory) ? directory : files.map(({ path }) => path).find(isTaken);
    if (existing !== undefined)
      throw new UserError(`'${existing}' already exists: move it away, and try again`);
    makeDirectory(directory);
    for (const { path, text } of files) writeFileSync(path, text, { flag: "wx" });
  } catch (error) {
    if (error instanceof UserError) throw error;
    throw new UserError(`'${directory}' cannot be written: ${errorReason(error)}`);
  }
}
