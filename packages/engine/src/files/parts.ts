// Decides which files of some trees are copied. Normally that is all of them. Trees that are too
// large lose their largest parts. A part is a path that Git ignores, or else an entry of a
// directory on the way to the package or to such a path.
import { basename, join, relative } from "node:path";
import { moduleFile } from "../arguments.ts";
import { NeedsRealTime } from "../build/go-tool.ts";
import { ignoredPaths } from "./git-files.ts";
import { ancestorsOf, contains, namesIn } from "./paths.ts";
import { Scan, type ScanScope } from "./scan.ts";
import {
  type CopyLimits,
  exceeds,
  limitText,
  minus,
  type Size,
  totalSize,
  withinRoom,
} from "./size.ts";

/** The tests can only run as `go test` runs them: in the package's directory, one at a time. */
export class TooLargeToCopy extends NeedsRealTime {}

export interface Parts {
  readonly kept: readonly Scan[];
  /** Sentences about the files that runs do not get. */
  readonly warnings: readonly string[];
  /** The paths of the parts that do not fit. */
  readonly leftOut: readonly string[];
}

interface Area {
  readonly scope: ScanScope;
  readonly trees: readonly string[];
  /** Whether `trees` is the module. Otherwise they are the project, of which it is left out. */
  readonly isModule: boolean;
  /** What the links of another area name. */
  readonly linkTargets: readonly string[];
}

/** Throws TooLargeToCopy, but only for the module. */
export function chooseParts(area: Area, limits: CopyLimits): Parts {
  const all = scanIfSmall(area, withinRoom(limits.whole, limits));
  const parts = all ? { kept: all, warnings: [], leftOut: [] } : chooseOfLarge(area, limits);
  const { kept, warnings } = parts;
  const uncopyable = kept.flatMap((part) => part.uncopyable);
  const why = "special files and invalid names are not copied";
  return { ...parts, warnings: [...warnings, ...warningsAbout(uncopyable, area, why)] };
}

function scanIfSmall(area: Area, limit: Size): readonly Scan[] | undefined {
  const parts: Scan[] = [];
  let rest = limit;
  for (const path of partPaths(area, new Set())) {
    const part = new Scan(path, area.scope, rest);
    if (exceeds(part.size, rest)) return undefined;
    rest = minus(rest, part.size);
    parts.push(part);
  }
  return parts;
}

function chooseOfLarge(area: Area, limits: CopyLimits): Parts {
  const whole = withinRoom(limits.whole, limits);
  const most = withinRoom(limits.needed, limits);
  const ignored = new Set(area.trees.flatMap(ignoredPaths));
  const isIgnored = ({ path }: Scan) => ignored.has(path);
  const parts = partPaths(area, ignored).map((path) => new Scan(path, area.scope, most));

  // Each group has the limit to itself, or a large fixture or log would displace every other file.
  const needed = neededParts(parts, area);
  const optional = parts.filter((part) => !needed.has(part));
  const groups = [optional.filter(isIgnored), optional.filter((part) => !isIgnored(part))];
  const unused = new Set(groups.flatMap((group) => excessOf(group, totalSize(group), whole)));
  const wanted = parts.filter((part) => !unused.has(part));

  // A fresh clone has no ignored files, so the tests probably pass without them.
  const dispensable = area.isModule ? wanted.filter(isIgnored) : wanted;
  const tooLarge = new Set(excessOf(dispensable, totalSize(wanted), most));
  const kept = wanted.filter((part) => !tooLarge.has(part));
  if (exceeds(totalSize(kept), most)) {
    const largest = largestFirst(kept, most)[0]!;
    throw new TooLargeToCopy(
      `the files that the tests may use, above all ${listOf([largest.path], area)}, cannot be ` +
        `copied for each worker: ${limitText(limits.needed, limits)}`,
    );
  }

  const pathsOf = (scans: Iterable<Scan>) => [...scans].map(({ path }) => path);
  const remedy = "put its name into a string of the test, or use --exec 'go test'";
  const warnings = [
    ...warningsAbout(pathsOf(unused), area, limitText(limits.whole, limits), remedy),
    ...warningsAbout(pathsOf(tooLarge), area, limitText(limits.needed, limits)),
  ];
  return { kept, warnings, leftOut: pathsOf([...unused, ...tooLarge]) };
}

function partPaths({ scope, trees, isModule }: Area, ignored: ReadonlySet<string>): string[] {
  const aboveIgnored = [...ignored].flatMap((path) => ancestorsOf(path).slice(1));
  const divided = new Set([scope.root, ...scope.levels, ...aboveIgnored]);
  // Without a module or a GOPATH, the directory above the package can be a home directory.
  const isProject = moduleFile(scope.directory) !== undefined || basename(scope.root) === "src";
  const isOfProject = (path: string) =>
    isProject || scope.levels.has(path) || scope.mentionedNames.has(basename(path));
  const partsOf = (path: string): string[] => {
    if (path === scope.root && !isModule) return [];
    if (!divided.has(path)) return [path];
    const names = namesIn(path) ?? [];
    if (scope.isUnrelated(path, names)) return [];
    const children = names.map((name) => join(path, name));
    return (path === scope.root ? children.filter(isOfProject) : children).flatMap(partsOf);
  };
  return trees.flatMap(partsOf);
}

function neededParts(parts: readonly Scan[], { scope, linkTargets }: Area): ReadonlySet<Scan> {
  const { startsPrograms, project } = scope.needs;
  const overlaps = (path: string, others: readonly string[]) =>
    others.some((other) => contains(path, other) || contains(other, path));
  const isNeeded = ({ path, hasGoFiles }: Scan) => {
    if (scope.isMentioned(path)) return true;
    // One of the programs may be the go tool.
    const isCode = hasGoFiles && !basename(path).startsWith(".");
    return startsPrograms && isCode && overlaps(path, project.modules);
  };
  const named = parts.filter(isNeeded);
  const targets = [...linkTargets, ...named.flatMap((part) => part.linkTargets)];
  const specific = targets.filter((target) => !contains(target, scope.directory));
  return new Set([...named, ...parts.filter(({ path }) => overlaps(path, specific))]);
}

/** Returns the largest of `candidates`: as many as must go to bring `total` within the limit. */
function excessOf(candidates: readonly Scan[], total: Size, limit: Size): readonly Scan[] {
  let rest = total;
  const excess: Scan[] = [];
  for (const part of largestFirst(candidates, limit)) {
    if (!exceeds(rest, limit)) break;
    excess.push(part);
    rest = minus(rest, part.size);
  }
  return excess;
}

function largestFirst(parts: readonly Scan[], limit: Size): readonly Scan[] {
  const shareOf = ({ size }: Scan) =>
    Math.max(size.bytes / limit.bytes, size.entries / limit.entries);
  return parts.toSorted((a, b) => shareOf(b) - shareOf(a));
}

function warningsAbout(
  paths: readonly string[],
  area: Area,
  why: string,
  remedy = "use --exec 'go test'",
): readonly string[] {
  if (paths.length === 0) return [];
  return [
    `runs get a copy of your files without ${listOf(paths, area)}, because ${why}. ` +
      `If a test needs one of these, ${remedy}`,
  ];
}

function listOf(paths: readonly string[], { scope }: Area): string {
  const shown = paths.slice(0, 3).map((path) => `'${relative(scope.root, path)}'`);
  const more = paths.length - shown.length;
  return shown.join(", ") + (more > 0 ? ` and ${more} more` : "");
}
