// The hashes by which --resume, `merge` and workers notice that runs have tested other code.

/** Short hashes of files, by their paths from the checkout. */
export type Hashes = Readonly<Record<string, string>>;

/** The files that the runs of --go or --exec have tested. */
export interface TestedFiles {
  readonly files: Hashes;
  /** The programs of --exec. Shards do not compare them: two builds of a program differ. */
  readonly programs: Hashes;
  /**
   * The files that have changed while the tests ran, with their hashes from before; empty for a new
   * one. `files` has the hashes that they ended with.
   */
  readonly written: Hashes;
}

/** What runs.json records of the tested code. It stays the same in another folder or release. */
export interface TestedCode {
  /** One hash of the source files of the Go module or the user's Raft. */
  readonly sources?: string | undefined;
  /** Only with --resume or --shard, because to list them starts Go or Git. */
  readonly tested?: TestedFiles | undefined;
}

/** Reports whether two hashes are known, and not the same. */
export const differ = (a?: string, b?: string): boolean => !!a && !!b && a !== b;

type Texts = Readonly<Record<string, string | undefined>>;

/** Returns the keys that have other values in the two records, or are in only one. */
export function unequal(one: Texts, other: Texts): readonly string[] {
  return Object.keys({ ...other, ...one }).filter((key) => one[key] !== other[key]);
}

export function only(hashes: Hashes, isKept: (name: string) => boolean): Hashes {
  return Object.fromEntries(Object.entries(hashes).filter(([name]) => isKept(name)));
}

/** Returns the files that differ between two commands on one machine. */
export function changedFiles(before?: TestedFiles, now?: TestedFiles): readonly string[] {
  if (!before || !now) return [];
  const all = ({ files, programs }: TestedFiles) => ({ ...files, ...programs });
  const today: Hashes = all(now);
  // A new checkout has what the tests have written in its old state.
  const isReset = (name: string) => before.written[name] === (today[name] ?? "");
  return unequal(all(before), today)
    .filter((name) => !isReset(name))
    .toSorted();
}

/** Returns the files that differ between two shards, apart from those that tests have written. */
export function otherFiles(shards: readonly TestedCode[], one: TestedCode, other: TestedCode) {
  if (!one.tested || !other.tested) return [];
  const written = new Set(shards.flatMap(({ tested }) => Object.keys(tested?.written ?? {})));
  const names = unequal(one.tested.files, other.tested.files);
  return names.filter((name) => !written.has(name)).toSorted();
}

const namedFiles = 5;

/** Returns `a.go, b.go`, or the first five names and the number of the others. */
export function fileList(names: readonly string[]): string {
  const more = names.length > namedFiles ? ` and ${names.length - namedFiles} more` : "";
  return names.slice(0, namedFiles).join(", ") + more;
}
