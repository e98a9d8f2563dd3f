import { setFlagsFromString } from "node:v8";

let isTuned = false;

/**
 * Makes V8 optimise a JavaScript function only after about ten times the usual work. The checks
 * have many functions, and in a command of a few seconds most do not repay their compilation. A
 * long command gets the same code in the end. On WebAssembly this costs as much as it saves.
 *
 * Call this after a thread has loaded its modules, because V8 rejects cached code if the flags have
 * changed.
 */
export function optimiseLater(): void {
  if (isTuned) return;
  isTuned = true;
  // V8 prints an error for a flag that it does not know.
  const major = Number.parseInt(process.versions.v8, 10);
  if (major === 11) setFlagsFromString("--interrupt-budget=600000");
  else if (major <= 14) setFlagsFromString("--invocation-count-for-turbofan=30000");
}
