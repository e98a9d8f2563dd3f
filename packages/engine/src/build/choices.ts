// The standard library patches with which an experiment fixes the order of a map or the case of a
// select. The functions are in runtime/library: runtime/choices.go and internal/runtime/maps.
import { after, before, type Changes, type Edit } from "./changes.ts";

/** Go's maps have had their present form since this version. */
const since = 24;

const initHashes = (call: string) => `func raftStressInitHashes() { ${call} }`;
const fixesSeed: Edit = { begin: "m.raftStressFixSeed()", since };
const assignments = ["", "_fast32", "_fast32ptr", "_fast64", "_fast64ptr", "_faststr"].map(
  (variant) => [`runtime_mapassign${variant}(typ, m, key)`, fixesSeed],
);

export const choiceChanges: Changes = {
  runtime: {
    selectgo: after(
      "pollorder = pollorder[:norder]",
      "raftStressOrderCases(scases, pollorder, nsends)",
    ),
    "mapiterinit(t, h, it)": {
      ...before(
        "it.startBucket = r",
        `if offset, isFixed := raftStressOrderMap(h.count, h.B > 0); isFixed {
          r = uintptr(offset)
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
    "(it *Iter) Init(typ, m)": {
      end: `if offset, isFixed := raftStressOrderMap(int(m.used), m.dirLen > 0); isFixed {
        it.entryOffset, it.dirOffset = offset, offset>>32
      }`,
      since,
    },
    "(m *Map) PutSlot": fixesSeed,
    ...Object.fromEntries(assignments),
  },
};
