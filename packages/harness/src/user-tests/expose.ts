import type { Cluster, Hold, Random } from "@raft-stress/raft/test";
import { checkArgumentCount } from "./arguments.ts";
import { CallSite } from "./errors.ts";
import type { ApiCall, Script } from "./script.ts";

type Method = (call: ApiCall, ...args: never[]) => unknown;

/**
 * Conditions call these methods after every event. Their call site is needed only for an error, and
 * capturing it each time would take most of a run's time.
 */
const readOnlyMethods = new Set(["now", "running", "state", "applied", "node"]);

type MethodName = Exclude<keyof (Cluster & Random & Hold), "servers" | "random" | "matched">;

/** The parameters of each function; undefined if it takes any number of arguments. */
const parameters: Readonly<Record<MethodName, readonly string[] | undefined>> = {
  partition: undefined,
  now: [],
  sleep: ["ms"],
  until: ["condition", "options"],
  background: ["task"],
  step: ["description"],
  leader: ["options"],
  elect: ["server", "options"],
  tryElect: ["server", "options"],
  campaign: ["server", "options"],
  propose: ["server", "command"],
  tryPropose: ["server", "command"],
  commit: ["command", "options"],
  running: [],
  state: ["server"],
  applied: ["server"],
  node: ["server"],
  call: ["server", "action", "options"],
  cut: ["from", "to"],
  heal: [],
  crash: ["servers"],
  restart: ["servers"],
  crashAtNextWrite: ["server", "moment"],
  pause: ["servers"],
  resume: ["servers"],
  setClockRate: ["servers", "rate"],
  randomFaults: ["workload", "options"],
  drop: ["filter"],
  delay: ["filter", "ms"],
  duplicate: ["filter", "ms"],
  hold: ["filter"],
  snapshot: ["server"],
  changeMembers: ["voters", "options"],
  tryChangeMembers: ["server", "voters", "options"],
  read: ["server", "options"],
  transferLeadership: ["to"],
  always: ["name", "check"],
  sometimes: ["name", "condition"],
  next: [],
  int: ["min", "max"],
  pick: ["items"],
  shuffle: ["items"],
  stop: [],
  deliver: ["filter"],
  release: [],
};

/**
 * Returns functions that record where the test calls them. The promise of a method that is declared
 * `async` must be awaited.
 */
export function exposeMethods<Api>(
  script: Script,
  prefix: string,
  methods: Record<keyof Api, Method>,
): Api {
  const entries = Object.entries<Method>(methods).map(([key, method]) => {
    const name = `${prefix}${key}()`;
    const names = parameters[key as MethodName];
    const isAsync = method.constructor.name === "AsyncFunction";
    const lazyCall: ApiCall = {
      name,
      get site() {
        return CallSite.of(exposedMethod);
      },
    };
    const exposedMethod = (...args: never[]): unknown => {
      const call = readOnlyMethods.has(key) ? lazyCall : { name, site: CallSite.of(exposedMethod) };
      if (names) script.callSync(call, () => checkArgumentCount(args, names, call));
      const action = () => method(call, ...args);
      return isAsync
        ? script.callAsync(call, action as () => Promise<unknown>)
        : script.callSync(call, action);
    };
    return [key, exposedMethod];
  });
  return Object.fromEntries(entries) as Api;
}
