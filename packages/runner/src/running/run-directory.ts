import {
  existsSync,
  mkdirSync,
  readdirSync,
  rmSync,
  statfsSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { errorReason, exitCodes, UserError } from "@raft-stress/system/exit-codes";
import type { LeftFile } from "@raft-stress/system/files";
import { removeTree } from "@raft-stress/system/remove";
import { shQuote } from "@raft-stress/system/shell";
import { createTemporaryDirectory, removeTemporaryDirectory } from "@raft-stress/system/temporary";
import type { RunResult } from "../results/run-result.ts";

/** The files and directories of one run. */
export interface RunDirectory {
  readonly path: string;
  /** The file with the run's stdout and stderr. */
  readonly output: string;
  /** The run's TMPDIR. */
  readonly temporary: string;
  /** The run's RAFT_STRESS_ARTIFACTS. */
  readonly artifacts: string;
}

/** The command's temporary directory, with a directory for each current run. */
export class Scratch {
  readonly path: string;
  /** A symlink with a short path that points to `path`, if `path` is too long. */
  readonly #link: string | undefined;
  #lastNumber = 0;
  readonly #removeOnExit = () => this.remove();

  /** Throws UserError if the directory cannot be made. */
  constructor() {
    try {
      this.path = createTemporaryDirectory();
    } catch (error) {
      throw new UserError(
        `cannot create a temporary directory (TMPDIR): ${errorReason(error)}`,
        exitCodes.notLoaded,
      );
    }
    this.#link = shortLinkTo(this.path);
    process.once("exit", this.#removeOnExit);
  }

  newDirectory(): RunDirectory {
    const name = String(++this.#lastNumber);
    const path = join(this.path, name);
    const directory = {
      path,
      output: join(path, "output"),
      temporary: join(this.#link ?? this.path, name, "tmp"),
      artifacts: join(path, "artifacts"),
    };
    mkdirSync(path);
    mkdirSync(directory.temporary);
    mkdirSync(directory.artifacts);
    return directory;
  }

  /** A pattern for /bin/sh that matches `output` of each current run. */
  get outputsPattern(): string {
    return `${shQuote(this.path)}/*/output`;
  }

  removeDirectory({ path }: RunDirectory): void {
    removeAll(path);
  }

  remove(): void {
    process.off("exit", this.#removeOnExit);
    if (this.#link !== undefined) removeAll(this.#link);
    removeAll(this.path, removeTemporaryDirectory);
  }
}

/** The length of the default TMPDIR on macOS. Tests that pass there can handle this length. */
const maxScratchBytes = 48;

/**
 * A Unix socket's path has at most 103 bytes on macOS, and tests create sockets in TMPDIR. With
 * a link in /tmp they get a short path, and their files still go to the disk that the user chose.
 */
function shortLinkTo(directory: string): string | undefined {
  if (process.platform === "win32" || Buffer.byteLength(directory) <= maxScratchBytes) return;
  const link = join("/tmp", basename(directory));
  try {
    symlinkSync(directory, link);
    return link;
  } catch {
    // The long path suffices for all tests without sockets.
    return undefined;
  }
}

/** Removes a directory, ignoring errors: a run may create files that cannot be removed. */
function removeAll(path: string, remove = removeTree): void {
  try {
    remove(path);
  } catch {}
}

/** With fewer free disk blocks than this, writes start to fail. */
const minFreeBlocks = 16;

/** Throws an ENOSPC error if the disk of a run is full, because that may be why the run failed. */
export function checkSpace({ path }: Pick<RunDirectory, "path">): void {
  const { bfree, bavail } = statfsSync(path);
  // The last free blocks are reserved for root.
  if ((process.getuid?.() === 0 ? bfree : bavail) >= minFreeBlocks) return;
  const message = `ENOSPC: no space left on the disk of '${tmpdir()}' (TMPDIR), write`;
  throw Object.assign(new Error(message), { syscall: "write" });
}

/** `files` are by their paths relative to the directory of the artifacts. */
export function writeArtifacts(
  { artifacts }: RunDirectory,
  files: ReadonlyMap<string, LeftFile> | undefined,
): void {
  for (const [name, { content, mode }] of files ?? []) {
    const path = join(artifacts, name);
    mkdirSync(dirname(path), { recursive: true });
    // The test may have put a link there.
    rmSync(path, { force: true, recursive: true });
    writeFileSync(path, content, { mode: mode | 0o600 });
  }
}

/** Returns the files to save for a run, with its artifacts if there are any. */
export function filesOf({ output, artifacts }: RunDirectory): NonNullable<RunResult["files"]> {
  const hasArtifacts = existsSync(artifacts) && readdirSync(artifacts).length > 0;
  return { bodyFile: output, ...(hasArtifacts && { artifactsDirectory: artifacts }) };
}
