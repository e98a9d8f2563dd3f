import { existsSync, statSync } from "node:fs";
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { laterCommandMs, newestPage, pageName } from "@raft-stress/report/outputs";
import type { ChosenOptions } from "@raft-stress/runner/settings";
import { UserError } from "@raft-stress/system/exit-codes";
import { execa } from "execa";
import { createOutput } from "../terminal/output.ts";

/**
 * Opens the report in a directory of logs in a browser. Without a directory, opens the newest
 * report below the current one.
 */
export async function run([given]: readonly string[], { options }: ChosenOptions): Promise<number> {
  const file = given === undefined ? newestReport() : reportIn(given);
  const output = createOutput(options);
  output.print(file);
  const laterMs = laterCommandMs(file);
  if (laterMs !== undefined)
    output.notify(
      "raft-stress: this page is from an earlier command: it was written at " +
        `${localTime(statSync(file).mtimeMs)}, and another started at ${localTime(laterMs)}. ` +
        "A command writes a page only if a run fails",
    );
  const [command, ...args] = openers[process.platform] ?? ["xdg-open"];
  const url = pathToFileURL(resolve(file)).href;
  // Errors are ignored: the path has been printed, so the user can open it manually.
  await execa(command, [...args, url], { reject: false, stdio: "ignore", timeout: 5000 });
  return 0;
}

/** Returns a time such as `2026-11-21 04:15:00`. */
function localTime(ms: number): string {
  const offsetMs = new Date(ms).getTimezoneOffset() * 60_000;
  return new Date(ms - offsetMs).toISOString().slice(0, 19).replace("T", " ");
}

function reportIn(given: string): string {
  const file = given.endsWith(".html") ? given : join(given, pageName);
  if (existsSync(file)) return file;
  throw new UserError(`report: there is no ${file}: a report is written only if a run fails`);
}

function newestReport(): string {
  const found = newestPage();
  if (found !== undefined) return found;
  throw new UserError(
    `report: no directory here contains a ${pageName}: give the directory of the logs (report DIR)`,
  );
}

/** The package `open` cannot be bundled as CommonJS, nor be required before Node 22.12. */
const openers: Partial<Record<NodeJS.Platform, readonly [string, ...string[]]>> = {
  darwin: ["open"],
  win32: ["cmd", "/c", "start", ""],
};
