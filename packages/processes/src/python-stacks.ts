// SIGQUIT terminates Python without any output, but its fault handler prints all stacks on SIGABRT.
import { readFileSync, readlinkSync } from "node:fs";
import { constants } from "node:os";
import { basename } from "node:path";

/** Reports whether a process on Linux is a Python that handles SIGABRT, but not SIGQUIT. */
export function printsStacksOnAbort(pid: string): boolean {
  try {
    if (!/^(?:python|pypy)/.test(basename(readlinkSync(`/proc/${pid}/exe`)))) return false;
    const mask = /^SigCgt:\s*(\w+)/m.exec(readFileSync(`/proc/${pid}/status`, "latin1"))![1];
    const handles = (signal: number) => ((BigInt(`0x${mask}`) >> BigInt(signal - 1)) & 1n) === 1n;
    return handles(constants.signals.SIGABRT) && !handles(constants.signals.SIGQUIT);
  } catch {
    return false;
  }
}
