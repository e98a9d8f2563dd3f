// Vitest and Jest retry a test without a word in their default output, so we read their settings.
import { relative } from "node:path";
import type { Project } from "@raft-stress/runner/results";
import { readOrEmpty } from "@raft-stress/system/files";
import { withSlashes } from "@raft-stress/system/paths";

const configuration =
  /(?:^|\/)(?:package\.json|Makefile|tox\.ini|[^/]*(?:conf|setup|py[pt])[^/]*|[^/]*\.sh)$/i;
const settings = [
  /\bretryTimes\([^,)]*\)?/,
  /\bmark\.flaky\b/,
  /--(?:reruns|retry|retries|rerun-fails)\b(?:[= ]\d+)?/,
  /\b(?:retry|retries|reruns)["']?(?::|\() *[^,)}\s]*/,
];
const setting = new RegExp(settings.map(({ source }) => source).join("|"), "g");

/** Returns a function that lists the retries which may apply to a test file, as `FILE: SETTING`. */
export function retrySettings(project: Project): (testFile: string) => readonly string[] {
  const nameOf = (path: string) => withSlashes(relative(project.root, path));
  const settingsIn = (path: string) =>
    (
      readOrEmpty(path)
        .replaceAll(/^\s*(?:\/\/|#).*/gm, "")
        .match(setting) ?? []
    ).map((text) => `${nameOf(path)}: ${text}`);
  let shared: readonly string[] | undefined;
  return (testFile) => {
    shared ??= project.files.filter((path) => configuration.test(nameOf(path))).flatMap(settingsIn);
    return [...shared, ...settingsIn(testFile)];
  };
}
