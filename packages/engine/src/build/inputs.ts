import type { Changes, Edit } from "./changes.ts";

const awaitsInput: Edit = { begin: "raftStressAwaitInput(false)" };

/** The patches of package runtime for runtime/library/runtime/inputs.go, for both engines. */
export const inputEdits: Changes[string] = {
  chanrecv1: awaitsInput,
  chanrecv2: awaitsInput,
  timeSleep: awaitsInput,
  notifyListWait: awaitsInput,
  goexit1: { begin: "raftStressAwaitInput(true)" },
  "selectgo(cas0, order0, pc0, nsends, nrecvs, block)": {
    begin: "raftStressSelecting(nsends, nrecvs, block)",
  },
};
