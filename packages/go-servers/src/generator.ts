// Generates the plan of a run. A plan has only some of its test's faults, actions, loads and
// episodes, because one kind often hides the bugs of another (swarm testing, Groce et al. 2012).
import { formatPlan } from "@raft-stress/plans";
import {
  type ClusterAction,
  membershipChanges,
  read,
  transfer,
  userAction,
  writes,
} from "./actions.ts";
import { type Episode, type Swarm, underFaults } from "./episodes.ts";
import type { Fault } from "./faults.ts";
import type { System } from "./record.ts";
import { retryOpening } from "./retry-plans.ts";
import { type ClusterScenario, clusterScenarios } from "./scenarios.ts";
import { snapshotOpening } from "./snapshot-plans.ts";
import { clusterLanguage } from "./steps.ts";
import { withWorkloads } from "./workload-plans.ts";
import { ClusterWriter } from "./writer.ts";

/** With its key, such a value still fits into the 4,096 bytes of a `bufio.Reader`'s line. */
const maxValueBytes = 4000;

/** The seed has 16 hexadecimal digits. */
export function clusterPlanOf(test: string, seed: string, system: System): string {
  const scenario = clusterScenarios[test]!;
  const { mode, rounds = 3, background } = scenario;
  const w = new ClusterWriter(seed, test, system);
  if (scenario.script !== undefined) {
    scenario.script(w.add("cluster", system.servers));
    return formatPlan(withWorkloads(w.steps, seed, system));
  }
  const swarm = chooseSwarm(w, scenario);
  // The scripted episodes need a majority that excludes their victim.
  const canRunEpisodes = system.servers >= 3 || scenario.primary === undefined;
  const episodes = w.subset((canRunEpisodes && scenario.episodes) || [underFaults]);
  const backgroundFaults =
    background && w.chance(background.percent) ? chooseFaults(w, background.faults) : [];
  w.add("cluster", system.servers);
  if (mode !== undefined) w.add(mode);
  w.add("values", maxValueBytes);
  w.steps.push(...retryOpening(test, seed, system));
  if (w.chance(50)) w.add("latency", w.ms(0.01, 0.2));
  w.steps.push(...snapshotOpening(test, seed, system));
  // Only forced snapshots are sure to be sent again: etcd stops compacting after it has sent one.
  const endingRound = system.snapshots === "forced" ? rounds - 1 : 0;
  for (let round = 0; round < rounds; round++) {
    // Roles are not reassigned while a fault is active, because its end step refers to them.
    if (round > 0 && w.pendingEndSteps.length === 0) w.add("leader");
    const endSteps = backgroundFaults.length > 0 ? beginBackground(w, backgroundFaults) : [];
    const ending = round === endingRound ? chooseEnding(w, scenario) : undefined;
    (ending ?? w.pick(episodes))(w, swarm);
    if (w.pendingEndSteps.length > 0) w.pendingEndSteps.push(...endSteps);
    else for (const [verb, ...values] of endSteps) w.add(verb, ...values);
    if (ending) break;
  }
  const steps = [...withWorkloads(w.steps, seed, system)];
  // Small buffers block a writer whose peer does not read.
  if (w.chance(25))
    steps.splice(mode === "oldVersion" ? 2 : 1, 0, ["buffers", w.pick(["64", "256"])]);
  // Otherwise most plans would never load the state that their faults have left on the disks.
  if (w.chance(50) && !system.failsRestart) steps.push(["finalRestart"]);
  if (system.acceptsStall) steps.push(["endAtKnownStall"]);
  return formatPlan(steps);
}

/** The damage of such an episode shows only if no later one replaces the victim's state. */
function chooseEnding(w: ClusterWriter, { ending }: ClusterScenario): Episode | undefined {
  const { hasHooks, servers } = w.system;
  return ending && hasHooks && servers >= 3 && w.chance(ending.percent)
    ? ending.episode
    : undefined;
}

/** Injects a background fault and runs the clients, so that delayed messages are in flight. */
function beginBackground(w: ClusterWriter, faults: readonly Fault[]) {
  const endSteps = w.pick(faults).inject(w, w.chance(50) ? "L" : w.follower());
  w.setLoad(w.ms(0.1, 0.5));
  w.wait(1, 4).setLoad(0);
  return endSteps;
}

function chooseSwarm(w: ClusterWriter, scenario: ClusterScenario): Swarm {
  const { primary = [], secondary = [], verbs = [] } = scenario;
  const changes = chooseMembershipChanges(w, scenario);
  const general = [
    ...[writes, read],
    ...(w.system.actions.length > 0 ? [userAction, userAction] : []),
    ...(w.has("Transfer") && w.system.servers > 1 ? [transfer] : []),
  ];
  const special = verbs.includes("transfer") ? [transfer] : changes;
  return {
    primary: chooseFaults(w, primary),
    secondary: chooseFaults(w, secondary),
    changes,
    actions: [writes, ...w.subset(general), ...special, ...special, ...special.slice(0, 1)],
    gapsMs: w.subset([0, 0, w.ms(0.02, 0.2), w.ms(0.2, 1)]),
    // Transfers and membership changes mostly involve a follower.
    leaderPercent: special.length > 0 ? 30 : 70,
    losesData: w.chance(50),
  };
}

function chooseMembershipChanges(
  w: ClusterWriter,
  { changes = [], needs = [] }: ClusterScenario,
): ClusterAction[] {
  const chosen = new Set(w.subset(changes.filter((method) => w.has(method))));
  // There is nothing to promote without a learner.
  if (needs.includes("AddLearner") || chosen.has("PromoteLearner")) chosen.add("AddLearner");
  if (needs.length === 0 && w.chance(50)) return [];
  return changes.filter((method) => chosen.has(method)).map((method) => membershipChanges[method]);
}

/** Returns a random subset of the faults that the system supports. */
function chooseFaults(w: ClusterWriter, faults: readonly Fault[]): readonly Fault[] {
  const needsHooks = (verb: string) => clusterLanguage.definitions[verb]!.needsHooks;
  return w.subset(faults.filter(({ verbs }) => w.system.hasHooks || !verbs.some(needsHooks)));
}
