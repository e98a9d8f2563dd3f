// The standard library patches that add preemption points, for both engines. The functions are in
// runtime/library: runtime/orders.go and sync/points.go.
import { after, before, type Changes, type Edit, renamed } from "./changes.ts";

const point: Edit = { begin: "raftStressPoint()" };
const sends: Edit = { begin: "raftStressPoint(); raftStressUse(c, true)" };
const receives: Edit = { begin: "raftStressPoint(); raftStressUse(c, false)" };
/** Printing must not change a run. */
const usesFile: Edit = {
  begin: "if f != nil && f.file != nil && !f.stdoutOrErr { raftStressPoint() }",
};

/** See `raftStressCodeAt` in callers.go. Before Go 1.24, a sync.Map was not a tree. */
const mapPoints = Object.fromEntries(
  "Load Store Clear LoadOrStore LoadAndDelete Delete Swap CompareAndSwap CompareAndDelete"
    .split(" ")
    .map((method) => [`(*Map) ${method}`, { ...point, since: 24 }]),
);

const setsTimer = "t.raftStressLate = raftStressLatenessOfTimer()";

const inBubble = (test: string) => `func raftStressIsInBubble(gp *g) bool { return ${test} }`;

export const orderChanges: Changes = {
  runtime: {
    "type g": [
      { end: "raftStress raftStressGoroutine" },
      { declare: inBubble("false"), until: 23 },
      { declare: inBubble("gp.syncGroup != nil"), since: 24, until: 24 },
      { declare: inBubble("gp.bubble != nil"), since: 25 },
    ],
    // Two goroutines that wake each other must not starve all others.
    "runqput(pp, gp, next)": { begin: "next = false; raftStressReady(gp)" },
    "runqget(pp)": before("gp := pp.runq[", "raftStressPick(pp, h, t)"),
    "execute(gp, inheritTime)": { begin: "raftStressSwitch(gp); gp.raftStress.hasYielded = false" },
    // The go statement.
    "newproc(fn)": [
      { begin: "raftStressGiven := fn; fn = raftStressEntryOf(fn)" },
      before("runqput(", "raftStressCreated(newg, raftStressGiven)"),
      { end: "raftStressPointAfter()" },
    ],
    gopark: [{ begin: "raftStressParking()" }, { end: "raftStressWoken()" }],
    "chansend1(c, elem)": sends,
    "selectnbsend(c, elem)": sends,
    "chanrecv1(c, elem)": receives,
    "chanrecv2(c, elem)": receives,
    "selectnbrecv(elem, c)": receives,
    closechan: point,
    "selectgo(cas0, order0, pc0, nsends, nrecvs, block)": {
      begin: `raftStressPoint()
        for i := 0; i < nsends+nrecvs; i++ {
          raftStressUse((*[1 << 16]scase)(unsafe.Pointer(cas0))[i].c, i < nsends)
        }`,
    },
    // See runtime/late_timers.go. Before Go 1.23, only sleeps are late.
    "type timer": { end: "raftStressLate raftStressLateness", since: 23 },
    "timeSleep(ns)": {
      begin: "if ns > 0 { getg().raftStress.late = raftStressLatenessOfTimer() }",
    },
    "newTimer(when, period, f, arg, c)": { ...before("t.modify(", setsTimer), since: 23 },
    "resetTimer(t, when, period)": { begin: setsTimer, since: 23 },
    "(ts *timers) run": {
      ...before("t.unlockAndRun(", "if t.raftStressWaits(now) { t.unlock(); return now }"),
      since: 23,
    },
    "(t *timer) unlockAndRun": [
      { ...before("delay := now - t.when", "t.raftStressFire()"), since: 23 },
      { ...after("f(arg, seq, delay)", "raftStressFiring.pc = 0"), since: 23 },
    ],
    // See raftStressBubbles in runtime/notes.go.
    synctestRun: [
      {
        ...after("bubble.now = synctestBaseTime", "raftStressBubbles.nowNs = bubble.now"),
        since: 25,
      },
      { ...before("bubble.now = next", "raftStressAdvanceBubble(bubble.now, next)"), since: 25 },
    ],
    // See runtime/leak_checks.go.
    "Stack(buf, all)": { begin: "if all { raftStressAwaitDelays() }" },
    NumGoroutine: { begin: "raftStressBeforeCount()" },
    goroutineProfileWithLabels: { begin: "raftStressAwaitDelays()" },
  },
  os: {
    // Nearly every system call on a path goes through this function.
    ignoringEINTR: [
      point,
      { declare: "func raftStressPoint() { runtime.RaftStressFilePoint(false) }" },
    ],
    openFileNolog: [
      { ...point, until: 22 },
      // Others must be able to see a new file empty, even if package fmt fills it without a point.
      { begin: "defer runtime.RaftStressFilePoint(true)" },
    ],
    Readlink: point,
    Chtimes: point,
    // Nearly every method of an open file begins with this one.
    "(f *File) checkValid": usesFile,
    "(f *File) Stat": usesFile,
    "(f *File) readdir": usesFile,
    "(f *File) Close": usesFile,
  },
  sync: {
    ...renamed(["Lock", "Unlock"], "(*Mutex) "),
    ...renamed(["RLock", "RUnlock"], "(*RWMutex) "),
    "(*WaitGroup) Add": point,
    "(*WaitGroup) Done": { end: "raftStressPointAfter()" },
    "(*WaitGroup) Wait": point,
    "(*Cond) Signal": point,
    "(*Cond) Broadcast": point,
    "(*Once) Do": point,
    ...mapPoints,
  },
  "sync/atomic": {
    // The compiler replaces calls to functions such as AddInt32 with machine instructions, so each
    // function gets a twin that has a preemption point. The user's code calls the twins
    // (hooks/schedule.go), and so do the methods of all types except Value.
    "type Value": { twin: "raftStressPoint()" },
    "(*Value) Load": point,
    "(*Value) Store": point,
    "(*Value) Swap": point,
    "(*Value) CompareAndSwap": point,
  },
};
