// The standard library patches with which an experiment fixes the order of a map or the case of a
// select. The functions are in runtime/library: runtime/choices.go and internal/runtime/maps.
import { after, before, type Changes } from "./changes.ts";

/** Go's maps have had their present form since this version. */
const since = 24;

const initHashes = (call: string) => `func raftStressInitHashes() { ${call} }`;

export const choiceChanges: Changes = {
  runtime: {
    selectgo: after(
      "pollorder = pollorder[:norder]",
      "raftStressOrderCases(scases, pollorder, nsends)",
    ),
    "mapiterinit(t, h, it)": {
      ...before(
        "it.startBucket = r",
        `if option, isFixed := raftStressOrderMap(h.count, h.B > 0); isFixed {
          r = uintptr(option)
        }`,
      ),
      until: since - 1,
    },
    schedinit: [
      { declare: "func raftStressFixHashes() {}", until: since - 1 },
      { declare: initHashes("alginit()"), since, until: 26 },
      { declare: initHashes("maps.AlgInit()"), since: 27 },
    ],
    bootstrapRand: {
      begin: `if raftStressHashKey != 0 {
        raftStressHashKey++
        return raftStressMix(raftStressHashKey)
      }`,
      since,
    },
  },
  "internal/runtime/maps": {
    "(it *Iter) Init": { end: "it.raftStressFixOrder()", since },
    "(it *Iter) Next": {
      begin: "if it.raftStressIsSorted() { it.raftStressNextSorted(); return }",
      since,
    },
  },
};
