// Patches to Go's standard library. The program in packages/engine/patcher applies them with
// go/parser.
import { join } from "node:path";
import { execa } from "execa";
import { firstError, type GoSettings, NotSupported, replaceableRoot } from "./go-tool.ts";
import { cachedAnswer } from "./library-answers.ts";
import type { Overlay } from "./overlay.ts";
import { ownProgram, programSources } from "./own-programs.ts";

/** The range of Go 1 minor versions to which an edit applies. Default: all. */
interface Versions {
  readonly since?: number;
  readonly until?: number;
}

/** An edit of a declaration. */
export type Edit = Versions &
  (
    | { /** The first statements of a function. */ readonly begin: string }
    | { /** The last statements of a function, or fields of a struct. */ readonly end: string }
    | { /** The new name of a function. */ readonly rename: string }
    | { /** A declaration to add to its file. */ readonly declare: string }
    | { /** See `addTwins` in patcher/changes.go. */ readonly twin: string }
    | {
        /**
         * A sequence of tokens in the declaration. Comments and spaces between them are ignored.
         */
        readonly from: string;
        /** The replacement, in which `$&` stands for the matched tokens. */
        readonly to: string;
        /** The expected number of matches. Default: 1. */
        readonly count?: number;
      }
  );

/**
 * Edits by package and declaration. A declaration is `type g`, `var x`, `const x`, or a function
 * signature without parameter types: `(c *Cond) Signal`, `Read(p) (n, err)`. The signature needs
 * parameters only if an edit uses them, and their names need not match Go's. With `*` instead of a
 * declaration, `from` is replaced in the whole package, and `count` is a minimum.
 */
export type Changes = Readonly<Record<string, Readonly<Record<string, Edit | readonly Edit[]>>>>;

/** Makes a function return at once. */
export function returning(results: string): Edit {
  return { begin: `if true { return ${results} }` };
}

/** Inserts statements before the one that begins with these tokens. */
export function before(from: string, statements: string): Edit {
  return { from, to: `${statements}\n$&` };
}

/** Inserts statements after the one that ends with these tokens. */
export function after(from: string, statements: string): Edit {
  return { from, to: `$&\n${statements}` };
}

/**
 * Renames functions, such as `write` to `raftStressWrite`, so that replacements can use the
 * original names.
 */
export function renamed(names: readonly string[], receiver = ""): Changes[string] {
  const newName = (name: string) => `raftStress${name[0]!.toUpperCase()}${name.slice(1)}`;
  return Object.fromEntries(names.map((name) => [receiver + name, { rename: newName(name) }]));
}

/** The build constraints that select the files of a package. */
export interface Platform {
  readonly system: string;
  readonly architecture: string;
  readonly tags?: readonly string[];
}

/** The newest version of Go that .ci/versions tests. */
const newestTested = "go1.27.0";

/** Returns the error for a version of Go whose library is not as expected. */
export function notSupported({ version }: GoSettings, why: string): NotSupported {
  const remedy = `update raft-stress, or set GOTOOLCHAIN=${newestTested}`;
  return new NotSupported(
    `raft-stress cannot patch the standard library of ${version}: ${why}`,
    remedy,
  );
}

/**
 * Returns a `notSupported` error for the output of a failed build, without the overlay's directory.
 */
export function doesNotCompile(settings: GoSettings, output: string): NotSupported {
  const error = firstError(output).replace(/^\S*[\\/]\d+-/, "");
  return notSupported(settings, `it does not compile with the patches: ${error}`);
}

/** Returns the patched standard library sources. Throws NotSupported if a patch does not apply. */
export async function changedSources(
  settings: GoSettings,
  platform: Platform,
  ...tables: readonly Changes[]
): Promise<Overlay> {
  const root = join(replaceableRoot(settings), "src");
  const call = patcherCall(settings, platform, { root }, tables);
  const input = [programSources("patcher"), call];
  const directories = tables.flatMap(Object.keys).map((name) => join(root, name));
  const files = await cachedAnswer(settings, { input, directories }, async () => {
    const reply = await runPatcher(settings, call);
    if (reply.missing !== "") throw notSupported(settings, reply.missing);
    return reply.files;
  });
  return new Map(Object.entries(files));
}

/** Returns the patcher's input and variables. See `Request` in patcher/main.go. */
export function patcherCall(
  { minorVersion, experiment }: GoSettings,
  { system, architecture, tags }: Platform,
  request: { root: string; sources?: Record<string, string>; keepsLines?: boolean },
  tables: readonly Changes[],
) {
  const changes = tables
    .flatMap((table) => Object.entries(table))
    .flatMap(([name, heads]) =>
      Object.entries(heads).flatMap(([head, edits]) =>
        [edits].flat().map((edit) => ({ package: name, head, count: 1, ...edit })),
      ),
    )
    .filter(({ since = 0, until = Infinity }) => since <= minorVersion && minorVersion <= until);
  return {
    input: JSON.stringify({ ...request, tags, changes }),
    env: { GOOS: system, GOARCH: architecture, GOEXPERIMENT: experiment, GOGC: "off" },
  };
}

/** See `Reply` in patcher/main.go. */
export async function runPatcher(
  settings: GoSettings,
  call: ReturnType<typeof patcherCall>,
): Promise<{ files: Record<string, string>; missing: string }> {
  const { stdout } = await execa(await ownProgram("patcher", settings), call);
  return JSON.parse(stdout);
}

const channelOf = (value: string) => `func raftStressChannelOf(gp *g) *hchan { return ${value} }`;

const closedChannelEdit = (message: string, count: number): Edit => ({
  ...before(`panic(plainError("${message}"))`, "raftStressFoundClosed(c)"),
  count,
});

const printOwnPath: Edit = {
  from: 'print("\\t", file, ":", line)',
  to: 'raftStressPrintPath(file); print(":", line)',
  since: 21,
};

/** The patches of package runtime with which a program sees its sources in the run's copy. */
export const ownPathChanges: Changes[string] = {
  "(*Frames) Next": { from: "= file, int(line)", to: "= raftStressOwnPath(file), int(line)" },
  "(*Func) FileLine(pc) (file, line)": {
    begin: "defer func() { file = raftStressOwnPath(file) }()",
  },
  traceback2: printOwnPath,
  printcreatedby1: printOwnPath,
};

/**
 * The patches for both engines, besides those in orders.ts. The functions are in runtime/library.
 */
export const commonChanges: Changes = {
  runtime: {
    // Most goroutines of servers need more than the smallest stack.
    newproc1: [
      { from: "malg(stackMin)", to: "malg(4 * stackMin)", since: 22 },
      // Whether a finished goroutine can be reused depends on the garbage collector, whose workers
      // take some. So allocating a new one is no work of the program; see runtime/work.go.
      before("newg := gfget(", "raftStressLeft := *raftStressBytesLeft()"),
      before("if newg.stack.hi == 0", "*raftStressBytesLeft() = raftStressLeft"),
    ],
    "var startingStackSize": { from: "fixedStack", to: "4 * $&", since: 22 },

    // Allocation takes virtual time; see work.go.
    nextSample: returning("raftStressWorkBytes"),
    "profilealloc(mp, x, size)": [
      { from: "mProf_Malloc(x, size)", to: "raftStressCompute(mp)", until: 22 },
      { from: "mProf_Malloc(mp, x, size)", to: "raftStressCompute(mp)", since: 23 },
    ],

    ...ownPathChanges,
    Stack: { begin: 'raftStressOwnPath("")' },

    "GOMAXPROCS(n)": returning("raftStressSetProcessors(n)"),
    NumCPU: returning("raftStressProcessors"),

    gcSweep: { begin: "raftStressForgetGarbage()", since: 23 },

    // Stack dumps show how long each goroutine has been blocked, and which goroutine it waits for.
    "park_m(gp)": { begin: "raftStressBeginWait(gp)" },
    "traceback1(pc, sp, lr, gp, flags)": after("printcreatedby(gp)", "raftStressShowWait(gp)"),
    "type hchan": [
      { end: "raftStressSender, raftStressReceiver uint64" },
      { declare: channelOf("gp.waiting.c"), until: 25 },
      { declare: channelOf("gp.waiting.c.get()"), since: 26 },
    ],
    // A panic on a closed channel shows which goroutine closed it.
    "closechan(c)": [
      after("c.closed = 1", "raftStressClosing(c)"),
      closedChannelEdit("close of closed channel", 1),
    ],
    "chansend(c, ep, block, callerpc)": closedChannelEdit("send on closed channel", 2),
    selectgo: closedChannelEdit("send on closed channel", 1),
  },
  syscall: renamed(["Getenv", "Unsetenv", "Environ"]),
  os: {
    "RemoveAll(path)": {
      begin: 'if own := syscall.RaftStressPrivatePath(path); own != "" { removeAll(own) }',
    },
  },
  "os/exec": {
    "(c *Cmd) environ": { from: "env := c.Env", to: "env := syscall.RaftStressWithoutUser(c.Env)" },
  },
  "internal/syscall/execenv": {
    Default: { from: "syscall.Environ()", to: "syscall.RaftStressEnviron()" },
  },
  testing: {
    // Change the default of -test.parallel, because Ginkgo refuses to start if the flag is given.
    Init: { from: `"test.parallel", runtime.GOMAXPROCS(0),`, to: `"test.parallel", 8,` },
    AllocsPerRun: { begin: "runtime.RaftStressMeasure(1); defer runtime.RaftStressMeasure(-1)" },
    "(c *common) log(s)": { begin: 'runtime.RaftStressNoteOutsideLab("+log", s)' },
    "(c *common) Fail": { begin: "raftStressFail(c)" },
    "(c *common) FailNow": { begin: "raftStressFailNow(c)" },
    "(m *M) startAlarm": after('debug.SetTraceback("all")', "raftStressTimeOut()"),
    "(m *M) Run": before("parseCpuList()", "raftStressOrderTests(m)"),
    "(t *T) Run": before("go tRunner(t, f)", "raftStressBeginTest(t.name, t.parent)"),
    "runExample(eg)": { begin: "raftStressBeginTest(eg.Name, nil)" },
    "(t *T) Parallel": { end: "raftStressResumeTest(&t.common)" },
    "(t *T) Deadline": {
      begin: "if own, isSet := raftStressDeadline(); isSet { return own, true }",
    },
    "type common": { end: "raftStressHasSkipped, raftStressHasShownCall bool" },
    "(t *T) report": { begin: "raftStressEnd(&t.common)" },
    "(f *F) report": { begin: "raftStressEnd(&f.common)" },
    "(m *M) stopAlarm": { begin: "raftStressShowResults()" },
  },
};
