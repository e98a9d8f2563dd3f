import { mkdirSync, realpathSync, rmSync, statSync, symlinkSync } from "node:fs";
import { basename, dirname, join, relative, resolve } from "node:path";
import { goFilesIn, moduleFile } from "../arguments.ts";
import { parseFlags } from "../build/flags.ts";
import { CannotCompile } from "../build/go-tool.ts";
import type { ProgramSource } from "../programs/module-programs.ts";
import type { FolderLayout } from "../run/run-folder.ts";
import { ownFolder } from "./descriptors.ts";
import type { ProgramBuilds } from "./program-builds.ts";

/** What a process is to start; see runtime/library/syscall/exec_linux.go. */
export interface Answer {
  readonly start: "foreign" | "built" | "nothing";
  /** The number of arguments that are not for the program, such as `go run`. */
  readonly skipped?: number;
}

/** A start of a program, with the real paths of the run's folder. */
interface Question {
  readonly directory: string;
  readonly path: string;
  readonly args: readonly string[];
  readonly variables: Readonly<Record<string, string>>;
}

export interface StartsParts {
  readonly builds: ProgramBuilds;
  /** The folder of the run, and how it was made. */
  readonly path: string;
  readonly layout: FolderLayout;
  /** The folder of the module, and the test binary. */
  readonly root: string;
  readonly testFile: string;
  /** Called with the path of a binary of the user's that is not started, as it may be old. */
  onReplace(path: string): void;
}

/** With these flags, `go build` makes something else than a program that the test can start. */
const otherResults = ["buildmode", "cover", "coverpkg", "overlay", "C", "n", "exec", "toolexec"];

/**
 * Decides what runs when a process of a run starts a program. A program of the user's module is
 * built from today's sources for the virtual clock. No binary of the user's is started or changed.
 */
export class Starts {
  readonly #parts: StartsParts;
  /** The binaries for the virtual clock, by the paths that the test knows them by. */
  readonly #known: Map<string, string>;
  /** The name of the last program that is not on the virtual clock. */
  foreignName: string | undefined;

  constructor(parts: StartsParts) {
    this.#parts = parts;
    this.#known = new Map([[realPath(parts.testFile), parts.testFile]]);
  }

  /** Answers a question of `raftStressQuestion`. Throws CannotCompile. */
  async answer(text: string): Promise<Answer> {
    const question = this.#parse(text);
    const { path, args } = question;
    const isGo = basename(path) === "go";
    const answer = await (isGo ? this.#runGo(question) : this.#runBinary(realPath(path)));
    if (answer !== undefined) return answer;
    this.foreignName = isGo ? `go ${args[1]}` : basename(path);
    return { start: "foreign" };
  }

  #parse(text: string): Question {
    const words = text
      .replaceAll(ownFolder, () => this.#parts.path)
      .split("\0")
      .slice(0, -1);
    const [current = "", given = "", path = "", ...rest] = words;
    const endOfArguments = "\x01";
    const end = rest.lastIndexOf(endOfArguments);
    const directory = resolve(current, given);
    const variables = rest.slice(end + 1).map((each) => each.split(/=(.*)/s, 2));
    return {
      directory,
      path: resolve(directory, path),
      args: rest.slice(0, end),
      variables: Object.fromEntries(variables),
    };
  }

  async #runBinary(path: string): Promise<Answer | undefined> {
    const { builds, root, onReplace } = this.#parts;
    const known = this.#known.get(path);
    if (known !== undefined) return this.#next(known, { start: "built" });
    const exists = statOf(path)?.isFile() === true;
    const info = exists ? await builds.infoOf(path) : undefined;
    if (info?.isSimulated) return this.#next(path, { start: "built" });
    const isNamed = this.#inModule(path) !== undefined && (!exists || info?.isOfFiles);
    const source = isNamed ? builds.named(basename(path)) : info?.source;
    if (source === undefined) return undefined;
    const file = await builds.fileOf({ ...source, directory: root, variables: {} });
    if (exists) onReplace(path);
    this.#known.set(path, file);
    return this.#next(file, { start: "built" });
  }

  /** Does the work of `go build` and `go run` for one program of the module. */
  async #runGo({ directory: current, args, variables }: Question): Promise<Answer | undefined> {
    const [, command, ...more] = args;
    const { flags, rest } = parseFlags(more);
    const { path, layout } = this.#parts;
    // A server may get its data folder as `cmd.Dir`. Its program is then found from the package.
    const isInData =
      command === "run" && !moduleFile(realPath(current)) && goFilesIn(current).length === 0;
    const directory =
      this.#inModule(current) ??
      (isInData ? this.#inModule(join(path, layout.directory)) : undefined);
    if ((command !== "build" && command !== "run") || directory === undefined) return undefined;
    const files = rest.findIndex((each) => !each.endsWith(".go"));
    const count = command === "build" || files === -1 ? rest.length : Math.max(files, 1);
    const program = (count === 0 ? ["."] : rest.slice(0, count)).map((each) =>
      each.startsWith("/") ? this.#inModule(each) : each,
    );
    const isOne = program.length === 1 || program.every((each) => each?.endsWith(".go"));
    const isOther =
      otherResults.some((flag) => flags.has(flag)) ||
      (variables.GOOS ?? "linux") !== "linux" ||
      program.some((each) => each === undefined || /\.\.\.|@/.test(each));
    if (!isOne || isOther) return undefined;
    const source: ProgramSource = {
      program: program as string[],
      flags: new Map([...flags].filter(([name]) => name !== "o")),
    };
    const file = await this.#parts.builds
      .fileOf({ ...source, directory, variables })
      // The test may expect that. The real go tool prints the errors.
      .catch((error) => (error.constructor === CannotCompile ? undefined : Promise.reject(error)));
    if (file === undefined) return undefined;
    if (command === "run")
      return this.#next(file, { start: "built", skipped: args.length - rest.length + count - 1 });
    const to = resolve(current, flags.get("o") ?? ".");
    const isFolder = flags.get("o")?.endsWith("/") || statOf(to)?.isDirectory();
    const name = basename(resolve(directory, source.program[0]!), ".go");
    this.#install(file, isFolder ? join(to, name) : to);
    return this.#next(file, { start: "nothing" });
  }

  /** Makes a path lead to a binary. Only in the folder of the run does it become a file. */
  #install(file: string, path: string): void {
    const place = join(realPath(dirname(path)), basename(path));
    this.#known.set(realPath(file), file);
    if (!isBelow(realPath(this.#parts.path), place)) this.#known.set(realPath(place), file);
    else {
      mkdirSync(dirname(place), { recursive: true });
      link(file, place);
    }
  }

  #next(file: string, answer: Answer): Answer {
    link(file, join(this.#parts.path, "next"));
    return answer;
  }

  /** Returns the path in the user's module that a path of the run stands for, if any. */
  #inModule(path: string): string | undefined {
    const { layout, root } = this.#parts;
    const real = realPath(path);
    const base = [join(this.#parts.path, layout.root), root]
      .map(realPath)
      .find((folder) => isBelow(folder, real));
    return base === undefined ? undefined : join(root, relative(base, real));
  }
}

function link(file: string, path: string): void {
  rmSync(path, { force: true });
  symlinkSync(file, path);
}

function isBelow(folder: string, path: string): boolean {
  return path === folder || path.startsWith(join(folder, "/"));
}

function statOf(path: string) {
  try {
    return statSync(path);
  } catch {
    return undefined;
  }
}

/** Resolves the links in a path, as far as it exists. */
function realPath(path: string): string {
  try {
    return realpathSync.native(path);
  } catch {
    return join(realPath(dirname(path)), basename(path));
  }
}
