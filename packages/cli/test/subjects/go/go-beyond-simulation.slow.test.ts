// What the simulation lacks is made up for in real time. All cases share one small package.
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { join } from "node:path";
import { beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { engines } from "../../../../../scripts/test-parameters.mjs";
import { newDirectory, project } from "../../../../system/test/support/project.ts";
import { logsIn, runLines } from "../../support/command.ts";
import { execute } from "../../support/in-process.ts";

const tests = `package limits

import (
	"io"
	"net"
	"os"
	"testing"
)

func TestService(t *testing.T) {
	connection, err := net.Dial("tcp", os.Getenv("SERVICE"))
	if err != nil {
		t.Skip("the service is not running")
	}
	if text, _ := io.ReadAll(connection); string(text) != "new" {
		t.Fatal("stale read")
	}
}

func TestClosedPort(t *testing.T) {
	if _, err := net.Dial("tcp", os.Getenv("CLOSED")); err == nil {
		t.Fatal("connected")
	}
}

// In the simulation, it can have the port of the service.
func TestOwnServerStops(t *testing.T) {
	listener, err := net.Listen("tcp", os.Getenv("SERVICE"))
	if err != nil {
		t.Fatal(err)
	}
	listener.Close()
	if _, err := net.Dial("tcp", os.Getenv("SERVICE")); err == nil {
		t.Fatal("connected")
	}
}

func TestRace(t *testing.T) {
	total, done := 0, make(chan bool)
	go func() { total++; done <- true }()
	total++
	<-done
}

func TestClean(t *testing.T) {}
`;

/** Returns the address of a server that answers with a stale value, and a way to stop it. */
async function listen() {
  const server = createServer((socket) => socket.on("error", () => {}).end("old"));
  await once(server.listen(0, "127.0.0.1"), "listening");
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { address, close: () => void server.close() };
}

describe.runIf(has("go"))("a plain test", () => {
  let directory = "";
  beforeAll(() => {
    directory = project({ "go.mod": "module limits\ngo 1.23\n", "limits_test.go": tests });
  });

  it.for(engines)("needs real time only for a service that exists, on %s", async (engine) => {
    const [service, closed] = [await listen(), await listen()];
    onTestFinished(service.close);
    closed.close();
    const args = ["--go", directory, "--engine", engine, "-n", "1", "--json", "-"];
    const env = { SERVICE: service.address, CLOSED: closed.address };
    const { stdout, stderr } = await execute([...args, "TestService", "TestClosedPort"], { env });
    expect(stderr).toContain(`a service on this machine, at ${service.address}: TestService`);
    // It would share the process in real time, where the service has its port.
    const own = await execute([...args, "TestOwnServerStops"], { env });
    expect(runLines(`${stdout}\n${own.stdout}`)).toMatchObject([
      { test: "TestClosedPort", outcome: "pass", traceHash: expect.any(String) },
      { test: "TestOwnServerStops", outcome: "pass", traceHash: expect.any(String) },
      { test: "TestService", reason: expect.stringContaining("stale read") },
    ]);
  });

  const withRace = () => ["--go", directory, "--engine", "wasm", "-r", "-p", "1"];

  it.runIf(has("cc"))("has its data race found on WebAssembly, and replayed", async () => {
    const cwd = newDirectory();
    const args = [...withRace(), "TestRace", "TestClean", "-n", "4", "-o", "logs"];
    const { stdout, exitCode } = await execute(args, { cwd });
    expect(stdout).toContain("race detector in a few added runs in real time");
    expect(stdout).toMatch(/data race in limits\.TestRace.*\s+\[3 runs\]/);
    expect(stdout).not.toContain("no run had the race detector");
    expect(exitCode).toBe(1);
    const log = join("logs", logsIn(join(cwd, "logs"))[0]!);
    expect(readFileSync(join(cwd, log), "utf8")).toContain("\nclock: real\n");
    const replayed = await execute(["replay", log], { cwd });
    expect(replayed).toMatchObject({ exitCode: 1, stdout: expect.stringContaining("data race") });
  });

  it.runIf(has("linux"))("does not pass with -r on WebAssembly without cgo", async () => {
    const env = { CGO_ENABLED: "0" };
    const { stderr, exitCode } = await execute([...withRace(), "TestClean", "-n", "1"], { env });
    expect(stderr).toContain("--race needs cgo: install a C compiler");
    expect(exitCode).toBe(3);
  });
});
