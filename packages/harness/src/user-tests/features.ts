// The parts of the API that need an optional method of the Raft.

import type { Feature } from "@raft-stress/raft/test";
import type { OptionalMethod } from "@raft-stress/results";
import { SnapshotApplier } from "../cluster/appliers.ts";
import { livenessBoundMs } from "../scenarios/beyond/liveness.ts";
import { isUsable } from "../scenarios/lab/lab-test.ts";
import { checkReadIndex } from "../scenarios/paper/reads.ts";
import { ImplementationError } from "../sim/errors.ts";
import { checkHadTime, checkServer, timeoutOf } from "./arguments.ts";
import { awaitLeader } from "./commands.ts";
import { type ApiMethods, checkRecipient, type TestContext, unlessPaused } from "./context.ts";
import { UsageError } from "./errors.ts";
import { startOnServer } from "./nodes.ts";
import type { ApiCall } from "./script.ts";

export const methodOfFeature: Readonly<Record<Feature, OptionalMethod>> = {
  snapshots: "snapshot",
  membership: "changeMembers",
  reads: "readIndex",
  transfers: "transferLeadership",
};

const hookOfFeature: Readonly<Record<Feature, string>> = {
  snapshots: "snapshots (in an adapter, compact())",
  membership: "changeMembers() and members in its state",
  reads: "readIndex()",
  transfers: "transferLeadership(to)",
};

/** The time allowed for a Raft to write its own snapshot. */
const compactionMs = 1000;

export function checkFeature({ view }: TestContext, feature: Feature, server: number): void {
  if (view.read(server, (raft) => isUsable(raft, methodOfFeature[feature])) !== false) return;
  throw new UsageError(
    `needs a Raft with ${hookOfFeature[feature]}; to skip the test on others, give it the ` +
      `option needs: ["${feature}"]`,
  );
}

export function featureMethods(
  context: TestContext,
): ApiMethods<"snapshot" | "read" | "transferLeadership"> {
  const { cluster, view, script } = context;
  const { size } = cluster;
  const onServer = (call: ApiCall, server: number, action: () => void) =>
    unlessPaused(context, call, cluster.callServer(server, call.name, action, undefined));

  return {
    async snapshot(call, server) {
      checkFeature(context, "snapshots", checkServer(server, size));
      const applier = cluster.applier(server);
      if (!(applier instanceof SnapshotApplier) || applier.lastApplied === 0)
        throw new UsageError(`needs a running server that has applied a command, got S${server}`);
      const firstIndex = () => view.state(server)?.log?.firstIndex;
      const before = firstIndex();
      await onServer(call, server, () => applier.takeSnapshot(cluster.raft(server)));
      if (cluster.hasOwnSnapshots)
        await script.waitFor(() => firstIndex() !== before, compactionMs);
      script.effect(call, before === undefined || firstIndex() !== before, "discarded no entry");
    },

    async read(call, server, options = {}) {
      const timeoutMs = timeoutOf(options);
      checkRecipient(context, call, server);
      checkFeature(context, "reads", server);
      const raft = cluster.raft(server);
      const before = { applied: cluster.logs.maxIndex, event: cluster.simulation.events };
      const answer = await startOnServer(context, call, server, (serverRaft) =>
        serverRaft.readIndex!(),
      );
      let commands: unknown[] | undefined;
      const isOver = () => {
        const outcome = answer.outcome();
        if (outcome?.status === "rejected")
          throw ImplementationError.of(server, "readIndex()", outcome.reason);
        if (outcome?.value === undefined) return answer.isOver();
        checkReadIndex(cluster.simulation, server, outcome.value, before);
        if (cluster.raft(server) !== raft) return true;
        if (view.lastApplied(server) >= outcome.value) commands = view.applied(server);
        return commands !== undefined;
      };
      const isInTime = await script.waitFor(isOver, timeoutMs);
      if (!isInTime) checkHadTime(timeoutMs);
      // A correct server stays silent without a majority, and refuses a read unless it leads.
      const owesAnswer = isInTime ? view.leader() === server : view.isMajority(server);
      if (commands !== undefined || (owesAnswer && cluster.raft(server) === raft))
        script.effect(call, commands !== undefined, "was never answered");
      return commands;
    },

    async transferLeadership(call, to) {
      checkServer(to, size);
      const leader = await awaitLeader(context, call, livenessBoundMs);
      checkFeature(context, "transfers", leader);
      script.effect(call, leader !== to, "always named the leader itself");
      cluster.simulation.trace.test(`transfer leadership from S${leader} to S${to}`);
      await onServer(call, leader, () => cluster.raft(leader)!.transferLeadership!(to));
    },
  };
}
