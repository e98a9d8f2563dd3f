import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { completeOptions } from "../../../options/src/complete.ts";
import { newDirectory } from "../../../system/test/support/project.ts";
import { run as replay } from "../../src/commands/replay.ts";
import { asCommand } from "../support/in-process.ts";

describe("replay rejects", () => {
  const chosen = completeOptions([]);
  const file = join(newDirectory(), "file");
  writeFileSync(file, "no log\n");

  it.each<[readonly string[], RegExp]>([
    [[], /^replay: no failing command .* or give the log of a run/],
    [[file], /' is not the log of a run/],
    [[file, "TestBackup2B"], /the log already names its test, got 'TestBackup2B'/],
    [["nonsense"], /'nonsense' is neither a file nor a seed/],
    [["abc"], /the seed 'abc' needs a test/],
  ])("%j", async (words, sentence) => {
    // In the checkout, `replay` alone would find the failures of a contributor's own commands.
    const inEmptyDirectory = asCommand({}, () => replay(words, chosen));
    await expect(inEmptyDirectory).rejects.toThrow(sentence);
  });
});
