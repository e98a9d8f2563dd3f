// Tests the panel, keys and help on a real terminal: a test can read the screen of tmux.

import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { has } from "../../../../scripts/programs.mjs";
import { waitLimitMs } from "../../../../scripts/time-limits.mjs";
import { usableMachine, workersFor } from "../../../runner/src/running/usable-machine.ts";
import { newDirectory } from "../../../system/test/support/project.ts";
import { bin, fixtures } from "../support/command.ts";
import { fileOf } from "../support/rafts.ts";

/** Each test has its own terminal, so that no key or output of an earlier one arrives late. */
let server: string;
let terminals = 0;

function tmux(...args: readonly string[]): string {
  const { stdout, status, stderr } = spawnSync("tmux", ["-L", server, "-f", "/dev/null", ...args], {
    encoding: "utf8",
  });
  if (status !== 0) throw new Error(`tmux ${args.join(" ")}: ${stderr}`);
  return stdout;
}

const screen = () => tmux("capture-pane", "-p");

/** Waits until the screen matches. Returns its text. */
async function shows(pattern: RegExp): Promise<string> {
  const deadlineMs = performance.now() + waitLimitMs;
  for (;;) {
    const text = screen();
    if (pattern.test(text)) return text;
    if (performance.now() > deadlineMs)
      throw new Error(`the screen did not match ${pattern}:\n${text}`);
    await new Promise((resolve) => setTimeout(resolve, 40));
  }
}

function type(command: string): void {
  tmux("send-keys", "-l", command);
  tmux("send-keys", "Enter");
}

const command = `RAFT_STRESS_SEED=3 RAFT_STRESS_EXPLAIN_BUDGET=1ms '${process.execPath}' '${bin}'`;

describe.runIf(has("tmux", "coreutils"))("the terminal", () => {
  let cwd: string;

  beforeEach(async () => {
    server = `raft-stress-test-${process.pid}-${terminals++}`;
    cwd = newDirectory();
    const shell = [
      "env",
      "-u",
      "NODE_EXTRA_CA_CERTS",
      "-u",
      "CI",
      "-u",
      "NO_COLOR",
      "PS1=ready> ",
      "bash",
      "--norc",
      "--noprofile",
    ];
    tmux("new-session", "-d", "-x", "100", "-y", "24", "-c", cwd, ...shell);
    await shows(/ready>/);
  });
  afterEach(() => void spawnSync("tmux", ["-L", server, "kill-server"]));

  it.runIf(workersFor({ memoryGigabytes: 0.5 }, usableMachine()) > 1)(
    "offers all processors to simulated runs, unless -p is set or the output is piped",
    async () => {
      type(`clear; ${command} TestInitialElection2A -n 2; echo status $?`);
      const text = await shows(/status 0/);
      expect(text).toMatch(/ · up to \d+ at a time · /);
      expect(text).toMatch(/^Try .* -n 2$/m);
      const others = ["2A -p 1", "2A --clock real", "--exec true", "2A | cat"];
      const dryRuns = others.map((words) => `${command} --dry-run ${words}`).join("; ");
      type(`clear; ${dryRuns}; echo ended $?`);
      expect((await shows(/ended 0/)).match(/, 1 at a time/g)).toHaveLength(others.length);
    },
  );

  it("shows a panel with the total and each test, and then the table", async () => {
    // The last runs wait until the panel has been read.
    const script = "test {iter} -lt 4 || until test -e seen; do sleep 0.05; done";
    type(`clear; ${command} --shell --exec '${script}' TestFirst TestSecond -n 5 -p 2`);
    await shows(/^. +Tests ━+ 0:\d\d:\d\d 0:\d\d:\d\d +80%$/m);
    await shows(/^[⠀-⣿✓] TestFirst +━+ +4\/5$/m);
    writeFileSync(join(cwd, "seen"), "");
    const after = await shows(/10 passed, 0 failed/);
    expect(after).not.toMatch(/^. +Tests ━/m);
    expect(after).toContain("│ TestSecond");
    await shows(/ready>\s*$/);
    expect(tmux("display-message", "-p", "#{cursor_flag}").trim()).toBe("1");
  });

  it("fits into 40 columns, and adapts to a new size", async () => {
    tmux("resize-window", "-x", "40", "-y", "14");
    type(`clear; ${command} 2A 2B -n 100000 -p 2 -o logs --raft ${fixtures.sometimesDeaf}`);
    await shows(/^. TestReEle\S* +\d+\/100000 [1-9]\d* failed$/m);
    await shows(/… \d+ more/);
    tmux("resize-window", "-x", "100", "-y", "14");
    await shows(/^. TestReElection2A +━+ +\d+\/100000 \d+ failed$/m);
    tmux("send-keys", "C-c");
    await shows(/^\d+ passed, \d+ failed\n+ready>/m);
    expect(tmux("display-message", "-p", "#{cursor_flag}").trim()).toBe("1");
  });

  it("is stopped by Ctrl-C with status 130", async () => {
    tmux("resize-window", "-x", "100", "-y", "30");
    type(`clear; ${command} 2A -n 1000000 -p 2; echo status $?`);
    await shows(/^. +Tests ━+/m);
    tmux("send-keys", "C-c");
    await shows(/^status 130$/m);
  });

  it("keeps a cause above the panel at 80 × 24, and explains it after Ctrl-C", async () => {
    tmux("resize-window", "-x", "80", "-y", "24");
    const buggy = fileOf("examples/lab-style-buggy/raft.ts");
    type(`clear; ${command} --raft '${buggy}' Figure8U 2B 2A -l -o logs`);
    await shows(/^\d+ tests × .*^Cause: Election Quorum.*Tests ━.*… \d+ more/ms);
    tmux("send-keys", "C-c");
    await shows(/^\d+ passed, \d+ failed\n+ready>/m);
    expect(tmux("capture-pane", "-pJ", "-S", "-")).toContain("raft.ts:18");
  });

  it("gives keys to --watch only in the foreground, and gets its mode back", async () => {
    const tests = `import { test } from "raft-stress/test";
      test("passes", { servers: 3 }, async () => {});
      test("fails", { servers: 3 }, async () => { throw new Error("wrong"); });`;
    writeFileSync(join(cwd, "t.ts"), tests);
    const watch = `${command} --tests t.ts -n 1 --watch`;
    // Node restores the mode that it found at its start, which must not be that of a line editor.
    type("set +o emacs");
    type(`clear; (${watch}; echo status $?; stty -a | tr ' ' '\\n' | grep icanon) &`);
    await shows(/q to quit/);
    type("clear; jobs; fg");
    await shows(/Running/);
    tmux("send-keys", "f");
    await shows(/0 passed, 1 failed\s+.*\n.*q to quit\s*$/);
    tmux("send-keys", "r");
    await shows(/1 passed, 1 failed\s+.*\n.*q to quit\s*$/);
    tmux("send-keys", "q");
    await shows(/^status 1\nicanon$/m);
  });

  it("shows a formatted page of the manual, also if the pager is missing", async () => {
    type(`clear; PAGER=no-such-pager ${command} help commands#reading-the-manual`);
    await shows(/^Reading the manual\n─+$/m);
  });

  it("gives a pager the terminal as its stderr, from which `more` reads keys", async () => {
    type(`clear; PAGER='test -t 2 && echo has keys' ${command} help commands`);
    await shows(/^has keys$/m);
  });

  it("has no panel on a dumb terminal", async () => {
    type(`clear; TERM=dumb ${command} 2A -n 20 -p 2`);
    const text = await shows(/60 passed, 0 failed/);
    expect(text).not.toContain("Tests ━");
  });

  it("uses different characters for the finished part if there are no colours", async () => {
    type(`clear; NO_COLOR=1 ${command} 2A -n 1000000 -p 2`);
    await shows(/^. +Tests ·+ /m);
    tmux("send-keys", "C-c");
    await shows(/\d+ passed, 0 failed/);
  });
});

it.runIf(has("linux", "script", "coreutils"))("is not shown on a terminal without a size", () => {
  // Without a terminal of its own, `script` creates one with 0 columns.
  const args = ["-qec", `${command} --exec 'sleep 1' --progress panel -n 1`, "/dev/null"];
  const { stdout, status } = spawnSync("script", args, {
    cwd: newDirectory(),
    stdio: ["ignore", "pipe", "pipe"],
    encoding: "utf8",
    timeout: waitLimitMs,
    killSignal: "SIGKILL",
  });
  expect(stdout).toContain("the panel needs a terminal, so progress is printed line by line");
  expect(status).toBe(0);
});
