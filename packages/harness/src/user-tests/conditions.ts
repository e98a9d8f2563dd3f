// The parts of the API that are about the test itself: time, tasks and properties.
import { isOfClass, TestFailure } from "../failure.ts";
import { checkDuration, checkFunction, checkText, need, timeoutOf } from "./arguments.ts";
import { type Context, type Methods, situation, within } from "./context.ts";
import { masked, show } from "./errors.ts";

export function conditionMethods(
  context: Context,
): Methods<"now" | "sleep" | "until" | "background" | "step" | "always" | "sometimes"> {
  const { lab, script } = context;
  return {
    now: () => lab.simulation.nowMs,
    sleep: async (_, ms) => lab.sleep(checkDuration(ms)),
    async until(call, condition, options = {}) {
      checkFunction(condition);
      const timeoutMs = timeoutOf(options);
      if (await script.expect(() => script.holds(condition, call), timeoutMs)) return;
      const summary = `the condition of ${call.name} did not become true ${within(timeoutMs)}`;
      throw call.site.failure("scenario", summary, situation(context));
    },
    background({ site }, task) {
      checkFunction(task);
      return script.background(task, site);
    },
    step(_, description) {
      checkText(description);
      lab.step(description);
    },
    always(call, name, check) {
      checkText(name);
      checkFunction(check);
      // Shrinking removes messages and crashes. A property that is declared later may rely on them.
      const aspect = script.hasWaited ? "assertion" : "safety";
      const violated = (detail?: string) => {
        const id = { check: "property", message: masked(name) };
        return call.site.failure(aspect, `the property "${name}" is violated`, detail, { id });
      };
      const watch = () => {
        let result: unknown;
        try {
          result = script.evaluate(check, call);
        } catch (thrown) {
          const failure = thrown as TestFailure;
          if (!isOfClass(thrown, TestFailure) || failure.details.aspect !== "assertion")
            throw thrown;
          throw violated(failure.message);
        }
        if (result === false) throw violated();
        // An assertion of chai returns an object. A number or a text is a forgotten comparison.
        if (result === true || result === undefined || isAssertion(result)) return;
        const summary = `${call.name} needs a function that asserts, or returns true or false`;
        throw call.site.mistake(summary, `got ${show(result)}`);
      };
      watch();
      script.watchers.add(watch);
    },
    sometimes(call, name, condition) {
      checkText(name);
      const text = `"${name}" at ${call.site.line} was never true`;
      const record = (isReached: boolean) => script.goal(text, isReached, name);
      if (typeof condition !== "function") {
        need(typeof condition === "boolean", "true, false or a function", condition);
        record(condition);
        return;
      }
      const watch = () => {
        const isReached = script.holds(condition, call);
        record(isReached);
        if (isReached) script.watchers.delete(watch);
      };
      script.watchers.add(watch);
      watch();
    },
  };
}

function isAssertion(result: unknown): boolean {
  return typeof result === "object" && result !== null && "assert" in result;
}
