// The hashes with which --resume, `merge` and workers detect that runs tested different code.
import { checkoutOf } from "@raft-stress/system/checkout";

/** Short hashes of files, by their paths relative to the checkout. */
export type Hashes = Readonly<Record<string, string>>;

/** The files that the runs have tested. */
export interface TestedFiles {
  readonly files: Hashes;
  /**
   * The programs that --exec runs, and untracked code. They are not compared between shards,
   * because separate builds produce different binaries.
   */
  readonly programs: Hashes;
  /**
   * The files that changed while the tests ran, with their original hashes (empty for a new file).
   * `files` has their final hashes.
   */
  readonly written: Hashes;
}

/**
 * What runs.json records about the tested code. It does not depend on the directory or the release.
 */
export interface TestedCode {
  /** One hash of the source files of the Go module or the user's Raft. */
  readonly sources?: string | undefined;
  /** Only if `sources` may not be enough, because listing the files requires running Go or Git. */
  readonly tested?: TestedFiles | undefined;
}

/** The paths in the fact `read` are relative to this directory. */
export const readFilesRoot = () => checkoutOf(process.cwd()) ?? process.cwd();

/** Reports whether two hashes are both known and differ. */
export const differ = (a?: string, b?: string): boolean => !!a && !!b && a !== b;

type Texts = Readonly<Record<string, string | undefined>>;

/** Returns the keys whose values differ between two records, or that are in only one. */
export function differingKeys(one: Texts, other: Texts): readonly string[] {
  return Object.keys({ ...other, ...one }).filter((key) => one[key] !== other[key]);
}

export function filterHashes(hashes: Hashes, isKept: (name: string) => boolean): Hashes {
  return Object.fromEntries(Object.entries(hashes).filter(([name]) => isKept(name)));
}

/** Returns the files that differ between two commands on one machine. */
export function changedFiles(before?: TestedFiles, now?: TestedFiles): readonly string[] {
  if (!before || !now) return [];
  const all = ({ files, programs }: TestedFiles) => ({ ...files, ...programs });
  const current: Hashes = all(now);
  // In a fresh checkout, the files that tests wrote are back in their original state.
  const isReset = (name: string) => before.written[name] === (current[name] ?? "");
  return differingKeys(all(before), current)
    .filter((name) => !isReset(name))
    .toSorted();
}

/** Returns the files that differ between two shards, apart from those that tests have written. */
export function differingFiles(shards: readonly TestedCode[], one: TestedCode, other: TestedCode) {
  if (!one.tested || !other.tested) return [];
  const written = new Set(shards.flatMap(({ tested }) => Object.keys(tested?.written ?? {})));
  const names = differingKeys(one.tested.files, other.tested.files);
  return names.filter((name) => !written.has(name)).toSorted();
}

const maxNamedFiles = 5;

/** Returns `a.go, b.go`, or the first five names and the number of the others. */
export function fileList(names: readonly string[]): string {
  const suffix = names.length > maxNamedFiles ? ` and ${names.length - maxNamedFiles} more` : "";
  return names.slice(0, maxNamedFiles).join(", ") + suffix;
}
