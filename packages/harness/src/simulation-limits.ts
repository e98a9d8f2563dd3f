// Tells the failures that a limit of the simulation has caused from those of the Raft.
import { basename, isAbsolute } from "node:path";
import { shownPath } from "@raft-stress/results";
import { succeeds } from "@raft-stress/system/attempt";
import type { Pass } from "./run-pass.ts";
import { resolveInProject } from "./sandbox/project-files.ts";
import { CannotSimulate } from "./sim/errors.ts";
import { describeHidden } from "./sim/sandbox-findings.ts";

/**
 * Throws CannotSimulate if the run has failed for lack of a transport, a hidden file or a module.
 * `passWith` repeats the run with one such file visible.
 */
export async function checkSimulationLimits(
  first: Pass,
  passWith: (revealedPath: string) => Promise<Pass>,
): Promise<void> {
  const { failure, simulation, counts } = first;
  if (failure === undefined) return;
  const { findings } = simulation;
  // A transport that does not work only loses messages, which excuses no violation of safety. And
  // servers that have agreed on a command do not depend on it.
  const isUnsafe = first.outcome === "fail" && failure.aspect === "safety";
  if (findings.unsupportedTransport !== undefined && !isUnsafe && counts.commands === 0)
    throw new CannotSimulate(findings.unsupportedTransport);
  for (const path of findings.hiddenInputs()) {
    const isNamedIn = ({ failure }: Pass) => failure?.reason.includes(basename(path)) === true;
    // Any other failure could go away by chance in a different run.
    const isBlocked = isNamedIn(first) ? isNamedIn : first.hasMessages ? isLeaderless : isSilent;
    if (!isBlocked(first)) continue;
    const repeated = await passWith(path).catch(ignoreOwnData);
    if (repeated !== undefined && !isBlocked(repeated))
      throw new CannotSimulate(`a server needs ${describeHidden(path)}`);
  }
  const module = isSilent(first) ? [...findings.missedModules].find(isInstalled) : undefined;
  if (module !== undefined)
    throw new CannotSimulate(
      `a server could not load '${isAbsolute(module) ? shownPath(module) : module}', which a ` +
        "bundle has only if an import or a plain require() names it in quotes. Load it in that " +
        `way, or give the settings as JSON. No message was sent, and then: ${failure.reason}`,
    );
}

/** Reports whether Node would find a module. The base of a relative name is unknown. */
function isInstalled(specifier: string): boolean {
  return !specifier.startsWith(".") && succeeds(() => resolveInProject(specifier, ""));
}

function isLeaderless({ failure, monitor }: Pass): boolean {
  return failure?.aspect === "progress" && monitor?.hasSeenLeader === false;
}

/** Reports whether a run has failed before any server sent a message to another. */
function isSilent({ failure, hasMessages }: Pass): boolean {
  return failure !== undefined && !hasMessages;
}

/** A server that changes the file after reading it ends the run: the file is its data. */
function ignoreOwnData(error: unknown): undefined {
  if (error instanceof CannotSimulate) return undefined;
  throw error;
}
