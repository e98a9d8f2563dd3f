import { after, before, type Changes, type Edit, returning } from "./changes.ts";

const requireKernel: Edit = { begin: "raftStressNeedKernel()" };
const findRemoteSockets: Edit = { from: "sockets.Load(", to: "raftStressSocket(" };
const setSenderAddress = (receiver: string): Edit => ({
  from: "ffd.fd.laddr.(sockaddr)",
  to: `raftStressSender($&, ${receiver})`,
});
const treatLinuxAsJs: Edit = { from: '"js", "wasip1"', to: '$&, "linux"' };
/** Setting an option succeeds and has no effect. */
const ignoreOption: Edit = {
  from: "return syscall.ENOPROTOOPT",
  to: "_ = syscall.EINVAL; return nil",
};
const keepAliveOption = (name: string): Edit[] => [
  { begin: `fd.raftStressSetKeepAlive${name}(value)` },
  ignoreOption,
];

const returnIfClosed = (results: string): Edit => ({
  begin: `if ffd.isClosed.Load() { return ${results} }`,
});
const returnOnError = (call: string) => `if err := ${call}; err != nil { return wrapErr(err) }`;
const sendToOtherProcess = (address: string) =>
  `if peeri == nil && raftStressSendOther(ffd.fd, ${address}, p) { return len(p), nil }`;

/** Makes an error match the one that Linux returns. */
const linuxError = (originalCall: string, linuxCall: string): Edit => ({
  from: `err = os.NewSyscallError("${originalCall}", errno)`,
  to: `return os.NewSyscallError("${linuxCall}", errno)`,
});

/**
 * Patches that make Go's in-memory sockets for GOOS=js behave like those of Linux, for both
 * engines. The functions whose names begin with raftStress are in runtime/library/net;
 * links_linux.go has those for the sockets of other processes.
 */
export const networkChanges: Changes = {
  net: {
    "type fakeNetFD": { end: "isRefused, isClosed atomic.Bool; descriptor atomic.Int32" },
    "type packetQueue": { end: "link *raftStressLink" },
    // A writer can buffer a few megabytes without waiting for the reader.
    "const defaultBuffer": { from: "65535", to: "2_500_000" },

    "socket(ctx, net, family, sotype, proto, ipv6only, laddr, raddr, ctrlCtxFn)": [
      {
        from: "if raddr != nil && ctrlCtxFn != nil {",
        to: `if err := raftStressPrepare(ctx, net, family, sotype, laddr, raddr, ctrlCtxFn);
          err != nil { return nil, err } else if false {`,
      },
      after("fd.fakeNetFD = newFakeNetFD(fd)", "raftStressUseSocket()"),
    ],
    // The ports of TCP and UDP are separate.
    "fakeAddr(sa)": { from: "sa.String()", to: "sa.Network() + $&" },
    // Skip this check: socket_files.go checks Unix names, which may be relative or abstract.
    "validateResolvedAddr(net, family, sa)": { from: 'sa.Name != ""', to: "false" },
    "interfaceTable(index)": returning("raftStressInterfaceTable(index)"),
    "interfaceAddrTable(of)": returning("raftStressAddressesOf(of), nil"),
    "(ffd *fakeNetFD) assignFakeAddr": [
      // A listener without an address listens on all local addresses. A client of ::1 is there too.
      before(
        "if ip == nil { ip = IPv4(127, 0, 0, 1)",
        `if ffd.fd.raddr == nil && (len(ip) == 0 || ip.IsUnspecified()) {
          ip = raftStressAllAddresses(ffd.fd.family)
        } else if ip == nil && raftStressIsLoopback6(ffd.fd.raddr) { ip = IPv6loopback }`,
      ),
      { from: "nextPortCounter.Add(1)", to: "raftStressNextPort()" },
      {
        from: "fakePorts.LoadOrStore(ffd.assignedPort, ffd.fd); !dup {",
        to: "fakePorts.LoadOrStore(ffd.assignedPort, ffd.fd); !dup && !raftStressHasPort(port) {",
      },
    ],
    "fakeListen(fd, laddr)": [
      linuxError("listen", "bind"),
      before("ffd.fakeAddr = fakeAddr(", returnOnError("raftStressBind(fd.laddr)")),
      after(
        "wrapErr(syscall.EADDRINUSE) }",
        "raftStressPublish(ffd.fakeAddr.address, true); raftStressNoteSocket(ffd.fakeAddr, true)",
      ),
    ],
    "fakeConnect(ctx, fd, laddr, raddr)": [
      linuxError("connect", "connect"),
      { from: "wrapErr(syscall.ETIMEDOUT)", to: "mapErr(ctx.Err())", count: 2 },
      before(
        "fd.fakeNetFD.queue = newPacketQueue(",
        `if err := raftStressBindSource(fd); err != nil { return os.NewSyscallError("bind", err) }
        ${returnOnError("raftStressFind(fd.raddr)")}`,
      ),
      { from: 'ua.Name != ""', to: "ua.Name != raftStressNoName" },
      before("return wrapErr(syscall.EADDRINUSE)", "raftStressInUse(nil)"),
      after("wrapErr(syscall.EADDRINUSE) }", "raftStressPublish(fd.fakeAddr.address, true)"),
      after(
        "fa := fakeAddr(raddr)",
        "if !raftStressIsLocal(fd.raddr) { return raftStressUnreachable(ctx, fa) }",
      ),
      findRemoteSockets,
      after("sockets.Load(fa)", "if !ok { return raftStressDialOther(ctx, fd, fa) }"),
      { from: "ln.laddr,", to: "fd.raddr," },
      // Yield, because a real dial takes long enough for a waiting listener to accept it.
      after("ln.incoming <- incoming", "raftStressYield()"),
    ],

    "(ffd *fakeNetFD) Read(p) (n, err)": [
      { begin: "defer func() { ffd.raftStressConfirm(n); err = ffd.raftStressReadError(err) }()" },
      { begin: 'if ffd.isRefused.Load() { return ffd.raftStressNobody("read", 0) }' },
      // A read returns all bytes of a stream that have arrived, or one packet.
      { from: "p, false, nil)", to: "p, ffd.fd.sotype != syscall.SOCK_STREAM, nil)" },
    ],
    "(*packetQueue) recvfrom(dt, b, wholePacket, checkFrom) (n, from, err)": [
      before("return n, from, nil", "if !wholePacket { n += q.raftStressReadMore(b[n:]) }"),
      { from: '"recvfrom"', to: '"read"' },
    ],
    "(ffd *fakeNetFD) Write(p)": [
      findRemoteSockets,
      after("sockets.Load(fakeAddr(ffd.fd.raddr.(sockaddr)))", sendToOtherProcess("ffd.fd.raddr")),
      // A packet sent to a port with no socket is dropped, and the sender gets a refusal
      // afterwards.
      {
        from: 'return 0, os.NewSyscallError("write", syscall.ECONNRESET)',
        to: 'return ffd.raftStressNobody("write", len(p))',
        count: 2,
      },
      before(
        "return peer.queue.write(",
        "if _, isUDP := ffd.fd.laddr.(*UDPAddr); isUDP { return ffd.writeTo(p, nil) }",
      ),
      setSenderAddress("ffd.fd.raddr"),
    ],
    "(ffd *fakeNetFD) writeTo(p, sa)": [
      returnIfClosed("0, ErrClosed"),
      findRemoteSockets,
      after("sockets.Load(fakeAddr(raddr.(sockaddr)))", sendToOtherProcess("raddr")),
      before("block := true", "if raftStressIgnores(peer, ffd.fd.laddr) { return len(p), nil }"),
      setSenderAddress("raddr"),
    ],
    "(pq *packetQueue) write(dt, b, from)": {
      begin: "if pq.link != nil { return pq.link.write(dt, b) }",
    },
    "(pq *packetQueue) send(dt, b, from, block)": [
      // A packet is lost if the buffer of its receiver is full.
      { begin: "if pq.raftStressDrops(b, from) { return len(b), nil }" },
      { from: 'return 0, os.NewSyscallError("send", syscall.ENOBUFS)', to: "return len(b), nil" },
      // The second write to a closed connection fails.
      {
        from: `q.nBytes >= q.readBufferBytes {
          return 0, os.NewSyscallError("send", syscall.ECONNRESET)`,
        to: 'q.nBytes > 0 { return 0, os.NewSyscallError("write", syscall.EPIPE)',
      },
    ],

    "(pq *packetQueue) closeWrite": { begin: "if pq.link != nil { return pq.link.shut() }" },
    "(ffd *fakeNetFD) Close": [
      { begin: "if ffd.isClosed.Swap(true) { return ErrClosed }; ffd.raftStressCloseDescriptor()" },
      {
        from: "sockets.CompareAndDelete(ffd.fakeAddr, ffd.fd)",
        to: "if $& { raftStressPublish(ffd.fakeAddr.address, false) }",
      },
    ],
    "(ffd *fakeNetFD) SetReadDeadline": returnIfClosed("ErrClosed"),
    "(ffd *fakeNetFD) SetWriteDeadline": returnIfClosed("ErrClosed"),

    // An in-memory socket has no file descriptor.
    "(*fakeNetFD) dup": requireKernel,
    fileConn: requireKernel,
    fileListener: requireKernel,
    filePacketConn: requireKernel,
    "(*rawConn) Control": { from: ".pfd.RawControl(", to: ".raftStressControl(" },
    "(*rawConn) Read": { from: ".pfd.RawRead(", to: ".raftStressRawRead(" },
    "(*rawConn) Write": { from: ".pfd.RawWrite(", to: ".raftStressRawWrite(" },
    // Ancillary data of a UDP packet, such as its traffic class, has no effect.
    "(ffd *fakeNetFD) writeMsg(p, oob, sa)": {
      from: "len(oob) > 0 {",
      to: "len(oob) > 0 && ffd.fd.family == syscall.AF_UNIX { raftStressNeedKernel()",
    },

    "(*fakeNetFD) setWriteBuffer": {
      from: 'os.NewSyscallError("setWriteBuffer", syscall.ENOTSUP)',
      to: "nil",
    },
    setReadBuffer: ignoreOption,
    setWriteBuffer: ignoreOption,
    setLinger: ignoreOption,
    setNoDelay: ignoreOption,
    "setKeepAlive(fd, value)": keepAliveOption(""),
    "setKeepAliveIdle(fd, value)": keepAliveOption("Idle"),
    "setKeepAliveInterval(fd, value)": keepAliveOption("Interval"),
    "setKeepAliveCount(fd, value)": keepAliveOption("Count"),
    "(*ipStackCapabilities) probe": treatLinuxAsJs,
    internetSocket: treatLinuxAsJs,
    "(*sysListener) listenMulticastUDP": { begin: 'raftStressNeedRealTime("uses multicast")' },
  },
};
