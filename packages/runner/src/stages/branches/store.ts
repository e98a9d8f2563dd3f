// Keeps the runs of a comparison next to a log, so that `replay` can show and continue it.
import type { Branch, BranchVisit } from "@raft-stress/results";
import {
  fileBeside,
  readSearchFile,
  type SearchFile,
  writeSearchFile,
} from "../../results/search-file.ts";
import type { Gathered, SeededSample } from "./gather.ts";

const version = 1;

/** A visit names its branch by the position in `BranchFile.branches`. */
type StoredVisit = Omit<BranchVisit, "branch"> & { readonly branch: number };
type StoredSample = Omit<SeededSample, "visits"> & { readonly visits: readonly StoredVisit[] };

interface BranchFile extends SearchFile, Pick<Gathered, "knownSeeds" | "runs"> {
  readonly branches: readonly Branch[];
  readonly failing: readonly StoredSample[];
  readonly passing: readonly StoredSample[];
}

export function saveGathered(logs: Iterable<string>, identity: string, gathered: Gathered): void {
  const branches: Branch[] = [];
  const numbers = new Map<string, number>();
  const numberOf = (branch: Branch) => {
    if (!numbers.has(branch.id)) numbers.set(branch.id, branches.push(branch) - 1);
    return numbers.get(branch.id)!;
  };
  const pack = (sample: SeededSample) => ({
    ...sample,
    visits: sample.visits.map((visit) => ({ ...visit, branch: numberOf(visit.branch) })),
  });
  const samples = { failing: gathered.failing.map(pack), passing: gathered.passing.map(pack) };
  const stored: BranchFile = { v: version, identity, ...gathered, ...samples, branches };
  for (const log of logs) writeSearchFile(fileBeside(log, "branches"), stored);
}

/** Returns undefined if there are no runs of the same code, test and cause. */
export function readGathered(log: string, identity: string): Gathered | undefined {
  try {
    const stored = readSearchFile(fileBeside(log, "branches")) as BranchFile;
    if (stored.v !== version || stored.identity !== identity) return undefined;
    const { branches, failing, passing, knownSeeds, runs } = stored;
    const unpack = (sample: StoredSample) => ({
      ...sample,
      visits: sample.visits.map((visit) => ({ ...visit, branch: branches[visit.branch]! })),
    });
    return { failing: failing.map(unpack), passing: passing.map(unpack), knownSeeds, runs };
  } catch {
    // The runs can be made again.
    return undefined;
  }
}
