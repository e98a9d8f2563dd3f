import { readFileSync } from "node:fs";
import { nearestNames } from "../options/nearest.ts";
import { exitCodes, UserError } from "../terminal/exit-codes.ts";
import { findPage, manualPages } from "../terminal/manual.ts";
import { showInPager } from "../terminal/pager.ts";

/** Shows a page of the manual. main.ts handles the names of commands. Throws UserError. */
export async function run([topic = "index"]: readonly string[]): Promise<number> {
  const file = findPage(topic);
  if (file === undefined) {
    const nearest = nearestNames(topic, [...manualPages().keys()]).join(", ");
    throw new UserError(
      `help: '${topic}' is neither a command nor a page; nearest pages: ${nearest}; ` +
        "raft-stress help lists them",
    );
  }
  const text = readFileSync(file, "utf8");
  if (!(await showInPager(text))) process.stdout.write(text);
  process.stderr.write(`raft-stress: this is ${file}\n`);
  return exitCodes.passed;
}
