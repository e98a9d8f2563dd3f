import { builtinModules, createRequire } from "node:module";
import { EOL } from "node:os";
import { describe, expect, test } from "vitest";
import { runServer, type Server, withAmbient } from "../support/ambient.ts";

const realRequire = createRequire(import.meta.url);

/** Calls `act` in a server, and returns the failure of the run. */
async function failureOf(act: (server: Server) => unknown) {
  return (
    await runServer((server) => new Promise<never>(() => void setTimeout(() => act(server), 5)))
  ).error;
}

const globalCalls: Record<string, () => unknown> = {
  "fetch()": () => fetch("http://127.0.0.1"),
  "new WebSocket()": () => new WebSocket("ws://127.0.0.1"),
  "new MessageChannel()": () => new MessageChannel(),
  "new BroadcastChannel()": () => new BroadcastChannel("x"),
  "new File()": () => new File([], "x"),
  "new PerformanceMark()": () => Reflect.construct(PerformanceMark, ["x"]),
  "Atomics.wait()": () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1),
  "Atomics.waitAsync()": () =>
    (Reflect.get(Atomics, "waitAsync") as (...args: unknown[]) => unknown)(
      new Int32Array(new SharedArrayBuffer(4)),
      0,
      0,
      1,
    ),
  "Blob.text()": () => new Blob(["x"]).text(),
  "Blob.arrayBuffer()": () => new Blob(["x"]).arrayBuffer(),
  "process.kill()": () => process.kill(1),
  "process.abort()": () => process.abort(),
  "process.chdir()": () => process.chdir("/"),
  "process.exit(3)": () => process.exit(3),
  "process.exit()": () => process.exit(),
};

// biome-ignore lint/suspicious/noExplicitAny: a module as code without types sees it
type Loose = any;

const moduleCalls: Record<string, [module: string, call: (it: Loose) => unknown]> = {
  "fs.watch()": ["node:fs", (fs) => fs.watch(".")],
  "fs.promises.watch()": ["fs", (fs) => fs.promises.watch(".")],
  "fs.promises.watch() of fs/promises": ["fs/promises", (fs) => fs.watch(".")],
  "net.connect()": ["net", (net) => net.connect(1)],
  "new net.Socket()": ["net", (net) => new net.Socket()],
  "http.request()": ["http", (http) => http.request("http://localhost")],
  "http2.connect()": ["http2", (http2) => http2.connect("http://localhost")],
  "tls.connect()": ["tls", (tls) => tls.connect(1)],
  "dns.promises.lookup()": ["dns", (dns) => dns.promises.lookup("localhost")],
  "dgram.createSocket()": ["dgram", (dgram) => dgram.createSocket("udp4")],
  "dns.lookup()": ["dns", (dns) => dns.lookup("s1", () => {})],
  "child_process.spawn()": ["child_process", (childProcess) => childProcess.spawn("true")],
  "new worker_threads.Worker()": ["worker_threads", (threads) => new threads.Worker("x")],
  "worker_threads.receiveMessageOnPort()": [
    "worker_threads",
    (threads) => threads.receiveMessageOnPort(),
  ],
  "cluster.fork()": ["cluster", (cluster) => cluster.fork()],
  "os.setPriority()": ["os", (os) => os.setPriority(0)],
  "v8.writeHeapSnapshot()": ["v8", (v8) => v8.writeHeapSnapshot()],
  "vm.runInThisContext()": ["vm", (vm) => vm.runInThisContext("1")],
  "zlib.gzip()": ["zlib", (zlib) => zlib.gzip("x", () => {})],
  "zlib.createGzip()": ["zlib", (zlib) => zlib.createGzip()],
  "inspector.open()": ["inspector", (inspector) => inspector.open()],
  "domain.create()": ["domain", (domain) => domain.create()],
  "new tty.WriteStream()": ["tty", (tty) => new tty.WriteStream(1)],
  "async_hooks.createHook()": ["async_hooks", (hooks) => hooks.createHook({})],
  "new CompressionStream() of stream/web": [
    "stream/web",
    (web) => new web.CompressionStream("gzip"),
  ],
};

describe("a call that is not repeatable fails the run", () => {
  for (const [name, call] of Object.entries(globalCalls)) {
    const [global] = name.replace("new ", "").split(/[.(]/);
    if (global! in globalThis) test(name, async () => expectFailure(name, await failureOf(call)));
  }
  for (const [name, [module, call]] of Object.entries(moduleCalls)) {
    test(name, async () => {
      const failure = await failureOf(({ ambient }) =>
        call(ambient.requireBuiltin(module) as Loose),
      );
      expectFailure(
        name.replace(/ of .*/, "").replace("new Compr", "new stream/web.Compr"),
        failure,
      );
    });
  }

  function expectFailure(name: string, failure: Awaited<ReturnType<typeof failureOf>>): void {
    expect(failure?.message).toContain(`S0 called ${name}: `);
    // The topmost frame is in the code of the caller.
    expect(failure?.stack?.split("\n").find((line) => line.startsWith("    at "))).toContain(
      "forbidden.test.ts",
    );
  }

  // Every version of Node has the first function. It waits for the rest of an escape sequence.
  const realTimerCalls: Record<string, (require: (name: string) => Loose) => unknown> = {
    "readline.emitKeypressEvents": (require) => {
      const input = new (require("node:stream").PassThrough)().on("keypress", () => {});
      require("node:readline").emitKeypressEvents(input, { escapeCodeTimeout: 500 });
      input.emit("data", "\x1b");
    },
    "util.debounce": (require) => require("node:util").debounce(() => {}, 100)(),
    "util.throttle": (require) => [1, 2].map(require("node:util").throttle(() => {}, 1, 60_000)),
  };
  for (const [name, call] of Object.entries(realTimerCalls)) {
    const [module, member] = name.split(".");
    if (member! in realRequire(module!))
      test(`${name}, which sets a real timer`, async () => {
        const failure = await failureOf(({ ambient }) => call(ambient.requireBuiltin));
        expect(failure?.message).toContain(`S0 called ${name}(): `);
      });
  }

  test("and the error for files names the guide", async () => {
    const failure = await failureOf(({ ambient }) =>
      (ambient.requireBuiltin("fs") as typeof import("node:fs")).watch("."),
    );
    expect(failure?.message).toContain("help typescript-raft");
  });

  test("and the cause keeps the digits in the name of the call", async () => {
    const failure = await failureOf(({ ambient }) =>
      (ambient.requireBuiltin("v8") as typeof import("node:v8")).getHeapCodeStatistics(),
    );
    expect(failure?.details).toMatchObject({
      cause: expect.stringMatching(/^called v8\.getHeapCodeStatistics\(\): /) as unknown,
    });
  });

  test("even if the code catches the error", async () => {
    const failure = await failureOf(() => {
      try {
        process.exit(1);
      } catch {
        return "went on";
      }
    });
    expect(failure?.message).toContain("S0 called process.exit(1): ");
    expect(failure?.details).toMatchObject({
      server: 0,
      cause: expect.stringContaining("called process.exit(#)") as unknown,
    });
  });
});

describe("while a module is loaded, a forbidden call", () => {
  test("only throws, so that a library can find out what the platform offers", async () => {
    const { value, error } = await runServer(({ ambient }) =>
      ambient.evaluate(() => {
        try {
          return new MessageChannel();
        } catch (thrown) {
          return String(thrown);
        }
      }),
    );
    expect(error).toBeUndefined();
    expect(value).toContain("called new MessageChannel(): ");
  });

  test("ends the loading if nothing catches it", async () => {
    await withAmbient(({ evaluate }) => {
      expect(() => evaluate(() => new MessageChannel())).toThrow("called new MessageChannel(): ");
    });
  });

  test("fails the run again afterwards, even if it is caught", async () => {
    const failure = await failureOf(({ ambient }) => {
      ambient.evaluate(() => {});
      expect(() => new MessageChannel()).toThrow();
    });
    expect(failure?.message).toContain("S0 called new MessageChannel(): ");
  });
});

describe("modules", () => {
  test("describe the same idle machine to every run", async () => {
    const measure = () =>
      runServer(({ ambient: { requireBuiltin } }) => {
        const [os, v8, hooks] = ["os", "v8", "perf_hooks"].map(requireBuiltin) as Loose[];
        new hooks.PerformanceObserver(() => {}).observe({ entryTypes: ["gc"] });
        const delay = hooks.monitorEventLoopDelay();
        delay.enable();
        const ofProcess = [process.memoryUsage(), process.cpuUsage(), process.umask()];
        return [os.cpus().length, delay.max, os.freemem(), v8.getHeapStatistics(), ofProcess];
      });
    const [first, second] = [await measure(), await measure()];
    expect(first.error).toBeUndefined();
    expect(first.value?.slice(0, 2)).toEqual([1, 0]);
    expect(second.value).toEqual(first.value);
  });

  test("are what createRequire finds, and nothing else is", async () => {
    await withAmbient(({ requireBuiltin }) => {
      const require = (requireBuiltin("module") as Loose).createRequire(import.meta.url);
      expect(require("node:fs")).toBe(requireBuiltin("fs"));
      expect(() => require("vitest")).toThrow("Cannot find module 'vitest' (createRequire() finds");
      expect(() => require("vitest")).toThrow("or the plain require()");
    });
  });

  test("let a library call Buffer.allocUnsafeSlow with new, as Node does", async () => {
    const { value } = await runServer(() => Reflect.construct(Buffer.allocUnsafeSlow, [2]));
    expect(value).toEqual(Buffer.alloc(2));
  });

  const unavailable = new Set([
    "wasi", "sea", "sqlite", "test", "test/reporters", "trace_events", "repl", "punycode", "ffi",
    "sys", "quic", "_stream_wrap",
  ]); // biome-ignore format: a list
  const names = builtinModules.filter((name) => !unavailable.has(name.replace(/^node:/, "")));

  test("can all be imported, and have every member of the real ones", async () => {
    await withAmbient(({ requireBuiltin }) => {
      for (const name of names) {
        const simulated = requireBuiltin(name) as object;
        for (const key of Object.keys(realRequire(name) as object)) {
          if (name === "process" && /^_/.test(key)) continue;
          expect(key in simulated, `${name}.${key}`).toBe(true);
        }
        if (name !== "process") expect(requireBuiltin(`node:${name}`)).toBe(simulated);
      }
    });
  });

  test("have only data and repeatable functions of the real ones", async () => {
    const known: Record<string, string[]> = {
      async_hooks: ["AsyncResource"],
      http: [
        "IncomingMessage", "OutgoingMessage", "ServerResponse", "validateHeaderName",
        "validateHeaderValue",
      ], // biome-ignore format: a list
      module: ["isBuiltin"],
      net: ["isIP", "isIPv4", "isIPv6"],
      os: ["EOL", "arch", "devNull", "endianness", "platform", "type"],
    };
    await withAmbient(({ requireBuiltin }) => {
      const outside = [
        "async_hooks",
        "child_process",
        "cluster",
        "dgram",
        "dns",
        "dns/promises",
        "fs",
        "fs/promises",
        "http",
        "http2",
        "https",
        "inspector",
        "module",
        "net",
        "os",
        "perf_hooks",
        "tls",
        "tty",
        "v8",
        "vm",
        "worker_threads",
        "_http_agent",
        "_tls_wrap",
      ];
      for (const name of outside) {
        const real = realRequire(name) as Record<string, unknown>;
        const simulated = requireBuiltin(name) as Record<string, unknown>;
        const same = Object.keys(real).filter(
          (key) =>
            simulated[key] === real[key] &&
            (typeof real[key] === "function" || known[name]?.includes(key)),
        );
        if (name === "v8") expect(same.every((key) => /erialize/.test(key))).toBe(true);
        else expect(same.toSorted(), name).toEqual(known[name] ?? []);
        // Objects with methods, such as an agent or a resolver, must not be the real ones.
        for (const key of Object.keys(real)) {
          const value = real[key];
          if (typeof value !== "object" || value === null || Array.isArray(value)) continue;
          if (
            Object.getPrototypeOf(value) !== Object.prototype &&
            Object.getPrototypeOf(value) !== null
          )
            expect(simulated[key], `${name}.${key}`).not.toBe(value);
        }
      }
    });
  });

  test("report that a server runs in a main thread", async () => {
    await withAmbient(({ requireBuiltin }) => {
      expect(requireBuiltin("worker_threads")).toMatchObject({
        isMainThread: true,
        threadId: 0,
        parentPort: null,
        workerData: null,
      });
    });
  });

  test("work if they only compute", async () => {
    const { value, error } = await runServer(async ({ ambient }) => {
      const get = <T>(name: string): T => ambient.requireBuiltin(name) as T;
      const { EventEmitter, once, on } = get<typeof import("node:events")>("node:events");
      const emitter = new EventEmitter();
      setTimeout(() => emitter.emit("said", 1), 5);
      const first = await once(emitter, "said", { signal: AbortSignal.timeout(50) });
      const aborted = await once(emitter, "never", { signal: AbortSignal.timeout(50) }).catch(
        (error: Error) => [error.name, (error.cause as Error).name],
      );
      setTimeout(() => emitter.emit("said", 2), 5);
      for await (const [said] of on(emitter, "said")) {
        first.push(said);
        break;
      }
      const { Readable, pipeline, PassThrough } = get<typeof import("node:stream")>("stream");
      const chunks: unknown[] = [];
      await new Promise((done) =>
        pipeline(
          Readable.from(["a", "b"]),
          new PassThrough({ objectMode: true }).on("data", (chunk) => chunks.push(chunk)),
          done,
        ),
      );
      const zlib = get<typeof import("node:zlib")>("zlib");
      const text = zlib.gunzipSync(zlib.gzipSync("squeezed")).toString();
      const { AsyncResource } = get<typeof import("node:async_hooks")>("async_hooks");
      const bound = new AsyncResource("x").runInAsyncScope(() => "in scope");
      const { Socket } = get<typeof import("node:net")>("net");
      class NeverMade extends Socket {}
      return [
        first,
        aborted,
        chunks,
        text,
        bound,
        typeof NeverMade,
        get<typeof import("node:path")>("path").join("a", "..", "b"),
        get<typeof import("node:os")>("os").EOL,
      ];
    });
    expect(error).toBeUndefined();
    expect(value).toEqual([
      [1, 2],
      ["AbortError", "TimeoutError"],
      ["a", "b"],
      "squeezed",
      "in scope",
      "function",
      "b",
      EOL,
    ]);
  });

  test("WebAssembly works, and resolves within the event", async () => {
    // The header of an empty module.
    const bytes = Uint8Array.of(0, 0x61, 0x73, 0x6d, 1, 0, 0, 0);
    const { value, error } = await runServer(async () => {
      const { compile, instantiate } = Reflect.get(globalThis, "WebAssembly") as Loose;
      const module = await compile(bytes);
      const { instance } = await instantiate(bytes);
      return [String(module), String(await instantiate(module)), String(instance), Date.now()];
    });
    expect(error).toBeUndefined();
    const instance = "[object WebAssembly.Instance]";
    expect(value).toEqual(["[object WebAssembly.Module]", instance, instance, Date.UTC(2020, 0)]);
  });

  test("throw Node's own error if they do not exist", async () => {
    await withAmbient(({ requireBuiltin }) => {
      expect(() => requireBuiltin("no-such-module")).toThrow(
        expect.objectContaining({ code: "MODULE_NOT_FOUND" }),
      );
      expect(() => requireBuiltin("node:no-such-module")).toThrow(
        expect.objectContaining({ code: "ERR_UNKNOWN_BUILTIN_MODULE" }),
      );
    });
  });

  test("print no deprecation warnings when they are imported", async () => {
    const warned: string[] = [];
    const listener = (warning: Error) => warned.push(warning.message);
    process.on("warning", listener);
    await withAmbient(({ requireBuiltin }) => {
      for (const name of ["fs", "crypto", "http", "tls", "net", "util", "zlib"])
        requireBuiltin(name);
    });
    await new Promise(setImmediate);
    process.off("warning", listener);
    expect(warned).toEqual([]);
  });
});

describe("weak references", () => {
  test("never lose their targets", async () => {
    const { value, error } = await runServer(async () => {
      const called: unknown[] = [];
      const registry = new FinalizationRegistry((held) => called.push(held));
      const refs = Array.from(
        { length: 1_000 },
        (_, i) => new WeakRef({ i, filler: new Array(100).fill(i) }),
      );
      for (const ref of refs) registry.register(ref.deref()!, "gone");
      await new Promise((done) => setTimeout(done, 10));
      const alive = refs.filter((ref) => ref.deref() !== undefined).length;
      return [alive, called.length, registry.unregister({}), refs[0] instanceof WeakRef];
    });
    expect(error).toBeUndefined();
    expect(value).toEqual([1_000, 0, false, true]);
  });
});
