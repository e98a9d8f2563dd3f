import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { codeOnly } from "./go-text.ts";
import { instrumentCodec, instrumentNetwork } from "./instrument-network.ts";
import { instrumentSchedule, startedFunctions } from "./instrument-schedule.ts";
import { instrumentServer } from "./instrument-server.ts";
import type { GoPackage } from "./packages.ts";

/** Sources by path that replace or add files for the Go tool. The user's files do not change. */
export type Overlay = Map<string, string>;

/** Packages and files that come with the labs. Schedules do not delay their goroutines. */
const testerPackages = /^(?:labrpc|labgob|tester\d*|porcupine|models\d*|shardcfg)$/;
const testerFiles = /^(?:config|persister|server|util)\.go$|^test.*\.go$/;

/** Inserts calls into a source file with the given name. */
type Instrumenter = (source: string, file: string) => string;

/**
 * Inserts calls into the user's packages that report what happens and apply schedules. The called
 * functions are in `runtime/`.
 */
export function instrument(packages: readonly GoPackage[], isRace = false): Overlay {
  const overlay: Overlay = new Map();
  const isLab = packages.some(({ name }) => name === "labrpc");
  for (const each of packages.filter(({ isOwn }) => isOwn).flatMap(withExternalTests)) {
    const { name, directory, sources } = each;
    for (const [helper, change] of instrumentersFor(each, isLab, isRace)) {
      let isChanged = false;
      for (const [file, original] of sources) {
        const path = join(directory, file);
        const source = overlay.get(path) ?? original;
        const instrumented = change(source, file);
        if (instrumented === source) continue;
        overlay.set(path, instrumented);
        isChanged = true;
      }
      if (!isChanged) continue;
      const text = helperFor(name, helper, isLab);
      overlay.set(
        join(directory, `zz_raft_stress_${helper}${name.endsWith("_test") ? "_test" : ""}.go`),
        isRace && helper !== "schedule" ? hiddenFromDetector(text) : text,
      );
    }
  }
  return overlay;
}

/** The tests in the folder of package `raft` may belong to package `raft_test`. */
function withExternalTests(own: GoPackage): readonly GoPackage[] {
  return [own.name, `${own.name}_test`].map((name) => {
    const clause = new RegExp(`^\\uFEFF?package ${name}\\b`, "m");
    const sources = [...own.sources].filter(([, source]) => clause.test(codeOnly(source)));
    return { ...own, name, sources: new Map(sources) };
  });
}

/** Returns the instrumenters for a package, each with the `runtime/` file that it needs. */
function instrumentersFor(
  { name, sources }: GoPackage,
  isLab: boolean,
  isRace: boolean,
): readonly (readonly [helper: string, instrument: Instrumenter])[] {
  // The codec's lock would hide data races.
  if (name === "labgob") return isRace ? [] : [["codec", instrumentCodec]];
  if (name === "labrpc") return [["network", instrumentNetwork]];
  const started = startedFunctions(sources.values());
  const isTester = (file: string) =>
    file.endsWith("_test.go") || (isLab && (testerPackages.test(name) || testerFiles.test(file)));
  const schedule: Instrumenter = (source, file) =>
    instrumentSchedule(source, started, !isTester(file));
  return [...(isLab ? [["server", instrumentServer] as const] : []), ["schedule", schedule]];
}

/**
 * The constants of runtime/schedule.go. The timeouts of the labs are hundreds of milliseconds;
 * other packages have some of a few.
 */
const delays = {
  lab: { unitNs: 1_000_000, share: 0, loopUnits: 1 },
  other: { unitNs: 30_000, share: 4, loopUnits: 10 },
};

function helperFor(name: string, helper: string, isLab: boolean): string {
  const text = readFileSync(new URL(`../../runtime/${helper}.go`, import.meta.url), "utf8");
  const { unitNs, share, loopUnits } = isLab ? delays.lab : delays.other;
  return text
    .replace(/^package PACKAGE$/m, `package ${name}`)
    .replace("UNIT_NS", String(unitNs))
    .replace("LOOP_UNITS", String(loopUnits))
    .replace("SHARE", String(share));
}

/**
 * Inserts messages to the runtime at the beginning and the end of a helper's functions, so that the
 * race detector ignores them.
 */
function hiddenFromDetector(helper: string): string {
  const heads = /^(?:func raftStress\w+\(.*|\) .*|.*\bfunc\(\) )\{$/gm;
  return helper.replace(heads, (head) => `${head} print("\\x05"); defer print("\\x06");`);
}

/** Writes the sources and the list of them for `go build -overlay`. Returns the list's path. */
export function writeOverlay(overlay: Overlay, directory: string): string {
  const replace: Record<string, string> = {};
  mkdirSync(directory, { recursive: true });
  for (const [path, text] of overlay) {
    const file = join(directory, `${Object.keys(replace).length}-${basename(path)}`);
    writeFileSync(file, text);
    replace[path] = file;
  }
  const list = join(directory, "overlay.json");
  writeFileSync(list, JSON.stringify({ Replace: replace }));
  return list;
}
