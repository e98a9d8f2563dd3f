// Stores V8's compiled code of the bundles. The build writes it beside them. An installed package
// has none there, may be read-only and outlives its Node, so it uses the user's cache directory.
//
// The code is only an optimisation: whatever goes wrong here, the bundle is compiled from source.

import {
  accessSync,
  closeSync,
  constants,
  existsSync,
  fstatSync,
  lstatSync,
  mkdirSync,
  openSync,
  readFileSync,
  type Stats,
  statSync,
} from "node:fs";
import { basename, dirname, isAbsolute, join } from "node:path";
import { cachedDataVersionTag, setFlagsFromString } from "node:v8";
import { Script } from "node:vm";
import { crc32 } from "node:zlib";
import { writeAtomically } from "./atomic-write.ts";
import { attempt } from "./attempt.ts";
import { trimCache, userCache } from "./cache.ts";
import { withParents } from "./paths.ts";

/** The oldest files of the user's cache are removed above this size. A command needs 7 to 10 MB. */
const maxCacheBytes = 100 * 2 ** 20;

const checksumBytes = 4;

/**
 * A bundle, and the files that hold its compiled code. Such a file has the key, a checksum and V8's
 * data. V8 itself compares only the length of the source, and crashes on damaged data or on that of
 * another build of the same Node.
 */
export class CachedScript {
  readonly #file: string;
  readonly #source: string;
  /** Identifies V8's version and its current flags. */
  readonly #versionTag = cachedDataVersionTag();
  readonly #key: Buffer;
  readonly #cacheName: string;

  /** `file` has ASCII characters only, and `wrap` makes the script from its text. */
  constructor(file: string, wrap: (text: string) => string) {
    const bytes = readFileSync(file);
    const node = statSync(process.execPath, { throwIfNoEntry: false });
    const engine = [process.version, process.arch, node?.size, node?.mtimeMs, this.#versionTag];
    this.#file = file;
    this.#source = wrap(bytes.toString("latin1"));
    this.#key = Buffer.from(JSON.stringify([engine, file, bytes.length, crc32(bytes), wrap("")]));
    this.#cacheName = `${basename(file, ".cjs")}-${crc32(this.#key)}.cache`;
  }

  /** Compiles the script from cached code. If there is none, it is cached for the next time. */
  compile(): Script {
    // Cached code has no counters for code coverage.
    if (process.env.NODE_V8_COVERAGE) return this.script();
    const built = this.#read(dirname(this.#file), () => true);
    if (built !== undefined) return this.script(built);
    const directory = attempt(privateDirectory);
    if (directory === undefined) return this.script();
    const cached = this.#read(directory, isPrivate);
    if (cached !== undefined) return this.script(cached);
    const script = attempt(() => this.save(directory));
    attempt(() => trimCache(directory, /^[a-z-]+-\d+\.cache$/, maxCacheBytes));
    return script ?? this.script();
  }

  /**
   * Saves the code of a script, by default of a new one in which every function is compiled. Throws
   * if the directory cannot be written.
   */
  save(directory: string, used?: Script): Script {
    // On a read-only disk, this fails before the work is done.
    accessSync(directory, constants.W_OK);
    const script = used ?? this.#eagerScript();
    const code = script.createCachedData();
    // Flags are shared by all threads. V8 would reject this code if another has changed them.
    if (cachedDataVersionTag() !== this.#versionTag) return script;
    const content = Buffer.concat([this.#key, checksumOf(code), code]);
    writeAtomically(join(directory, this.#cacheName), content, 0o644);
    return script;
  }

  /** Compiles the script without looking for cached code. */
  script(cachedData?: Buffer): Script {
    return new Script(this.#source, { filename: this.#file, ...(cachedData && { cachedData }) });
  }

  /** V8 otherwise compiles a function at its first call, and caches only what it has compiled. */
  #eagerScript(): Script {
    setFlagsFromString("--no-lazy");
    try {
      return this.script();
    } finally {
      setFlagsFromString("--lazy");
    }
  }

  /** Returns undefined if the file is missing, untrusted, damaged or for another key. */
  #read(directory: string, isTrusted: (stats: Stats) => boolean): Buffer | undefined {
    const content = attempt(() => readIfTrusted(join(directory, this.#cacheName), isTrusted));
    if (content === undefined) return undefined;
    const codeStart = this.#key.length + checksumBytes;
    const code = content.subarray(codeStart);
    const expected = Buffer.concat([this.#key, checksumOf(code)]);
    return expected.equals(content.subarray(0, codeStart)) ? code : undefined;
  }
}

function checksumOf(code: Buffer): Buffer {
  const checksum = Buffer.alloc(checksumBytes);
  checksum.writeUInt32LE(crc32(code));
  return checksum;
}

/** Examines the open file, so that nobody can replace it between the check and the read. */
function readIfTrusted(path: string, isTrusted: (stats: Stats) => boolean): Buffer | undefined {
  const descriptor = openSync(path, constants.O_RDONLY | constants.O_NOFOLLOW);
  try {
    return isTrusted(fstatSync(descriptor)) ? readFileSync(descriptor) : undefined;
  } finally {
    closeSync(descriptor);
  }
}

const isWindows = process.platform === "win32";

const isOwn = ({ uid }: Stats) => isWindows || uid === process.geteuid?.();

/** Whoever can write cached code can run code as this user. */
const isPrivate = (stats: Stats) => isWindows || (isOwn(stats) && (stats.mode & 0o022) === 0);

/** Returns the directory of the user's cached code; undefined if it is not private. */
function privateDirectory(): string | undefined {
  // Node does not show the permissions of Windows, so only the home directory is used there.
  const directory = isWindows ? userCache("code", "") : userCache("code");
  if (!isAbsolute(directory)) return undefined;
  if (!existsSync(directory)) {
    // Under sudo, HOME may be another user's, who could not use or remove what root has created.
    if (!isOwn(statSync(withParents(directory).find(existsSync)!))) return undefined;
    mkdirSync(directory, { recursive: true, mode: 0o700 });
  }
  const stats = lstatSync(directory);
  return stats.isDirectory() && isPrivate(stats) ? directory : undefined;
}
