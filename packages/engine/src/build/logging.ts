// The standard library patches that keep logging, and the garbage that it leaves, from changing a
// run. The functions are in runtime/library/runtime: logging.go, garbage.go and initialization.go.
import { after, before, type Changes, type Edit, returning } from "./changes.ts";

/** Older versions run only as WebAssembly, where their logging may change a run. */
const since = 23;

/** `imported` is a package that the function's file imports. */
const logs = (imported: "runtime" | "sync"): Edit => ({
  begin: `${imported}.RaftStressBeginLogging(); defer ${imported}.RaftStressEndLogging()`,
  since,
});

const seededSource: Edit = { from: "getg().m", to: "raftStressSource()", since };
const cacheRandom: Edit = { from: "cheaprand()", to: "raftStressCacheRandom()", count: 2, since };
const takeGlobal = (call: string) => `func raftStressTakeGlobal(pp *p) *g { return ${call} }`;

export const loggingChanges: Changes = {
  runtime: {
    gopanic: [
      { begin: "raftStressStopLogging()" },
      { ...before("var p _panic", "raftStressNotePanic()"), since: 23 },
    ],
    Goexit: { begin: "raftStressStopLogging()" },

    rand: seededSource,
    cheaprand: seededSource,
    cheaprandu64: { ...seededSource, since: 27 },
    "doInit1(t)": {
      ...after(
        "firstFunc := add(unsafe.Pointer(t), 8)",
        "raftStressBeginPackage(*(*uintptr)(firstFunc))",
      ),
      since,
    },
    main: { ...before("fn := main_main", "raftStressBeginStream(0)"), since },
    typeAssert: cacheRandom,
    interfaceSwitch: cacheRandom,

    "gcStart(trigger)": [
      { ...before("for trigger.test()", "if raftStressCollectIfFull(trigger) { return }"), since },
      { declare: takeGlobal("globrunqget(pp, 1)"), until: 24 },
      { declare: takeGlobal("globrunqget()"), since: 25 },
    ],
    "(*timers) check": { begin: "if raftStressGarbage.isCollected { return }", since },
    clearpools: { from: "poolcleanup != nil", to: "$& && !raftStressKeepsPools()" },
    // The scavenger's timers would be events of the run.
    "(*scavengerState) wake": returning(""),
  },
  sync: {
    "(*Map) dirtyLocked": {
      ...before("read := m.loadReadOnly()", "raftStressBeginCopy(); defer RaftStressEndLogging()"),
      since,
      until: 23,
    },
    "(p *Pool) Get": {
      begin: "if runtime.RaftStressIsLogging() && p.New != nil { return p.New() }",
    },
    "(p *Pool) Put": { begin: "if runtime.RaftStressIsLogging() && p.New != nil { return }" },
  },
  // The time zone is loaded on first use, which may or may not be the timestamp of a message.
  time: {
    "(*Location) get": [
      { from: "Do(initLocal)", to: "Do(raftStressInitLocal)" },
      {
        declare: `func raftStressInitLocal() {
          sync.RaftStressBeginLogging(); initLocal(); sync.RaftStressEndLogging()
        }`,
      },
    ],
  },
  fmt: { Print: logs("sync"), Printf: logs("sync"), Println: logs("sync") },
  log: { "(*Logger) output": logs("runtime") },
  "log/slog": { "(*Logger) log": logs("runtime"), "(*Logger) logAttrs": logs("runtime") },
  testing: {
    "(*common) Log": logs("runtime"),
    "(*common) Logf": logs("runtime"),
    // Finds logging after the end of a test; see runtime/library/runtime/linger.go.
    "(*M) stopAlarm": {
      end: "if raftStressFailed == nil && !raftStressIsChild { runtime.RaftStressLinger() }",
    },
  },
};

const hideOutput = (writer: string) =>
  `defer sync.RaftStressHideOutput(func() any { return ${writer} })()`;

/** The patches for the race detector; see runtime/library/sync/logging_linux.go. */
export const raceLoggingChanges: Changes = {
  // Go would shuffle a full run queue with random numbers that the collector also draws.
  runtime: { "const randomizeScheduler": { from: "raceenabled", to: "false" } },
  os: {
    "(f *File) Write": {
      begin: "if runtime.RaftStressIsLogging() { defer raftStressHideOutput(f)() }",
    },
  },
  log: { "(l *Logger) output": before("l.outMu.Lock()", hideOutput("l.out")) },
  "log/slog": { "(h *commonHandler) handle": before("h.mu.Lock()", hideOutput("h.w")) },
  testing: {
    "(c *common) log": {
      // Go relies on the detector to report logging at or after the end of a test. So nothing is
      // hidden then, and the second read of `done` is always visible.
      begin: `runtime.RaftStressHide(); raftStressIsLate := c.done; runtime.RaftStressShow()
        if !raftStressIsLate && !c.done {
          runtime.RaftStressHide()
          defer func() {
            runtime.RaftStressShow()
            for each := c; each != nil; each = each.parent { sync.RaftStressPublish(&each.mu) }
          }()
        }`,
    },
  },
};
