import type { Changes } from "@raft-stress/engine/build/changes";
import type { Library } from "./library.ts";

const syncAtEnd = { begin: "defer r.raftLog.raftStressSync()" };

const edits: Changes[string] = {
  "NewRawNode(config)": { from: "newRaft(config)", to: "raftStressBoot($&)" },
  "(n *node) Stop": { begin: "defer n.rn.raft.raftStressStop()" },
  "(r *raft) Step(m)": {
    begin:
      "if raftStressIntercepts(r, m, r.Step) { return nil }; " +
      "r.raftStressPass(raftStressKindReceive, m)",
  },
  "(n *node) Propose(ctx, data)": { begin: "raftStressProposing(data)" },
  "(rn *RawNode) Propose(data)": { begin: "raftStressProposing(data)" },
  "(rn *RawNode) Tick": { begin: "rn.raft.raftStressDeliverLate()" },
  // The closure sees the term, which `send` fills in.
  "(r *raft) send(m)": { begin: "defer func() { r.raftStressPass(raftStressKindSend, m) }()" },
  "(r *raft) becomeFollower": syncAtEnd,
  "(r *raft) becomeCandidate": syncAtEnd,
  // A new leader appends an entry before becomeLeader returns.
  "(r *raft) appendEntry": { begin: "r.raftLog.raftStressSync()" },
  "(r *raft) switchToConfig(cfg, trk)": { begin: "r.raftStressMembers(cfg)" },
  "(l *raftLog) append(ents)": { begin: "raftStressAppended(l, ents)" },
  "(l *raftLog) commitTo": { begin: "defer l.raftStressSync()" },
  "(l *raftLog) restore(s)": { begin: "l.raftStressRestore(s)" },
};

export const etcd: Library = {
  name: "etcd-io/raft",
  importPath: "go.etcd.io/raft/v3",
  // Before v3.6, a leader counts its own copy before it is persisted, so a crash can undo a commit.
  formerPaths: ["go.etcd.io/etcd/raft/v3", "go.etcd.io/etcd/raft", "github.com/coreos/etcd/raft"],
  versions: "v3.6 and v3.7",
  traits: { doesIo: false, membersChangeWhen: "applied" },
  snapshotAdvice: "take snapshots more often, and keep fewer entries when compacting the log",
  hooks: () => ({ edits, files: ["etcd/node.go", "etcd/faults.go"] }),
};
