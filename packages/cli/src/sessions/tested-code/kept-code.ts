// Keeps the code of a command that fails, so that `replay --check-fix` can run it after an edit.
import { existsSync, mkdirSync, readFileSync, utimesSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { deserialize, serialize } from "node:v8";
import { environmentHash } from "@raft-stress/engine/run/variables";
import { writeAtomically } from "@raft-stress/system/atomic-write";
import { attempt } from "@raft-stress/system/attempt";
import { trimCache } from "@raft-stress/system/cache";
import { codePath } from "../../results/log-commits.ts";
import type { Command } from "../../running/command.ts";
import type { Suite } from "../../running/suite.ts";
import { commitCopy } from "../../terminal/commit-copy.ts";
import { type CodeLocation, type Snapshot, snapshotId, takeSnapshot } from "./snapshot.ts";

const maxKeptBytes = 512 * 1024 ** 2;
const ownName = /^[0-9a-f]{32}\.(?:code|control)$/;

/** Users upload their output directories, and CI uploads the cache, so this is neither. */
function keptDirectory(): string {
  const root = process.env.XDG_STATE_HOME || join(homedir(), ".local", "state");
  return join(root, "raft-stress", "tested-code");
}

/** Returns undefined if the file is missing or damaged. */
export function readKept<Value>(name: string): Value | undefined {
  if (!ownName.test(name)) return undefined;
  return attempt(() => deserialize(readFileSync(join(keptDirectory(), name))) as Value);
}

/** Errors are ignored: the check of a fix says what it lacks. */
export function writeKept(name: string, value: unknown): void {
  attempt(() => {
    mkdirSync(keptDirectory(), { recursive: true, mode: 0o700 });
    writeAtomically(join(keptDirectory(), name), serialize(value), 0o600);
    trimCache(keptDirectory(), ownName, maxKeptBytes);
  });
}

export const readSnapshot = (id: string) => readKept<Snapshot>(`${id}.code`);

function keep(location: CodeLocation): string {
  const snapshot = takeSnapshot(location);
  const id = snapshotId(snapshot);
  const file = join(keptDirectory(), `${id}.code`);
  if (existsSync(file)) attempt(() => utimesSync(file, new Date(), new Date()));
  else writeKept(`${id}.code`, snapshot);
  return id;
}

/** Returns the function to call when a test fails. A command that passes keeps nothing. */
export function codeKeeper(command: Command, suite: Suite): (test: string) => void {
  const { session, backend, tally } = command;
  const ids = new Map<string, string>();
  const seen = new Set<string>();
  return (test) => {
    if (session.request.isMeasurement || commitCopy() || seen.has(test)) return;
    seen.add(test);
    const part = backend.partOf?.(test);
    const { options } = (part?.backend ?? backend).origin;
    if (codePath(options) === undefined) return;
    const location = locationOf(command, suite, options, (part?.session ?? session).request);
    const key = JSON.stringify(location);
    const id = ids.get(key) ?? keep(location);
    ids.set(key, id);
    // With --resume, the latest code that has failed counts.
    tally.facts.remove("keptCode", test);
    tally.facts.add({ kind: "keptCode", test, id, environment: environmentHash() });
  };
}

function locationOf(
  { session, subject, logs }: Command,
  suite: Suite,
  { raft, kv, tests = [], go, exec, before }: Command["backend"]["origin"]["options"],
  { directory }: { readonly directory: string },
): CodeLocation {
  const { json, junit, summary, history, coverprofile } = session.options;
  const paths = (names: readonly (string | undefined)[], from = directory) =>
    names.flatMap((name) => (name ? resolve(from, name) : []));
  const entries = paths([raft, kv, ...tests]);
  const programs = exec && subject.checkout?.programsIn?.(directory, { ...session.options, exec });
  const sources = go === undefined ? (suite.sources?.() ?? []) : [];
  return {
    directory,
    directories: [
      ...entries.map((entry) => dirname(entry)),
      ...paths([go]).flatMap((each) => [each, ...(subject.checkout?.rootsOf?.(each) ?? [])]),
      ...((exec ?? before) ? [directory] : []),
    ],
    files: [...entries, ...paths([...sources, ...Object.keys(programs || {})])],
    outputs: paths([logs.directory, json, junit, summary, history, coverprofile], "."),
  };
}
