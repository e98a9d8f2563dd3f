// The standard library patches that only the WebAssembly engine needs. The functions whose names
// begin with raftStress are in runtime/library.
import { after, before, type Changes, type Edit, returning } from "../build/changes.ts";
import { inputEdits } from "../build/inputs.ts";
import { virtualBinary } from "./host/paths.ts";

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

const notOnHostSocket: Edit = { begin: "if ffd == nil { raftStressNeedKernel() }", since };

/**
 * This function makes protobuf's output depend on a hash of the binary, so that a new print
 * statement would change a run. It gets Go's error instead of a path, and then uses a constant.
 */
const protobufHash = "google.golang.org/protobuf/internal/detrand.binaryHash";

const findBinary = `caller, _, _, _ := runtime.Caller(2)
  if runtime.FuncForPC(caller).Name() != "${protobufHash}" {
    if runtime.RaftStressProcess() == 0 { return "${virtualBinary}", nil }
    raftStressNeedRealTime("starts a program that looks for its own binary")
  }`;

export const wasmChanges: Changes = {
  runtime: {
    "mrandinit(mp)": {
      end: "raftStressRandom.chacha8, raftStressRandom.cheaprand = mp.chacha8, mp.cheaprand",
      since: 23,
    },
    // Enlarge the system stack, because the fields of servers are read on it.
    "type m0Stack": { end: "_ [1 << 16]byte" },
    "gwrite(b)": { ...before("writeErr(b)", "raftStressNoteOutput(&b[0], len(b))"), since: 23 },
    // Turn off scheduler metrics, which read the clock at moments that depend on stack growth.
    casgstatus: { from: "if !gp.tracking {", to: "if true {", since: 23 },
    // Turn off scavenging, which also reads the clock. WebAssembly cannot return memory anyway.
    "(*mheap) allocSpan": { from: "bytesToScavenge > 0", to: "false", since: 23 },

    // Add the nanoseconds that JavaScript's dates lack. Otherwise all operations within one
    // millisecond would count as concurrent in a tester's history.
    time_now: after("= walltime()", "nsec += int32(int64(raftStressState.nowNs) % 1e6)"),

    // Hide the goroutine that waits for the host, so that a test does not take it for a leak.
    isSystemGoroutine: [
      { from: "funcID_handleAsyncEvent", to: "funcID_runtime_main", until: 20 },
      { from: "FuncID_handleAsyncEvent", to: "FuncID_runtime_main", since: 21 },
    ],

    // The host gets the time of the next timer, instead of a delay in whole milliseconds.
    "beforeIdle(now, pollUntil)": [
      { from: "scheduleTimeoutEvent(delay)", to: "scheduleTimeoutEvent(pollUntil)" },
      {
        from: "idleTimeout.diff(pollUntil) > 1e6",
        to: '$& || raftStressTesterFiles == "" && idleTimeout.time != pollUntil',
        since: 21,
      },
    ],
    notetsleepg: { from: "scheduleTimeoutEvent(delay)", to: "scheduleTimeoutEvent(deadline)" },

    ...inputEdits,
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
  time: {
    Since: { begin: "raftStressReadClock()" },
    initLocal: { begin: "if raftStressLoadZone() { return }" },
  },
  syscall: {
    // Whatever Go has not implemented for JavaScript needs real time.
    "*": { from: "ENOSYS }", to: "raftStressRefuse() }" },
    // StopIO must not need real time, because closing a file calls it and ignores the result.
    StopIO: returning("nil"),
    // The messages of Linux; see target.ts.
    "(e Errno) Error": { from: "errorstr", to: "raftStressErrors", count: 2 },
    "var signals": {
      from: "string{}",
      to: 'string{SIGINT: "interrupt", SIGKILL: "killed", SIGQUIT: "quit", SIGTERM: "terminated"}',
    },

    "fsCall(name, args)": returning("raftStressFileCall(name, args)"),
    "checkPath(path)": { begin: 'if path == "" { return ENOENT }' },
    "const PathMax": { from: "256", to: "4096" },
    // No write waits for the disk.
    "Open(path, mode, perm)": { begin: "mode &^= O_SYNC" },
    "Seek(fd, offset, whence)": returning("raftStressSeek(fd, offset, whence)"),
    ReadDirent: before(
      "if f.entries == nil {",
      "if err := raftStressList(f); err != nil { return 0, err }",
    ),
    "UtimesNano(path, times)": before(
      "atime := times[0].Sec",
      "if true { return raftStressSetTimes(path, times) }",
    ),
    "setStat(stat, from)": { end: "raftStressAddNanoseconds(stat, from)" },
    "Chdir(path)": { from: 'jsProcess.Call("chdir", path)', to: '_, err = fsCall("chdir", path)' },
    // Output goes through the runtime's `print`, so that printing a line does not change the run.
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
  },
  "internal/poll": { setDeadlineImpl: returning("ErrNoDeadline") },
  net: {
    "socket(ctx, net, family, sotype, proto, ipv6only, laddr, raddr, control)": {
      begin: "if raftStressUsesHost() { return raftStressOpen(net, laddr, raddr, control != nil) }",
    },
    "type netFD": { end: "raftStress raftStressHandle", since },
    "(fd *netFD) accept": onHostSocket("accept(fd.laddr)"),
    "(fd *netFD) Read(p)": onHostSocket("read(p)"),
    "(fd *netFD) Write(p)": onHostSocket("write(p)"),
    "(fd *netFD) Close": onHostSocket("close()"),
    "(fd *netFD) closeRead": onHostSocket("shutdown()"),
    "(fd *netFD) closeWrite": onHostSocket("shutdown()"),
    "(fd *netFD) SetDeadline(t)": onHostSocket("setDeadline(t)"),
    "(fd *netFD) SetReadDeadline(t)": onHostSocket("setDeadline(t)"),
    "(fd *netFD) SetWriteDeadline(t)": onHostSocket("setDeadline(t)"),
    "(ffd *fakeNetFD) readFrom": notOnHostSocket,
    "(ffd *fakeNetFD) writeTo": notOnHostSocket,
  },

  // Go's own versions of these return an error that would fail a correct test.
  os: {
    Pipe: { begin: 'raftStressNeedRealTime("uses a pipe")' },
    executable: { begin: findBinary },
    // Without openat, a Root knows only its directory's name, so it must notice if that has moved.
    "type root": { end: "raftStressInfo FileInfo", since: 24 },
    "newRoot(name)": { from: "name: name", to: "$&, raftStressInfo: fi", since: 24 },
    "checkPathEscapesInternal(r, name, lstat)": {
      begin: `if now, _ := Stat(r.root.name); !SameFile(now, r.root.raftStressInfo) {
        raftStressNeedRealTime("uses an os.Root whose directory has moved")
      }`,
      since: 24,
    },
    rootLink: {
      ...after("ModeSymlink != 0 {", 'raftStressNeedRealTime("links a symbolic link in a Root")'),
      since: 25,
    },
  },
  "os/exec": { "LookPath(file)": { begin: 'raftStressNeedRealTime("runs " + file)' } },
  plugin: { Open: { begin: 'raftStressNeedRealTime("opens a plugin")' } },
};
