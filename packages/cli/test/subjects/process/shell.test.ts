import { execa } from "execa";
import { expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";

const source = new URL("../../../../processes/src/shell.ts", import.meta.url).pathname;
const isRunner = (text: string) => text.startsWith("sh ");
const runner = "sh -c 'seq 99999; exit 3'";

it.runIf(has("sh", "coreutils")).each([
  [`${runner} | grep 1 | wc -l`, true],
  [`${runner} | grep -v DEBUG | tee /dev/null || exit 1`, true],
  ["false | tee /dev/null && true", true],
  ["false 2>&1 |tail -n 50", true],
  ["false | sort | cat", true],
  ["yes | false | cat", true],
  ["yes | sh -c 'kill -PIPE $$' | cat", true],
  ["for i in 1; do false; done | sort | cat", true],
  // A reader that closes the pipe early fails nothing.
  [`${runner} 2>&1 | head -5`, false],
  [`${runner} | tee /dev/null | grep -q 1`, false],
  ["yes | true | tee /dev/null && true", false],
  ["yes | true", false],
  // A failure may be expected.
  [`! ${runner} | grep FAIL`, false],
  [`${runner} | grep -q FAIL && exit 1; true`, false],
  ["false | wc -l", false],
  ["false || cat /dev/null", false],
  ["false | sed 's/a| tee//'", false],
])("`%s` fails: %s", async (command, fails) => {
  // Other tests may have loaded it with a PATH that has no bash.
  const { shellWords } = await import(`${source}?withBash`);
  const [shell, ...args] = shellWords(command, isRunner);
  const { failed, stderr } = await execa(shell, args, { reject: false, stdout: "ignore" });
  expect([failed, /syntax/.test(stderr)]).toEqual([fails, false]);
});
