// Selects the tests of real servers that the user's file supports, and reports what is skipped.

import { parsePlan } from "@raft-stress/go";
import { BadPlan, labLanguage } from "@raft-stress/plans";
import { shownPath } from "@raft-stress/results";
import type { TestInfo } from "@raft-stress/runner/jobs";
import type { Settings } from "@raft-stress/runner/settings";
import { exitCodes, UserError } from "@raft-stress/system/exit-codes";
import type { System } from "../record.ts";
import { clusterScenarios } from "../scenarios.ts";
import { type ClusterFile, clusterFileIn } from "../sources.ts";
import { clusterLanguage, isTrialPlan } from "../steps.ts";
import { workloadsIn } from "../workload-plans.ts";

const supportedLibraries = "the hooks in hashicorp/raft or etcd-io/raft";
/** The plan of a lab is read too, because it is not misspelt. */
const languages = [labLanguage, clusterLanguage];

/** Returns the selected tests that the system supports. Throws UserError if there are none. */
export function runnableClusterTests(
  file: ClusterFile,
  system: System,
  selected: readonly TestInfo[],
  checksState: boolean,
  notify: (line: string) => void,
): readonly TestInfo[] {
  const has = (method: string) => system.methods.includes(method);
  const skipReason = ({ name }: TestInfo) => {
    const {
      needs,
      needsHooks,
      minServers = 1,
    } = (file.tests.includes(name) && clusterScenarios[name]) || {};
    if (system.servers < minServers) return `${name} needs ${minServers} servers`;
    if (needsHooks && !system.hasHooks) return `${name} needs ${supportedLibraries}`;
    return needs && !needs.some(has) ? `${name} needs ${needs.join(" or ")}` : undefined;
  };
  const runnable = selected.filter((test) => skipReason(test) === undefined);
  const skipReasons = selected.flatMap((test) => skipReason(test) ?? []);
  if (runnable.length === 0)
    throw new UserError(`${shownPath(file.path)}: ${skipReasons.join("; ")}`, exitCodes.noTest);
  // If --check-state finds nothing to compare in the library, the summary says so.
  const comparesReplicas = has("State") || (checksState && system.hasHooks);
  const withoutState = system.hasHooks ? ", or --check-state with hashicorp/raft" : "";
  const gaps = [
    ...skipReasons,
    ...file.conflictingTests.map((name) => `the package has its own ${name}`),
    ...(comparesReplicas ? [] : [`comparing replicas needs State${withoutState}`]),
    ...(has("Transfer") || system.servers === 1
      ? []
      : ["making each server the leader needs Transfer"]),
    ...(system.hasStaleReads ? ["with StaleReads, only the final reads must be up to date"] : []),
  ];
  if (gaps.length > 0)
    notify(
      [`some tests and checks are skipped for ${shownPath(file.path)}:`, ...gaps].join("\n  "),
    );
  return runnable;
}

/** Rejects a misspelt --plan before the servers are compiled, which can take minutes. */
export function checkPlanText({ plan }: Settings, directory: string): void {
  if (plan !== undefined && clusterFileIn(directory) !== undefined && !isTrialPlan(plan))
    withPlanErrors(() => parsePlan(languages, plan));
}

/** Throws UserError unless the system supports the steps of --plan. */
export function checkClusterPlan(plan: string, system: System): void {
  const { servers, methods, actions, workloads = [] } = system;
  withPlanErrors(() => {
    const steps = parsePlan(languages, plan);
    if (steps[0]!.join(":") !== `cluster:${servers}`)
      throw new BadPlan(`for these servers it must begin with cluster:${servers}`);
    for (const [verb, name = ""] of steps) {
      const { method, needsHooks } = clusterLanguage.definitions[verb]!;
      if (needsHooks && !system.hasHooks)
        throw new BadPlan(
          `the step ${verb} needs ${supportedLibraries}; to lose data in transit without them, ` +
            "use reset during a partition",
        );
      if (verb === "snapshot" && system.snapshots === undefined)
        throw new BadPlan(
          "the step snapshot needs the hooks in hashicorp/raft, and servers that have not " +
            "disabled snapshots; otherwise define an action, and use do:NAME:S",
        );
      if (verb === "upgrade" && steps[1]![0] !== "oldVersion")
        throw new BadPlan("the step upgrade needs oldVersion as the second step");
      if (method !== undefined && !methods.includes(method))
        throw new BadPlan(`the step ${verb} needs the method ${method} of RaftStressCluster`);
      if (verb === "do" && !actions.includes(name))
        throw new BadPlan(`'${name}' must be one of the actions: ${actions.join(", ")}`);
      if (method === "Workloads" && !workloads.includes(name))
        throw new BadPlan(`'${name}' must be one of the workloads: ${workloads.join(", ")}`);
    }
  });
}

/** Returns the workloads that the options name; undefined for all. */
export function chosenWorkloads({ plan, workloads }: Pick<Settings, "plan" | "workloads">) {
  if (plan !== undefined) return workloadsIn(withPlanErrors(() => parsePlan(languages, plan)));
  return workloads === "none" ? [] : workloads?.split(",");
}

/** Throws UserError unless the test file has the workloads of --workloads. */
export function checkWorkloads(given: string, file: ClusterFile, { workloads = [] }: System): void {
  const unknown = given.split(",").find((name) => !workloads.includes(name));
  if (given === "none" || unknown === undefined) return;
  const known =
    workloads.length > 0 ? `choose among ${workloads.join(", ")}` : "define a method Workloads";
  throw new UserError(`--workloads: ${shownPath(file.path)} has no workload ${unknown}; ${known}`);
}

function withPlanErrors<T>(read: () => T): T {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof BadPlan)) throw error;
    throw new UserError(
      `--plan: ${error.message}; raft-stress help go-server-reference lists the steps`,
    );
  }
}
