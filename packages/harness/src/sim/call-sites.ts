// Call stacks as V8's objects, which are much cheaper than their text.

// Saved here because the code under test may replace it.
const { captureStackTrace } = Error;

const maxFrames = 40;

const unformatted = (_: Error, sites: NodeJS.CallSite[]) => sites;

/** Returns the current stack, innermost frame first. */
export function callSites(): readonly NodeJS.CallSite[] {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = maxFrames;
  const read = captureCallSites(callSites);
  Error.stackTraceLimit = stackTraceLimit;
  return read();
}

/** Captures the stack of the call of `callee`. Its objects are created when they are first read. */
export function captureCallSites(
  callee: (...args: never[]) => unknown,
): () => readonly NodeJS.CallSite[] {
  const holder: { readonly stack?: unknown } = {};
  captureStackTrace(holder, callee);
  return () => {
    const prepare = Reflect.getOwnPropertyDescriptor(Error, "prepareStackTrace");
    try {
      Error.prepareStackTrace = unformatted;
      // Near a stack overflow, V8 returns text anyway.
      return Array.isArray(holder.stack) ? holder.stack : [];
    } finally {
      // Remove the property again, or the sandbox would attribute it to a server.
      if (prepare === undefined) Reflect.deleteProperty(Error, "prepareStackTrace");
      else Reflect.set(Error, "prepareStackTrace", prepare.value);
    }
  };
}
