import { once } from "node:events";
import realFs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { promisify } from "node:util";
import { expect, it } from "vitest";
import { runServer } from "../support/ambient.ts";
import { type Fs, withServers } from "../support/files.ts";

async function storageCode(fs: Fs, directory: string) {
  const [log, moved] = [join(directory, "log"), join(directory, "moved")];
  await fs.promises.mkdir(directory, { recursive: true });
  const handle = await fs.promises.open(log, "w+");
  await handle.writeFile("abcdef");
  await handle.write(Buffer.from("XY"), 0, 2, 1);
  await handle.truncate(5);
  await handle.sync();
  const read = await promisify(fs.read)(handle.fd, Buffer.alloc(3), 0, 3, 1);
  await handle.close();
  const appender = await fs.promises.open(log, "a");
  await appender.appendFile("11");
  await appender.truncate(6);
  await appender.write("2");
  await appender.close();
  fs.appendFileSync(log, "33", "hex");
  await once(fs.createWriteStream(log, { flags: "a" }).end("4"), "close");
  await promisify(fs.rename)(log, moved);
  const codeOf = (error: NodeJS.ErrnoException) => error.code;
  return [
    [read.bytesRead, read.buffer.toString()],
    await text(fs.createReadStream(moved)),
    await fs.promises.readFile(log).catch(codeOf),
    await fs.promises.writeFile(moved, "", { flag: "wx" }).catch(codeOf),
    fs.statSync(moved).size,
    await fs.promises.readdir(directory),
  ];
}

it("gives storage code the same results as Node, without touching the real disk", async () => {
  const directory = realFs.mkdtempSync(join(tmpdir(), "files-"));
  const simulated = await withServers((fs, on) => on(0, () => storageCode(fs, directory)));
  expect(realFs.readdirSync(directory)).toEqual([]);
  expect(simulated).toEqual(await storageCode(realFs, directory));
});

it("keeps a server's completed writes across a crash, and hides them from others", async () => {
  const seen = await withServers(async (fs, on, cluster) => {
    await on(0, async () => {
      await fs.promises.writeFile("state", "awaited");
      fs.symlinkSync("state", "current");
      void fs.promises.appendFile("state", ", not awaited");
    });
    await cluster.start(0);
    await cluster.simulation.sleep(100);
    return [
      await on(0, () => fs.readFileSync("current", "utf8")),
      await on(1, () => fs.promises.readFile("state").catch(String)),
    ];
  });
  expect(seen).toEqual(["awaited", expect.stringMatching(/ENOENT.*files are simulated/)]);
});

it.each([
  [1, "before", "old"],
  [1, "after", ""],
  [2, "after", "new"],
] as const)(
  "a crash at change %i of writeFileSync, %s it, leaves '%s'",
  async (nth, moment, contents) => {
    const seen = await withServers(async (fs, on, cluster) => {
      await on(0, () => fs.writeFileSync("state", "old"));
      cluster.armCrash(0, { at: "save", nth, moment });
      await on(0, () => fs.writeFileSync("state", "new"));
      await cluster.start(0);
      return on(0, () => fs.readFileSync("state", "utf8"));
    });
    expect(seen).toBe(contents);
  },
);

it("lets a logger ask for the host name and write to descriptor 1", async () => {
  const { trace } = await runServer(
    ({ ambient: { requireBuiltin } }) => {
      const os = requireBuiltin("os") as typeof import("node:os");
      (requireBuiltin("fs") as Fs).writeSync(1, `on ${os.hostname()}\n`);
    },
    { traceLevel: "debug" },
  );
  expect(trace).toContain("INFO S0 on s0");
});

it("does not keep the files that a rename has replaced", async () => {
  const inodes = await withServers((fs, on) =>
    on(0, () => {
      for (let save = 0; save < 100; save++) {
        fs.writeFileSync("new", "log");
        fs.renameSync("new", "state");
      }
      const { files, ffree } = fs.statfsSync(".");
      return files - ffree;
    }),
  );
  expect(inodes).toBeLessThan(20);
});

it("lets a library derive its own streams, as graceful-fs does", async () => {
  const seen = await withServers((fs, on) =>
    on(0, () => {
      fs.writeFileSync("state", "contents");
      const stream = Object.create(Object.create(fs.ReadStream.prototype));
      Reflect.apply(fs.ReadStream, stream, ["state"]);
      return text(stream);
    }),
  );
  expect(seen).toBe("contents");
});

it("leaves the first chunks if a server crashes while it writes several", async () => {
  const seen = await withServers(async (fs, on, cluster) => {
    cluster.armCrash(0, { at: "save", nth: 2, moment: "after" });
    await on(0, () => void fs.promises.writeFile("log", ["first", "second"]));
    await cluster.simulation.sleep(100);
    await cluster.start(0);
    return on(0, () => fs.readFileSync("log", "utf8"));
  });
  expect(seen).toBe("first");
});

it("stops reading and writing when the signal is aborted", async () => {
  const seen = await withServers((fs, on) =>
    on(0, async () => {
      const written = fs.promises.writeFile("log", "x", { signal: AbortSignal.abort() });
      return [await written.catch((error: Error) => error.name), fs.existsSync("log")];
    }),
  );
  expect(seen).toEqual(["AbortError", false]);
});

it("lets a library load node:module and ask about snapshots after files were used", async () => {
  const { value, error } = await runServer(({ ambient: { requireBuiltin } }) => {
    (requireBuiltin("fs") as Fs).mkdirSync("data");
    const { _cache } = requireBuiltin("module") as { readonly _cache: object };
    const { startupSnapshot } = requireBuiltin("v8") as typeof import("node:v8");
    return { cached: Object.keys(_cache), isBuilding: startupSnapshot.isBuildingSnapshot() };
  });
  expect(error ?? value).toEqual({ cached: [], isBuilding: false });
});
