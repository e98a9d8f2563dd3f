import { describe, expect, test } from "vitest";
import { installAmbient } from "../../src/sandbox/install.ts";
import { runServer, withAmbient } from "../support/ambient.ts";
import { differences, statesOf } from "../support/descriptors.ts";

/** Returns the global object, and the objects and prototypes of all globals. */
function everything(): { object: object; name: string }[] {
  const found = new Map<object, string>([
    [globalThis, "globalThis"],
    [Buffer, "Buffer"],
  ]);
  for (const holder of [
    globalThis,
    Intl,
    Reflect.get(globalThis, "WebAssembly") as object,
    (Reflect.get(globalThis, "Temporal") ?? {}) as object,
  ]) {
    for (const name of Object.getOwnPropertyNames(holder)) {
      const value: unknown = Object.getOwnPropertyDescriptor(holder, name)?.value;
      if (typeof value !== "function" && (typeof value !== "object" || value === null)) continue;
      if (!found.has(value)) found.set(value, name);
      const prototype: unknown = typeof value === "function" ? value.prototype : undefined;
      if (typeof prototype === "object" && prototype !== null && !found.has(prototype))
        found.set(prototype, `${name}.prototype`);
    }
  }
  return Array.from(found, ([object, name]) => ({ object, name }));
}

describe("uninstall", () => {
  test("restores every property", async () => {
    // Node creates some globals on first access, and the test runner replaces some while it sends
    // messages.
    await withAmbient(() => {});
    await new Promise((resolve) => setImmediate(resolve));
    const before = statesOf(everything());
    const ambient = installAmbient();
    const installed = differences(before);
    const run = runServer(
      () => {
        Reflect.set(globalThis, "leftover", 1);
        setTimeout(() => {}, 1);
        return [Date.now(), new Intl.NumberFormat().format(1), crypto.randomUUID()];
      },
      {},
      ambient,
    );
    expect((await run).error).toBeUndefined();
    Reflect.deleteProperty(globalThis, "leftover");
    ambient.uninstall();
    expect(differences(before)).toEqual([]);
    expect(before.length).toBeGreaterThan(100);
    expect(installed.length).toBeGreaterThan(60);
  });

  test("restores every property after nested installations", async () => {
    await new Promise((resolve) => setImmediate(resolve));
    const before = statesOf(everything());
    const outer = installAmbient();
    const inner = installAmbient();
    inner.uninstall();
    outer.uninstall();
    expect(differences(before)).toEqual([]);
  });
});

describe("every global of Node", () => {
  const replaced = [
    ...[
      "AbortSignal",
      "Atomics",
      "Blob",
      "Buffer",
      "Date",
      "Event",
      "Intl",
      "Math",
      "Temporal",
      "WebAssembly",
      "console",
      "crypto",
      "performance",
      "process",
    ],
    ...[
      "setTimeout",
      "setInterval",
      "setImmediate",
      "clearTimeout",
      "clearInterval",
      "clearImmediate",
      "WeakRef",
      "FinalizationRegistry",
      "fetch",
    ],
  ];
  const forbidden = [
    ...[
      "WebSocket",
      "EventSource",
      "MessageChannel",
      "BroadcastChannel",
      "CompressionStream",
      "DecompressionStream",
      "File",
    ],
    ...["PerformanceMark", "PerformanceObserver", "localStorage", "sessionStorage", "gc"],
  ];
  /** Objects of the language, and others whose results depend only on their arguments. */
  const repeatable = new Set([
    ...[
      "Object",
      "Function",
      "Array",
      "Number",
      "parseFloat",
      "parseInt",
      "Infinity",
      "NaN",
      "undefined",
      "Boolean",
      "String",
      "Symbol",
      "Promise",
      "RegExp",
      "Error",
    ],
    ...[
      "AggregateError",
      "EvalError",
      "RangeError",
      "ReferenceError",
      "SyntaxError",
      "TypeError",
      "URIError",
      "SuppressedError",
      "globalThis",
      "global",
      "JSON",
    ],
    ...[
      "ArrayBuffer",
      "SharedArrayBuffer",
      "Uint8Array",
      "Int8Array",
      "Uint16Array",
      "Int16Array",
      "Uint32Array",
      "Int32Array",
      "Float16Array",
      "Float32Array",
    ],
    ...[
      "Float64Array",
      "Uint8ClampedArray",
      "BigUint64Array",
      "BigInt64Array",
      "DataView",
      "Map",
      "BigInt",
      "Set",
      "WeakMap",
      "WeakSet",
      "Proxy",
      "Reflect",
    ],
    ...[
      "decodeURI",
      "decodeURIComponent",
      "encodeURI",
      "encodeURIComponent",
      "escape",
      "unescape",
      "eval",
      "isFinite",
      "isNaN",
      "Iterator",
      "DisposableStack",
    ],
    ...[
      "AsyncDisposableStack",
      "URLSearchParams",
      "URLPattern",
      "DOMException",
      "QuotaExceededError",
      "AbortController",
      "EventTarget",
      "TextEncoder",
      "TextDecoder",
    ],
    ...[
      "TransformStream",
      "TransformStreamDefaultController",
      "WritableStream",
      "WritableStreamDefaultController",
      "WritableStreamDefaultWriter",
      "ReadableStream",
    ],
    ...[
      "ReadableStreamDefaultReader",
      "ReadableStreamBYOBReader",
      "ReadableStreamBYOBRequest",
      "ReadableByteStreamController",
      "ReadableStreamDefaultController",
    ],
    ...[
      "ByteLengthQueuingStrategy",
      "CountQueuingStrategy",
      "TextEncoderStream",
      "TextDecoderStream",
      "queueMicrotask",
      "structuredClone",
      "atob",
      "btoa",
    ],
    ...["MessageEvent", "CloseEvent", "ErrorEvent", "CustomEvent", "FormData", "Headers"],
    ...["Request", "Response"],
    // Code cannot construct these classes, and their instances are replaced.
    ...[
      "MessagePort",
      "Performance",
      "PerformanceEntry",
      "PerformanceMeasure",
      "PerformanceObserverEntryList",
      "PerformanceResourceTiming",
      "Crypto",
      "CryptoKey",
    ],
    ...["URL", "SubtleCrypto", "Navigator", "Storage"],
    // Depends only on the machine.
    "navigator",
  ]);

  test("is listed as replaced, forbidden or repeatable", () => {
    // Vitest and the coverage tool add globals with such names.
    const names = Object.getOwnPropertyNames(globalThis).filter(
      (name) => !/^__|^VITEST/i.test(name),
    );
    expect(
      names.filter(
        (name) => !replaced.includes(name) && !forbidden.includes(name) && !repeatable.has(name),
      ),
    ).toEqual([]);
  });

  test("is replaced if it is listed as replaced or forbidden", async () => {
    await new Promise((resolve) => setImmediate(resolve));
    const before = statesOf(everything());
    const globalsBefore = Reflect.ownKeys(globalThis);
    await withAmbient(() => {
      const changed = new Set(
        differences(before).map((difference) =>
          difference
            .split(/[: ]+/)
            [difference.startsWith("globalThis") ? 1 : 0]!.replace(".prototype", ""),
        ),
      );
      expect(Reflect.ownKeys(globalThis)).toEqual(globalsBefore);
      const present = [...replaced, ...forbidden].filter((name) => name in globalThis);
      const changedMembers: Record<string, string> = { Intl: "DateTimeFormat", Temporal: "Now" };
      for (const name of present) expect(changed, name).toContain(changedMembers[name] ?? name);
    });
  });
});
