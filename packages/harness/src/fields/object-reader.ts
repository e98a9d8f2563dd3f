// Reads the objects of a user's Raft without running its code: getters and proxies are left alone.
import { types } from "node:util";
import { described, formatValue, unread, type Value } from "../timeline/values.ts";

/** Functions that read an object's #private fields, or the variables of a closure. */
export type Accessors = Readonly<Record<string, (owner: object) => unknown>>;

/** A value with what it was read from. Unchanged parts are shared with the previous snapshot. */
export interface Snapshot {
  readonly source: unknown;
  /** Undefined for what is no state, such as a function. */
  readonly value: Value | undefined;
  readonly keys?: readonly unknown[] | undefined;
  readonly parts?: readonly Snapshot[];
}

const maxDepth = 8;
const getter = Symbol("getter");
const findGetter = Reflect.get(Object.prototype, "__lookupGetter__") as (key: string) => unknown;

export class ObjectReader {
  /** By the prototype of each of the user's classes. */
  readonly accessors = new WeakMap<object, Accessors>();
  /** The objects that are shown under their own names, and therefore not within others. */
  readonly roots = new WeakSet<object>();
  /** All objects that have been part of a snapshot. */
  readonly seen = new WeakSet<object>();
  readonly #ancestors: object[] = [];
  /** The objects that are within a long list, such as the entries of a log. */
  readonly #listed = new WeakSet<object>();
  #longAncestors = 0;
  #written: object | undefined;

  /** Like `read`, but skips the long lists that a write to one object cannot have changed. */
  readAfterWrite(written: object | undefined, source: object, old: Snapshot | undefined): Snapshot {
    this.#written = this.#listed.has(written!) ? undefined : written;
    const snapshot = this.read(source, old);
    this.#written = undefined;
    return snapshot;
  }

  read(source: unknown, old?: Snapshot): Snapshot {
    const isSame = old !== undefined && Object.is(old.source, source);
    if (isSame && old.parts === undefined) return old;
    if (isSame && this.#written && this.#written !== source && isLong(old.keys, old.parts!))
      return old;
    if (typeof source !== "object" || source === null) return { source, value: leafOf(source) };
    if (!isSame) {
      if (this.#ancestors.length > 0 && this.roots.has(source)) return { source, value: undefined };
      const value = this.#describe(source);
      if (value !== undefined) return { source, value };
      this.seen.add(source);
    }
    const [keys, sources] = this.#contentOf(source);
    let isEqual = isSame && old.parts!.length === sources.length;
    const parts: Snapshot[] = [];
    const long = Number(isLong(keys, sources));
    if (this.#longAncestors > 0) this.#listed.add(source);
    this.#longAncestors += long;
    this.#ancestors.push(source);
    for (let i = 0; i < sources.length; i++) {
      parts.push(this.read(sources[i], old?.parts?.[i]));
      isEqual &&= parts[i] === old!.parts![i] && keys?.[i] === old!.keys?.[i];
    }
    const snapshot = isEqual
      ? old!
      : { source, keys, parts, value: this.#join(source, keys, parts) };
    this.#ancestors.pop();
    this.#longAncestors -= long;
    return snapshot;
  }

  /** Returns undefined for an object whose parts are to be read. */
  #describe(source: object): Value | undefined {
    if (types.isProxy(source)) return unread("Proxy");
    if (types.isUint8Array(source)) return described(`<${source.length} bytes>`);
    if (this.#ancestors.includes(source)) return unread("circular reference");
    if (this.#ancestors.length >= maxDepth) return unread("deeply nested object");
    const prototype = Object.getPrototypeOf(source);
    if (this.accessors.has(prototype) || isList(source) || types.isMap(source)) return undefined;
    if ("clock" in source && "random" in source && "log" in source) return unread("env");
    const isPlain = prototype === null || Object.getPrototypeOf(prototype) === null;
    return isPlain ? undefined : unread(prototype.constructor?.name || "object");
  }

  #contentOf(source: object): [keys: unknown[] | undefined, values: readonly unknown[]] {
    if (Array.isArray(source)) return [undefined, source];
    let prototype = Object.getPrototypeOf(source);
    if (prototype !== Object.prototype) {
      if (types.isMap(source)) return [[...source.keys()], [...source.values()]];
      if (isList(source)) return [undefined, [...source]];
    }
    const keys = Object.keys(source);
    const values = keys.map((key) =>
      findGetter.call(source, key) ? getter : (source as Record<string, unknown>)[key],
    );
    for (
      ;
      prototype && prototype !== Object.prototype;
      prototype = Object.getPrototypeOf(prototype)
    )
      for (const [key, read] of Object.entries(this.accessors.get(prototype) ?? {}))
        try {
          values.push(read(source));
          keys.push(key);
        } catch {
          // It is not initialised yet.
        }
    return [keys, values];
  }

  #join(source: object, keys: readonly unknown[] | undefined, parts: readonly Snapshot[]): Value {
    const shown = ({ value, source }: Snapshot) =>
      value === undefined ? unread(typeof source) : value;
    if (keys === undefined) return parts.map(shown);
    const isMap = types.isMap(source);
    const pairs = keys.flatMap((key, i) => {
      if (!isMap && /^(?!__proto__$)#?[a-z_$][\w$]*$/i.test(key as string))
        return parts[i]!.value === undefined ? [] : [[key, parts[i]!.value]];
      // Objects that look alike are different keys.
      const position = Object(key) === key ? `${i}: ` : "";
      return [[`[${position}${formatValue(shown(this.read(key)))}]`, shown(parts[i]!)]];
    });
    const hasOnlyFunctions = pairs.length === 0 && keys.length > 0 && this.#ancestors.length > 1;
    return hasOnlyFunctions ? unread("functions") : Object.fromEntries(pairs);
  }
}

const isLong = (keys: unknown, parts: readonly unknown[]) => parts.length > (keys ? 100 : 16);

const isList = (source: object): source is Iterable<unknown> =>
  Array.isArray(source) || types.isSet(source) || types.isTypedArray(source);

function leafOf(source: unknown): Value | undefined {
  if (typeof source === "function") return undefined;
  if (source === getter) return unread("getter");
  const isJson = typeof source === "string" || typeof source === "boolean" || source === null;
  return isJson || Number.isFinite(source) ? (source as Value) : described(String(source));
}
