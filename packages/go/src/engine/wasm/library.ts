// The standard library patches that only the WebAssembly engine needs. The functions whose names
// begin with raftStress are in runtime/library.
import { after, before, type Changes, type Edit, returning } from "../build/changes.ts";

const ownFrame = (results: string) =>
  `//go:noinline\nfunc raftStressOwnFrame() (pc, sp uintptr) { return ${results} }`;
const frameSize = (call: string) =>
  `func raftStressFrameSize(f funcInfo, pc uintptr) int32 { return ${call} }`;

/** Go's fake network has had its present form since this version. */
const since = 22;
const onHostSocket = (call: string): Edit => ({
  begin: `if fd.raftStress != 0 { return fd.raftStress.${call} }`,
  since,
});

export const wasmChanges: Changes = {
  runtime: {
    "mrandinit(mp)": {
      end: "raftStressRandom.chacha8, raftStressRandom.cheaprand = mp.chacha8, mp.cheaprand",
      since: 23,
    },
    // The fields of servers are read on this stack.
    "type m0Stack": { end: "_ [1 << 16]byte" },
    "gwrite(b)": { ...before("writeErr(b)", "raftStressNoteOutput(&b[0], len(b))"), since: 23 },
    // Go's scheduler metrics read the clock at moments that depend on the growth of stacks.
    casgstatus: { from: "if !gp.tracking {", to: "if true {", since: 23 },
    // So does scavenging when the heap grows, although WebAssembly cannot return memory.
    "(*mheap) allocSpan": { from: "bytesToScavenge > 0", to: "false", since: 23 },

    // JavaScript's dates have only milliseconds. In a tester's history, all operations within one
    // would count as concurrent.
    time_now: after("= walltime()", "nsec += int32(int64(raftStressState.nowNs) % 1e6)"),

    // The goroutine that waits for the host is no leak of the test.
    isSystemGoroutine: [
      { from: "funcID_handleAsyncEvent", to: "funcID_runtime_main", until: 20 },
      { from: "FuncID_handleAsyncEvent", to: "FuncID_runtime_main", since: 21 },
    ],

    schedule: { begin: "raftStressShare()" },
    handleEvent: [
      { begin: "if raftStressResume() { return }" },
      { declare: ownFrame("getcallerpc(), getcallersp()"), until: 23 },
      { declare: ownFrame("sys.GetCallerPC(), sys.GetCallerSP()"), since: 24 },
      { declare: frameSize("funcspdelta(f, pc, nil)"), until: 21 },
      { declare: frameSize("funcspdelta(f, pc)"), since: 22 },
    ],

    startpanic_m: { begin: 'raftStressHeading("CRASH")' },
    // These print their message before they call startpanic_m.
    throw: { begin: 'raftStressHeading("CRASH")' },
    fatal: { begin: 'raftStressHeading("CRASH")' },
    "os_beforeExit(exitCode)": { begin: "raftStressShowFatal(exitCode)" },
  },
  time: { Since: { begin: "raftStressReadClock()" } },
  syscall: {
    "fsCall(name, args)": returning("raftStressFileCall(name, args)"),
    // Output takes the path of the runtime's own, so that a line of it does not change the run.
    "Write(fd, b)": {
      begin: "if fd == 1 || fd == 2 { print(string(b)); return len(b), nil }",
    },
    "StartProcess(path, args, attr)": returning("raftStressStart(path, args, attr)"),
    "Wait4(pid, status, options, usage)": returning("raftStressWait(pid, status)"),
    "Kill(pid, signal)": returning("raftStressKill(pid, signal)"),
    "(w WaitStatus) Exited": returning("w != raftStressKilled"),
    "(w WaitStatus) ExitStatus": { begin: "if w.Exited() { return int(w) } else { return -1 }" },
    "(w WaitStatus) Signaled": returning("!w.Exited()"),
    "(w WaitStatus) Signal": { begin: "if w.Signaled() { return SIGKILL }" },
    "(s Signal) String": { begin: 'if s == SIGKILL { return "killed" }' },
  },
  net: {
    "socket(ctx, net, family, sotype, proto, ipv6only, laddr, raddr, control)": {
      begin: "if raftStressHasPrograms() { return raftStressOpen(net, laddr, raddr) }",
    },
    "type netFD": { end: "raftStress raftStressSocket", since },
    "(fd *netFD) accept": onHostSocket("accept(fd.laddr)"),
    "(fd *netFD) Read(p)": onHostSocket("read(p)"),
    "(fd *netFD) Write(p)": onHostSocket("write(p)"),
    "(fd *netFD) Close": onHostSocket("close()"),
    "(fd *netFD) closeRead": onHostSocket("shutdown()"),
    "(fd *netFD) closeWrite": onHostSocket("shutdown()"),
    "(fd *netFD) SetDeadline(t)": onHostSocket("setDeadline(t)"),
    "(fd *netFD) SetReadDeadline(t)": onHostSocket("setDeadline(t)"),
    "(fd *netFD) SetWriteDeadline(t)": onHostSocket("setDeadline(t)"),
  },

  // Go's own versions of these return an error, which would fail a correct test.
  os: {
    Pipe: { begin: 'syscall.RaftStressNeedRealTime("uses a pipe")' },
    executable: {
      begin: `if runtime.RaftStressHasPrograms() {
        runtime.RaftStressNeedRealTime("may start programs, and looks for its own binary")
      }`,
    },
  },
  "os/exec": { "LookPath(file)": { begin: 'raftStressNeedRealTime("runs " + file)' } },
  plugin: { Open: { begin: 'raftStressNeedRealTime("opens a plugin")' } },
};
