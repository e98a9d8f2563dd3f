import { existsSync, readdirSync, statSync } from "node:fs";
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { execa } from "execa";
import type { ChosenOptions } from "../options/applicable.ts";
import { UserError } from "../terminal/exit-codes.ts";
import { createOutput } from "../terminal/output.ts";

const fileName = "report.html";

/**
 * Opens the report in a directory of logs in a browser. Without a directory, opens the newest
 * report below the current one.
 */
export async function run([given]: readonly string[], { options }: ChosenOptions): Promise<number> {
  const file = given === undefined ? newestReport() : reportIn(given);
  createOutput(options).print(file);
  const [command, ...args] = openers[process.platform] ?? ["xdg-open"];
  const url = pathToFileURL(resolve(file)).href;
  // Errors are ignored: the path has been printed, so the user can open it manually.
  await execa(command, [...args, url], { reject: false, stdio: "ignore", timeout: 5000 });
  return 0;
}

function reportIn(given: string): string {
  const file = given.endsWith(".html") ? given : join(given, fileName);
  if (existsSync(file)) return file;
  throw new UserError(`report: there is no ${file}: a report is written only if a run fails`);
}

function newestReport(): string {
  const found = readdirSync(".", { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => join(name, fileName))
    .filter((file) => existsSync(file))
    .toSorted((a, b) => statSync(b).mtimeMs - statSync(a).mtimeMs);
  if (found[0] !== undefined) return found[0];
  throw new UserError(
    `report: no directory here contains a ${fileName}: give the directory of the logs (report DIR)`,
  );
}

const openers: Partial<Record<NodeJS.Platform, readonly [string, ...string[]]>> = {
  darwin: ["open"],
  win32: ["cmd", "/c", "start", ""],
};
