import realFs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { has } from "../../../../scripts/programs.mjs";
import { scaled } from "../../../../scripts/test-parameters.mjs";
import { FileCalls } from "../support/file-calls.ts";
import { withServers } from "../support/files.ts";

const sequences = scaled(30);
const calls = 80;

// The simulated files are those of Linux. Other systems allow other calls, and have other errors.
it.runIf(has("linux"))(
  "gives random sequences of calls the same results and error codes as Node",
  async () => {
    const directory = realFs.realpathSync(realFs.mkdtempSync(join(tmpdir(), "files-")));
    const topOf = (seed: number) => join(directory, String(seed));
    const run = (fs: typeof realFs, seed: number) => {
      fs.mkdirSync(topOf(seed), { recursive: true });
      return new FileCalls(fs, topOf(seed), seed).run(calls);
    };
    const umask = process.umask(0o022);
    onTestFinished(() => void process.umask(umask));
    for (let seed = 0; seed < sequences; seed++) {
      const simulated = await withServers((fs, on) => on(0, () => run(fs, seed)));
      expect(simulated, `seed ${seed}`).toEqual(await run(realFs, seed));
    }
  },
);
