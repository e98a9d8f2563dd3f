// Says which of the user's functions have taken the time of a profile.
import type { Profiler, Runtime } from "node:inspector";
import { isLibrary, withScriptPositions } from "@raft-stress/results";

interface UserFunction {
  /** Such as `save (raft.ts:33)`. */
  readonly label: string;
  samples: number;
  /** Whether it was seen to call `persister.save()`. */
  savesBytes: boolean;
}

/** With fewer samples, which are a millisecond apart, the run was not slow when it was repeated. */
const minSamples = 100;
/** Functions after the first are named if they have this share of the time. */
const minShare = 0.15;
const maxNamed = 3;

/**
 * Returns a sentence about the functions with the most time. Time in Node, in packages and in
 * raft-stress counts for the nearest caller in the user's files. Undefined for too short a profile.
 */
export function describeHotFunctions(profile: Profiler.Profile): string | undefined {
  const { functions, samples } = countSamples(profile);
  if (samples < minSamples) return undefined;
  const seconds = ((profile.endTime - profile.startTime) / 1e6).toFixed(1);
  const start = `In ${seconds} s of a repeated run`;
  const percent = (part: number) => `${Math.round((100 * part) / samples)}%`;
  const [hottest, ...others] = functions.toSorted((a, b) => b.samples - a.samples);
  const userSamples = functions.reduce((sum, each) => sum + each.samples, 0);
  const outside = `${percent(samples - userSamples)} went to the simulator and garbage collection`;
  if (hottest === undefined) return `${start}, ${outside}`;
  const named = [hottest, ...others.filter((each) => each.samples >= minShare * samples)];
  const shares = named
    .slice(0, maxNamed)
    .map((each) => `${each.label} took ${percent(each.samples)}`);
  const isMostlyOutside = userSamples < samples / 2;
  const sentence = `${start}, ${[...shares, ...(isMostlyOutside ? [outside] : [])].join(", ")}`;
  const shouldSaveValues = hottest.savesBytes && !isMostlyOutside;
  return shouldSaveValues ? `${sentence}; persister.saveValue() is faster than encoding` : sentence;
}

function countSamples({ nodes }: Profiler.Profile) {
  const byId = new Map(nodes.map((node) => [node.id, node]));
  const functions = new Map<string, UserFunction>();
  let samples = 0;
  const open: { node: Profiler.ProfileNode; caller?: UserFunction | undefined }[] = nodes
    .slice(0, 1)
    .map((node) => ({ node }));
  for (const { node, caller } of open) {
    const { callFrame, hitCount = 0, children = [] } = node;
    if (callFrame.functionName === "(idle)") continue;
    const label = userLabel(callFrame);
    if (label !== undefined && !functions.has(label))
      functions.set(label, { label, samples: 0, savesBytes: false });
    const owner = label === undefined ? caller : functions.get(label);
    samples += hitCount;
    if (owner !== undefined) {
      owner.samples += hitCount;
      owner.savesBytes ||= isPersisterSave(callFrame);
    }
    for (const id of children) open.push({ node: byId.get(id)!, caller: owner });
  }
  return { functions: [...functions.values()], samples };
}

/** The URL prefix of the user's scripts. */
const userScript = "raft-stress:/";

function isPersisterSave({ functionName, url }: Runtime.CallFrame): boolean {
  return functionName === "save" && !url.startsWith(userScript);
}

/** Returns undefined unless the function is in one of the user's own files. */
function userLabel(frame: Runtime.CallFrame): string | undefined {
  const { functionName, url, lineNumber, columnNumber } = frame;
  if (!url.startsWith(userScript)) return undefined;
  // V8 counts lines and columns from 0.
  const position = withScriptPositions(`${url}:${lineNumber + 1}:${columnNumber + 1}`);
  // The helpers of the bundler have no source.
  if (position.startsWith(userScript) || isLibrary(position)) return undefined;
  return `${functionName || "an anonymous function"} (${position.replace(/:\d+$/, "")})`;
}
