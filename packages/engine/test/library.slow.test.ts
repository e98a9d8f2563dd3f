// Changes a copy of Go's library as its next version might. Nothing of it is compiled.
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { afterEach, beforeAll, describe, expect, it } from "vitest";
import { has } from "../../../scripts/programs.mjs";
import { isAboutLibrary } from "../src/build/binary.ts";
import { changedSources, commonChanges } from "../src/build/changes.ts";
import { choiceChanges } from "../src/build/choices.ts";
import { type GoSettings, goSettings, NotSupported } from "../src/build/go-tool.ts";
import { loggingChanges } from "../src/build/logging.ts";
import { networkChanges } from "../src/build/network.ts";
import { orderChanges } from "../src/build/orders.ts";
import { ownProgram } from "../src/build/own-programs.ts";
import { changedLibrary, libraryChanges } from "../src/native/library.ts";
import { realTimeChanges } from "../src/programs/real-time.ts";

describe.runIf(has("go"))("the changes of Go's library", () => {
  let settings: GoSettings;
  const originals = new Map<string, string>();
  const at = (file: string) => join(settings.goRoot, "src", file);

  beforeAll(async () => {
    const real = await goSettings(import.meta.dirname);
    // The program is built with the real library.
    await ownProgram("patcher", real);
    settings = { ...real, goRoot: mkdtempSync(join(tmpdir(), "go-")), architecture: "amd64" };
    const tables = [
      orderChanges,
      choiceChanges,
      commonChanges,
      libraryChanges,
      networkChanges,
      loggingChanges,
    ];
    for (const name of new Set(tables.flatMap(Object.keys))) {
      const from = join(real.goRoot, "src", name);
      // Some patches are for packages of later versions.
      if (!existsSync(from)) continue;
      const filter = (path: string) => path === from || /(?<!_test)\.(?:go|s)$/.test(path);
      // Made here, because the folders of a toolchain that Go has downloaded are read-only.
      mkdirSync(at(name), { recursive: true });
      cpSync(from, at(name), { recursive: true, filter, dereference: true });
    }
  });

  afterEach(() => {
    for (const [path, text] of originals) writeFileSync(path, text);
    originals.clear();
  });

  function edit(file: string, change: (text: string) => string): void {
    const text = readFileSync(at(file), "utf8");
    expect(change(text)).not.toBe(text);
    originals.set(at(file), originals.get(at(file)) ?? text);
    rmSync(at(file));
    writeFileSync(at(file), change(text));
  }

  /** Changes the function that begins with this text. */
  function editFunction(file: string, head: string, change: (text: string) => string): void {
    edit(file, (text) => {
      const start = text.indexOf(`\nfunc ${head}`);
      const end = text.indexOf("\n}\n", start);
      return text.slice(0, start) + change(text.slice(start, end)) + text.slice(end);
    });
  }

  const changed = async (file: string) => (await changedLibrary(settings, true)).get(at(file));

  it("need no comment, and no layout", async () => {
    edit("runtime/select.go", (text) => text.replaceAll(/^\t+\/\/ .*/gm, "// Reworded."));
    edit("runtime/proc.go", (text) =>
      text.replace("newm(sysmon, nil, -1)", "newm(sysmon, // the monitor\n nil, -1)"),
    );
    const overlay = await changedLibrary(settings, false);
    expect(overlay.get(at("runtime/select.go"))).toContain("raftStressUse(");
    expect(overlay.get(at("runtime/proc.go"))).not.toContain("newm(sysmon");
  });

  it("follow a function to another file", async ({ onTestFinished }) => {
    renameSync(at("runtime/chan.go"), at("runtime/channels.go"));
    onTestFinished(() => renameSync(at("runtime/channels.go"), at("runtime/chan.go")));
    expect(await changed("runtime/channels.go")).toContain("raftStressUse(c, true)");
  });

  it("follow the names of parameters and receivers", async () => {
    editFunction("runtime/proc.go", "runqget(", (text) => text.replaceAll(/\bpp\b/g, "owner"));
    editFunction("runtime/proc.go", "execute(", (text) => text.replace("(gp", "(more int, gp"));
    editFunction("testing/testing.go", "(c *common) Fail()", (text) =>
      text.replaceAll(/\bc\b/g, "test"),
    );
    const overlay = await changedLibrary(settings, false);
    expect(overlay.get(at("runtime/proc.go"))).toContain("raftStressPick(owner, h, t)");
    expect(overlay.get(at("runtime/proc.go"))).toContain("raftStressSwitch(gp)");
    expect(overlay.get(at("testing/testing.go"))).toContain("raftStressFail(test)");
  });

  it.each([
    ["runtime/proc.go", "func runqput(", "func put(", "runtime, there is no func runqput"],
    ["runtime/chan.go", "type hchan ", "type channel ", "runtime, there is no type hchan"],
    ["runtime/proc.go", "(stackMin)", "(x)", "func newproc1 contains `malg(stackMin)` 0 times"],
    ["runtime/proc.go", "malg(stackMin)", "$&; $&", "contains `malg(stackMin)` 2 times, not 1"],
    ["runtime/proc.go", "procresize(nprocs ", "procresize(n, m ", "and none is `nprocs`"],
    ["runtime/chan.go", "func closechan(", "func closechan()\nfunc x(", "closechan has no body"],
    ["runtime/chan.go", "func chansend(", "func closechan(", "closechan is declared 2 times"],
    ["os/file.go", "\nfunc ", "\nfunc func ", "package os cannot be read"],
    ["runtime/race_amd64.s", /racecalladdr/g, "call", "runtime, there is no racecalladdr"],
  ])("name what is missing: %s, %s, %s", async (file, from, to, reason) => {
    edit(file, (text) => text.replace(from, to));
    const error = await changed(file).catch((thrown) => thrown);
    expect(error).toBeInstanceOf(NotSupported);
    expect(error.message).toContain(`cannot patch the standard library of ${settings.version}: `);
    expect(error.message).toContain(reason);
  });

  it("name a package that has moved", async ({ onTestFinished }) => {
    renameSync(at("plugin"), at("plugins"));
    onTestFinished(() => renameSync(at("plugins"), at("plugin")));
    await expect(changedSources(settings, settings, realTimeChanges)).rejects.toThrow(
      "package plugin cannot be read",
    );
    await expect(changed("")).rejects.toBeInstanceOf(NotSupported);
  });

  it("of the sockets take the files for GOOS=js", async () => {
    const platform = { system: "js", architecture: "wasm" };
    const files = [...(await changedSources(settings, platform, networkChanges)).keys()];
    expect(files.map((file) => basename(file))).toContain("net_fake.go");
  });
});

it.each([
  ["# os\n/go/src/os/file.go:1:2: undefined: x", true],
  ["# sync/atomic\n/go/src/sync/atomic/type.go:1:2: undefined: x", true],
  ["/go/src/runtime/zz_raft_stress_kernel_linux.go:5:8: package a/b is not in std", true],
  ["# lab/raft.test\nlink: syscall: invalid reference to runtime.raftStressRun", true],
  ["# lab/raft.test\nnet.f: relocation target runtime.raftStressYield not defined", true],
  ["# lab/raft [lab/raft.test]\n./raft.go:1:2: undefined: x", false],
  ["# lab/raft_test [lab/raft.test]\n./a_test.go:1:2: undefined: x", false],
  ["# lab/raft.test\nraft.f: relocation target raft.g not defined", false],
  ["go: updates to go.mod needed", false],
])("the library is to blame for %j: %s", (output, expected) => {
  expect(isAboutLibrary(output, ["lab/raft"])).toBe(expected);
});
