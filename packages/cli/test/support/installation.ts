// One installation of the result of `npm pack`, which all test files share.
import { existsSync, mkdirSync, mkdtempSync, readdirSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { execa } from "execa";
import { withLock } from "../../../../scripts/lock.mjs";
import { newDirectory } from "../../../system/test/support/project.ts";
import { npmEnvironment as env } from "./npm.ts";
import { fileOf } from "./rafts.ts";

/** An npm project outside the repository, with a space in its path. */
const installation = join(tmpdir(), "my project");

/** The directory of the installed command. */
export const installedCommands = join(installation, "node_modules", ".bin");

let installing: Promise<void> | undefined;

/** Returns a new package below that project, with these files. */
export async function installedProject(files: Readonly<Record<string, string>> = {}) {
  installing ??= install();
  await installing;
  const directory = mkdtempSync(join(installation, "package-"));
  for (const [name, text] of Object.entries({ "package.json": "{}", ...files }))
    writeFileSync(join(directory, name), text);
  return directory;
}

/** Installs raft-stress, Jest and TypeScript 5, unless another test file has done so. */
async function install(): Promise<void> {
  const finished = join(installation, "installed");
  await withLock("installation", async () => {
    if (existsSync(finished)) return;
    const archives = newDirectory();
    await execa("npm", ["pack", "--pack-destination", archives], { cwd: fileOf("."), env });
    mkdirSync(installation, { recursive: true });
    writeFileSync(join(installation, "package.json"), "{}");
    const packages = [join(archives, readdirSync(archives)[0]!), "jest@30", "typescript@5"];
    const flags = ["--prefer-offline", "--no-audit"];
    await execa("npm", ["install", ...flags, ...packages], { cwd: installation, env });
    writeFileSync(finished, "");
  });
}
