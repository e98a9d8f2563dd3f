import type { Changes } from "@raft-stress/engine/build/changes";
import type { Library } from "./library.ts";

const caller = "(raftStressCaller{r})";
const requests = [
  "RequestVote",
  "AppendEntries",
  "AppendEntriesPipeline",
  "InstallSnapshot",
  "TimeoutNow",
];
const rewritesLog = "raftStressReport(raftStressKindUnsupported, raftStressRewrittenLog)";

const edits: Changes[string] = {
  NewRaft: {
    from: "trans.SetHeartbeatHandler(",
    to: "if !conf.skipStartup { raftStressBoot(r); r.raftStressOfferSnapshots(conf) }; $&",
  },
  "(r *raftState) setState": { begin: "defer r.raftStressState()" },
  "(r *raftState) setCurrentTerm": { begin: "defer r.raftStressState()" },
  "(r *raftState) setCommitIndex": { begin: "defer r.raftStressCommit()" },
  "(r *raftState) setLastSnapshot(index, term)": {
    begin: "r.raftStressChanged(raftStressKindSnapshot, index, term)",
  },
  "(r *Raft) setLatestConfiguration": { begin: "defer r.raftStressMembers()" },
  "(r *Raft) processRPC(rpc)": { begin: "r.raftStressHandle(rpc)" },
  "(r *Raft) processHeartbeat(rpc)": { begin: "r.raftStressHandle(rpc)" },
  "(r *Raft) installSnapshot": { begin: "raftStressBeginInstall()" },
  "(r *RPC) Respond(resp, err)": { begin: "raftStressRespond(r, resp, err)" },
  "(r *Raft) pipelineDecode": { from: "ready.Response()", to: "raftStressPipelined(p, ready)" },
  "(r *Raft) ApplyLog(log, timeout)": { begin: "raftStressProposing(log.Data)" },
  "(r *Raft) runSnapshots": {
    from: "case future := <-r.userSnapshotCh:",
    to: "case request := <-r.raftStressSnapshotRequests(): r.raftStressSnapshot(request); $&",
  },
  "(r *Raft) takeSnapshot": {
    from: "defer snapReq.snapshot.Release()",
    to: "$&; r.raftStressDelayPersist()",
  },
  "(r *Raft) restoreUserSnapshot": { begin: rewritesLog },
  RecoverCluster: { begin: rewritesLog },
  "*": [
    ...requests.map((method) => ({ from: `r.trans.${method}(`, to: `${caller}.${method}(` })),
    { from: "r.logs.(", to: "raftStressUnwrap(r.logs).(", count: 0 },
    { from: "r.stable.(", to: "raftStressUnwrap(r.stable).(", count: 0 },
    {
      from: "prevoteTrans.RequestPreVote(",
      to: `${caller}.RequestPreVote(prevoteTrans, `,
      count: 0,
    },
  ],
};

/** Later versions have moved the calls of Restore into helper functions. */
function fsmEdits(source: string): Changes[string] {
  const restorer = (meta: string) => `(raftStressRestorer{r.fsm, ${meta}.Index, ${meta}.Size})`;
  const use = source.includes("func fsmRestoreAndMeasure(") ? "," : ".Restore";
  const helper = "(r *Raft) tryRestoreSingleSnapshot";
  const atStart = source.includes(helper) ? helper : "(r *Raft) restoreSnapshot";
  return {
    [atStart]: { from: `r.fsm${use}`, to: restorer("snapshot") + use },
    "(r *Raft) runFSM": [
      { from: "r.fsm.Apply(", to: "r.raftStressApply(" },
      { from: "batchingFSM.ApplyBatch(", to: "r.raftStressApplyBatch(batchingFSM, " },
      { from: `r.fsm${use}`, to: restorer("meta") + use },
    ],
  };
}

export const hashicorp: Library = {
  name: "hashicorp/raft",
  importPath: "github.com/hashicorp/raft",
  formerPaths: [],
  versions: "v1.1.2 to v1.8",
  traits: { doesIo: true, membersChangeWhen: "appended" },
  snapshotAdvice: "lower SnapshotThreshold, SnapshotInterval and TrailingLogs",
  hooks(source) {
    const names = ["node", "stores", "messages", "faults", "fsm", "replicas", "snapshots"];
    if (source.includes("type WithPreVote ")) names.push("prevote");
    const files = names.map((name) => `hashicorp/${name}.go`);
    return { edits: { ...edits, ...fsmEdits(source) }, files };
  },
};
