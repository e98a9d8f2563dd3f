import { deletedDirectory, isCurrentDirectoryDeleted } from "@raft-stress/system/directory";
import {
  errorReason,
  exitCodes,
  isResourceExhausted,
  UserError,
} from "@raft-stress/system/exit-codes";
import { withoutHugeInput } from "@raft-stress/system/huge-input";
import { CommanderError } from "commander";
import { sanitise } from "./output.ts";

export interface ErrorReport {
  /** The message for stderr, which may be empty. */
  readonly text: string;
  readonly exitCode: number;
}

/**
 * Returns the message and the exit status for an error that ended the command. The message is one
 * sentence for a UserError, and contains the stack for a bug.
 */
export function describeError(error: unknown): ErrorReport {
  if (error instanceof CommanderError) return describeUsageError(error);
  // A deleted directory is reported first, because it may have caused any of the other errors.
  if (isCurrentDirectoryDeleted()) return errorReport(deletedDirectory, exitCodes.incomplete);
  if (error instanceof UserError) return errorReport(error.message, error.exitCode);
  if (isResourceExhausted(error)) return errorReport(errorReason(error), exitCodes.incomplete);
  const stack = error instanceof Error ? (error.stack ?? error.message) : String(error);
  const request =
    "this is a bug in raft-stress, not in the Raft under test; please report it with the " +
    "lines above";
  return { text: sanitise(`${stack}\nraft-stress: ${request}`), exitCode: exitCodes.fault };
}

/** Rewrites the messages of Commander, which also throws after printing --help or --version. */
function describeUsageError({ exitCode, message }: CommanderError): ErrorReport {
  if (exitCode === 0) return { text: "", exitCode: exitCodes.passed };
  const text = message
    .replace(/^error: /, "")
    .replace(/\n\(Did you mean (.*)\?\)$/, "; nearest: $1")
    .replace(/^option '.*(--.+)' argument missing$/, "$1: the value is missing")
    .replace(/^missing required argument '(.+)'$/, "the argument $1 is missing");
  return errorReport(`${text}; raft-stress --help lists the options`, exitCodes.usage);
}

/** Redacts passwords, because the text may quote a misplaced argument such as the --redis URL. */
function errorReport(text: string, exitCode: number): ErrorReport {
  const withoutPassword = text.replaceAll(/\b(rediss?:\/\/)(?!:PASSWORD@)\S*@/g, "$1");
  return { text: sanitise(`raft-stress: ${withoutHugeInput(withoutPassword)}`), exitCode };
}
