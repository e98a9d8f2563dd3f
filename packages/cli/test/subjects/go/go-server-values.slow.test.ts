// examples/go-server with mistakes that only long values or a retried write reveal.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { faultyServer } from "../../../../go/test/support/server-mutants.ts";
import { newDirectory } from "../../../../system/test/support/project.ts";
import { execute } from "../../support/in-process.ts";
import { openedPackage } from "../../support/opened-package.ts";

describe.runIf(has("linux", "go"))("a server without optional methods for its values", () => {
  const server = openedPackage(faultyServer);
  const test = "TestClusterPauses";

  it("fails if it drops long values", async () => {
    const { text } = await server.run("drops-long", { test });
    expect(text).toMatch(/an acknowledged write is missing.* the value v\d+ has \d+ bytes/);
  });

  it("fails if it cuts them, and the report does not print them", async () => {
    const { text } = await server.run("cuts-long", { test });
    expect(text).toMatch(/returned "v\d+\.\.\. \(only 600 of its \d+ bytes\)".* LargeValueSize/);
  });

  it("may refuse them, and gets shorter ones", async () => {
    const logs = newDirectory();
    const args = ["--go", faultyServer(), test, "-n", "1", "-p", "1", "--archive", "-o", logs];
    const { stdout, exitCode } = await execute(args, { env: { FAULT: "refuses-long" } });
    const text = stdout.replaceAll(/\s+/g, " ");
    const log = readFileSync(join(logs, `${test}_0.log`), "utf8");
    expect(text).toContain("wrote values of up to 500 bytes");
    expect(text).toMatch(
      /values of 1000 bytes or more, for which Write returned "too long: v\d+\./,
    );
    expect(log).toMatch(/refused v\d+\.\.\.\n/);
    expect(log).not.toMatch(/[a-p]{20}/);
    expect(exitCode).toBe(0);
  });

  it("fails if a follower retries a write whose reply was lost", async () => {
    const { text } = await server.search("retries", { test: "TestClusterResets" }, 10);
    expect(text).toMatch(/was read, overwritten by v\d+ and read again.* taken effect twice/);
  });

  it("fails for a panic in a handler of net/http, wherever it logs", async () => {
    const { text } = await server.runSteps("kill:L", "handler-panics");
    expect(text).toMatch(/panic: bad handler.* in main\.submit \(faults\.go:19\)/);
  });
});
