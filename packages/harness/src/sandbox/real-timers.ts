// Node's own modules keep the real timers, which never fire during a run. Rather than list the
// functions that use them, such as util.debounce, the sandbox notices each real timer that is set.
import nodeTimers from "node:timers";
import { currentSimulation } from "../sim/current-run.ts";
import { forbiddenFunction } from "./forbidden.ts";

/** Makes a real timer fail the run that sets it. Returns a function that undoes this. */
export function forbidRealTimers(): () => void {
  const sample = nodeTimers.setTimeout(() => {}).close();
  const prototype: object = Object.getPrototypeOf(sample);
  // The constructor of every timer assigns this property, and so calls an inherited setter.
  const key = "_onTimeout";
  Object.defineProperty(prototype, key, {
    configurable: true,
    set(value: unknown) {
      const caller = currentSimulation() && callingModule();
      if (caller) forbiddenFunction(caller)();
      Object.defineProperty(this, key, { value, writable: true, enumerable: true });
    },
  });
  return () => Reflect.deleteProperty(prototype, key);
}

/** Matches the stack frame below the timer functions if it is in another module of Node. */
const nodeCaller = /node:\S*timers.*\n.*node:(?!\S*timers)(?:internal\/)?([\w/]+)/;

/** Names the module of Node that is setting a timer: `util.debounce` for internal/util/debounce. */
function callingModule(): string | undefined {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 10;
  const { stack } = new Error();
  Error.stackTraceLimit = stackTraceLimit;
  return nodeCaller.exec(String(stack))?.[1]?.replaceAll("/", ".");
}
