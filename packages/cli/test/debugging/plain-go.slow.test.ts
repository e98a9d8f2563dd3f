// Questions about plain Go tests, through the command.
import { cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { chromium } from "playwright-core";
import { beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { has, pathOf } from "../../../../scripts/programs.mjs";
import { engines } from "../../../../scripts/test-parameters.mjs";
import { waitLimitMs } from "../../../../scripts/time-limits.mjs";
import { searchLimits } from "../../../go/src/subject/recording/find-again.ts";
import { newDirectory, project } from "../../../system/test/support/project.ts";
import { logsIn } from "../support/command.ts";
import { execute } from "../support/in-process.ts";
import { fileOf } from "../support/rafts.ts";

const oneRun = "--go . -n 1 -p 1 --seed 1 --schedules in-turn".split(" ");

function copyOfFixture(): string {
  const cwd = newDirectory();
  cpSync(fileOf("packages/go/test/fixtures/recorded"), cwd, { recursive: true });
  return cwd;
}

/** The text has single spaces, so that it does not depend on the widths of columns. */
async function run(cwd: string, ...args: string[]) {
  const { stdout, stderr, exitCode } = await execute(args, { cwd });
  return { text: stdout.replaceAll(/ +/g, " "), stderr, exitCode };
}

describe.runIf(has("linux", "go")).each(engines)("a plain Go test on the engine %s", (engine) => {
  let cwd: string;
  let first: Awaited<ReturnType<typeof run>>;
  const test = (...args: string[]) => run(cwd, ...oneRun, "--engine", engine, ...args);
  const ask = async (name: string, question: string) => {
    const log = logsIn(join(cwd, "logs")).find((file) => file.match(`^${name}_\\d+.log`));
    const answer = await run(cwd, "logs", `logs/${log}`, ...question.split(" "));
    expect(answer.exitCode, answer.stderr).toBe(0);
    return answer;
  };

  beforeAll(async () => {
    cwd = copyOfFixture();
    first = await test("--no-report", "-o", "logs");
  });

  it("is judged without hooks, and without invariants", () => {
    expect(first.stderr).not.toContain("compiling again");
    expect(first.text).toContain("2 passed, 9 failed");
    expect(logsIn(join(cwd, "logs")).join()).not.toMatch(/Allocations|IllegalState/);
  });

  it("shows the test's own lines up to the failure", async () => {
    const { text } = await ask("TestQueues", "--code end --topics all");
    expect(text).toMatch(/21 if err := small.Push.*err = error\("the queue is full"\)/);
    expect(text).toMatch(/24 │ if len\(q.items\) >= q.limit \{ yes: 1 >= 1/);
    expect(text).toMatch(/22 t.Errorf/);
  });

  it("tells the objects of a type apart, and leaves out generated code", async () => {
    const { text } = await ask("TestQueues", "--field items --topics all");
    expect(text).toMatch(/"a" in Queue#2 at queue.go:27, from recorded_test.go:14\n/);
    expect(text).toMatch(/"b" in Queue#1 at queue.go:27, from recorded_test.go:15/);
    expect((await ask("TestQueues", "--field Queue#1.items")).text).not.toContain('"a"');
    expect((await ask("TestQueues", "--topics all")).text).not.toContain("stub");
  });

  it("has each print and each message once, and what follows the failure", async () => {
    const { text } = await ask("TestQueues", "--around end");
    expect(text.match(/(?<=LOGS ).*?(?= at )|FAIL|isLate = true/g)).toEqual([
      ...["pushed a", "pushed b", "pushing again", "push: the queue is full"],
      ...["FAIL", "isLate = true"],
    ]);
  });

  it("shows objects, and goroutines with their locks and the event of their code", async () => {
    const { text } = await ask("TestQueues", "--state end");
    expect(text).toContain("Queue#1 Queue#2");
    expect(text).toContain("Queue.timeout 150ms 0s");
    const [, event] = /\(#(\d+)\) chan send .* at queue.go:46.* lock of queue.go:43/.exec(text)!;
    expect((await ask("TestQueues", `--code ${event}`)).text).toContain("to <- item");
  });

  it("takes the nodes of a Raft for its servers", async () => {
    const { text } = await ask("TestNodes", "--state end");
    expect(text).toMatch(/S0 S1\nNode.currentTerm 1 7\n/);
    expect(text).toContain("Node.role Leader Leader");
    expect(text).toMatch(/Node.log.* \S*\[\{Term:1\}\]/);
    const writes = await ask("TestNodes", "--field currentTerm --servers 1");
    expect(writes.text).toMatch(/S1 g\d+ SETS n.currentTerm = 1 \(was 0\) at node.go:37/);
    expect(writes.text).toMatch(/test g\d+ SETS nodes\[1\].currentTerm = 7.*\(was 1\) in S1/);
    expect(writes.text).not.toContain("S0");
  });

  it("gives a new number to an object at a reused address, and limits a loop", async () => {
    const { text, stderr } = await ask("TestGarbage", "--field hits");
    const objects = text.match(/(?<=each.hits = 1 \(was 0\) in )counter#\d/g);
    expect(objects).toEqual(["counter#1", "counter#2", "counter#3"]);
    expect(text).toContain("counter#4.hits = 2000 (was 400), changed earlier");
    expect(stderr).toContain("some are missing from recorded_test.go:87");
  });

  it("says where a search leaves out visits, and shows them on request", async () => {
    const { text } = await ask("TestPolls", "--grep recorded_test.go:110");
    expect(text.match(/COND/g)).toHaveLength(1);
    const [, event] = /repeated visits of recorded_test.go:110 from (#\d+) on/.exec(text)!;
    const whole = await ask("TestPolls", "--grep recorded_test.go:110 --topics all");
    expect(whole.text).toContain(`0.010 ${event} `);
    expect(whole.text.match(/0\.020 .*COND/g)).toHaveLength(50);
    expect(whole.stderr).toContain("lacks repeated visits of recorded_test.go:110");
  });

  it("finds the failure again if the hooks change the run, and says so", async () => {
    const log = "logs/TestOtherRunWithHooks_5_recorded.log";
    const { text, stderr } = await ask("TestOtherRunWithHooks", "--code end");
    expect(stderr).toContain(`another run with the same failure: ${log}`);
    expect(text).toContain('t.Fatal("it always fails")');
    expect(readFileSync(join(cwd, log), "utf8")).toMatch(/^replay: .* --code-hooks /m);
    expect((await run(cwd, "replay", log)).text).toContain("The same run as in the log");
    const report = (await test("TestOtherRunWithHooks", "--report", "-o", "other")).text;
    expect(report).toContain("log: other/TestOtherRunWithHooks_0.log");
    expect(report).toMatch(/next: .* other\/TestOtherRunWithHooks_0_recorded.log --code/);
    expect(report.replaceAll(/\s+/g, " ")).toContain("show another run with the same failure");
  });

  it("keeps a file of the user's that has the name of the recorded log", async () => {
    const notes = join(cwd, "taken/TestOtherRunWithHooks_0_recorded.log");
    mkdirSync(join(cwd, "taken"));
    writeFileSync(notes, "my notes\n");
    const report = (await test("TestOtherRunWithHooks", "--report", "-o", "taken")).text;
    expect(report).toMatch(/next: .* taken\/TestOtherRunWithHooks_0_recorded.+\.log --code/);
    expect(readFileSync(notes, "utf8")).toBe("my notes\n");
  });

  it("takes a run with the same trace but other output for another run", async () => {
    const { stderr } = await ask("TestValueWithHooks", "--code end");
    expect(stderr).toContain("this answer is about another run");
    const report = (await test("TestValueWithHooks", "--report", "-o", "value")).text;
    expect(report.replaceAll(/\s+/g, " ")).toContain("show another run with the same failure");
  });

  it.each(["--topics LOGS", "--around end", "--grep allocations"])(
    "answers %s from the original run",
    async (question) => {
      const { text, stderr } = await ask("TestValueWithHooks", question);
      expect(text).toContain("allocations: 0");
      expect(stderr).not.toContain("this answer is about");
    },
  );

  it.each(["TestStack", "TestDeadlock"])(
    "ignores what hooks do to the stacks of %s",
    async (name) => {
      expect((await ask(name, "--code end")).stderr).not.toMatch(/change this run|other output/);
    },
  );

  it("says if a replay prints something else than its log", async () => {
    const log = readFileSync(join(cwd, "logs/TestQueues_0.log"), "utf8");
    writeFileSync(join(cwd, "other.log"), log.replace(/^output hash: .*/m, "output hash: 1"));
    expect((await run(cwd, "logs", "other.log", "--code", "end")).stderr).toContain("other output");
  });

  it("has the same names and lines in a stack with hooks", async () => {
    const headline = /^panic: in the first literal in .*/m;
    const [plain] = headline.exec((await test("TestStack", "--no-report")).text)!;
    expect(plain).toContain("TestStack.func1 (recorded_test.go:97)");
    expect((await test("TestStack", "--code-hooks")).text).toContain(plain);
  });

  it("answers what needs no hooks if the failure is not found again", async () => {
    const { runs } = searchLimits;
    onTestFinished(() => void Object.assign(searchLimits, { runs }));
    searchLimits.runs = 10;
    const { text, stderr } = await ask("TestPassesWithHooks", "--code end");
    expect(stderr).toContain("the failure was not found again");
    expect(text).toContain("LOGS no hooks at recorded_test.go:70");
  });

  it("suggests the code of the last wait for a deadlock", async () => {
    const { text } = await test("TestDeadlock", "--report", "-o", "deadlock");
    const [, next] = /next: \S+ (logs .*)/.exec(text)!;
    expect((await run(cwd, ...next!.split(" "))).text).toMatch(/46 .*to <- item/);
  });

  it("has its delays in the timeline", async () => {
    await test("TestQueues", "--slow-lines", "queue.go:43=30ms", "--no-report", "-o", "slow");
    const { text } = await run(cwd, "logs", "slow/TestQueues_0.log", "--topics", "SLOW");
    expect(text).toContain("SLOW raft-stress delays this goroutine by 30ms at queue.go:43");
  });

  it.runIf(has("go", "chromium"))("has its nodes and its source in report.html", async () => {
    await test("TestNodes", "--report", "-o", "page");
    const browser = await chromium.launch({ executablePath: pathOf("chromium")! });
    onTestFinished(() => browser.close());
    const page = await browser.newPage();
    page.setDefaultTimeout(waitLimitMs);
    await page.goto(pathToFileURL(join(cwd, "page/report.html")).href);
    await page.getByRole("region", { name: "Source" }).waitFor();
    const text = await page.locator("article").textContent();
    expect(text).toContain('t.Fatal("two leaders")');
    expect(text).toMatch(/currentTerm\s*1\s*7/);
    expect(text).not.toMatch(/server|heartbeat/i);
  });
});

const checks = "\tif n < 0 { return }\n".repeat(30);
const callers = [1, 2, 3].map(
  (i) => `func add${i}(s *Sum, n int) {\n${checks}\tadd${i - 1}(s, n)\n}`,
);

/** These programs share a package, because each package is compiled with and without hooks. */
const programs = {
  "go.mod": "module example.org/m\ngo 1.22\n",
  "zero_test.go": `package m
import "testing"
func isZero[T ~int32 | ~float64](n T) bool { return n == 0 && 1-1 == n }
func TestZero(t *testing.T) {
	if !isZero(int32(0)) || !isZero(0.0) { t.Fatal("0 is not 0") }
}`,
  "deep_test.go": `package m
import ("sync"; "testing")
var mu sync.Mutex
func inlined(depth int) { next(depth - 1) }
var next func(int)
func descend(depth int) {
	mu.Lock()
	mu.Unlock()
	if depth > 0 { inlined(depth) }
}
func TestDeep(t *testing.T) { next = descend; descend(40) }`,
  "late_test.go": `package m
import ("net"; "testing"; "time")
func TestLate(t *testing.T) {
	listener, _ := net.Listen("tcp", "127.0.0.1:0")
	go func() { listener.Accept() }()
	go func() { listener.Close() }()
	time.Sleep(time.Millisecond)
	t.Fatal("still open")
}`,
  "sum_test.go": `package m
import "testing"
type Sum struct{ total int }
func add0(s *Sum, n int) { s.total += n }
${callers.join("\n")}
func TestSum(t *testing.T) { add3(&Sum{}, 7); t.Fatal("wrong") }`,
  "pipe_test.go": `package m
import ("testing"; "time")
type Pipe struct{ out chan int; polls int; seen map[string]int }
var pipe = &Pipe{out: make(chan int), seen: map[string]int{}}
func (p *Pipe) poll() {
	time.Sleep(time.Second)
	p.polls++
}
func (p *Pipe) stop() {
	p.seen["\\xfe"], p.seen["\\xff"] = 1, 2
	close(p.out)
}
func TestPipe(t *testing.T) {
	go pipe.stop()
	pipe.poll()
	pipe.out <- 1
}`,
};

describe("the hooks of a plain Go test", () => {
  const cwd = project(programs);

  it.runIf(has("linux", "go", "chromium"))(
    "show a long wait in one of two files of one name",
    async () => {
      const cwd = newDirectory();
      cpSync(fileOf("packages/go/test/fixtures/same-names"), cwd, { recursive: true });
      await run(cwd, ..."--go front -n 1 --seed 1 --report -o logs".split(" "));
      const browser = await chromium.launch({ executablePath: pathOf("chromium")! });
      onTestFinished(() => browser.close());
      const page = await browser.newPage();
      page.setDefaultTimeout(waitLimitMs);
      await page.goto(pathToFileURL(join(cwd, "logs/report.html")).href);
      await page.locator(".key-events button", { hasText: "back/store.go:26" }).click();
      const source = page.getByRole("region", { name: "Source" });
      await source.getByText("from front/store.go:6").waitFor();
      expect(await source.locator('[data-line="21"]').textContent()).toMatch(
        /meanwhile Store#1.Stock 1 → 0/,
      );
      expect((await source.boundingBox())!.height).toBeGreaterThan(
        0.75 * page.viewportSize()!.height,
      );
      const { stderr } = await run(cwd, "logs", "logs/TestBuy_0.log", "--servers", "1");
      expect(stderr).toContain("this test has none; select a goroutine");
    },
  );

  it.runIf(has("linux", "go"))(
    "are left out with the real error if they do not compile",
    async () => {
      const cwd = copyOfFixture();
      writeFileSync(join(cwd, "clash.go"), "package recorded\n\nvar raftStressNote int\n");
      const report = await run(cwd, ...oneRun, "TestQueues", "--report", "-o", "logs");
      expect(report.exitCode).toBe(1);
      expect(report.text.replaceAll(/\s+/g, " ")).toMatch(/bug in raft-stress.* raftStressNote/);
      const { text, stderr } = await run(cwd, "logs", "logs/TestQueues_0.log", "--state", "end");
      expect(stderr).toMatch(/bug in raft-stress.* raftStressNote/);
      expect(text).toMatch(/chan send .* at queue.go:46/);
    },
  );

  it.runIf(has("linux", "go"))("show nodes in idle processes, and stopped ones", async () => {
    const cwd = copyOfFixture();
    const source = `package recorded
import ("os"; "os/exec"; "testing"; "time")
func (n *Node) Stop() {}
func TestStops(t *testing.T) {
	if lifetime, err := time.ParseDuration(os.Getenv("LIFETIME")); err == nil {
		var onStack Node
		onStack.log = &storage{}
		onStack.Lead()
		time.Sleep(lifetime)
		return
	}
	twoLeaders()[0].Stop()
	var child *exec.Cmd
	for _, lifetime := range []string{"1h", "1s", "1h"} {
		child = exec.Command(os.Args[0], "-test.run=TestStops")
		child.Env = append(os.Environ(), "LIFETIME="+lifetime)
		child.Start()
	}
	for range 1000 {
		time.Sleep(10 * time.Millisecond)
	}
	child.Process.Kill()
	t.Fatal("too many leaders")
}`;
    writeFileSync(join(cwd, "stops_test.go"), source);
    await run(cwd, ...oneRun, "TestStops", "--no-report", "-o", "logs");
    const { text } = await run(cwd, "logs", "logs/TestStops_0.log", "--state", "end");
    expect(text).toContain("Node.role was Leader Leader\n");
    expect(text).toContain("S0 is stopped: Stop() is called");
    expect(text).toContain("P1/test P2/test (stopped) P3/test (stopped)\n");
    expect(text).toContain("Node.role Leader was Leader was Leader\n");
  });

  it.runIf(has("linux", "go"))("compare a constant as a value of a type parameter", async () => {
    expect((await run(cwd, ...oneRun, "TestZero", "--code-hooks")).text).toContain(
      "1 passed, 0 failed",
    );
  });

  it.runIf(has("linux", "go")).each(engines)(
    "leave the stalls as they are on %s, although they prevent inlining",
    async (engine) => {
      const command =
        `--go . TestDeep -n 10 -p 1 --schedules stalls --engine ${engine} --json -`.split(" ");
      const hashes = async (...more: string[]) =>
        (await run(cwd, ...command, ...more)).text.match(/"traceHash":"\w+"/g);
      const plain = await hashes();
      expect(plain).toHaveLength(10);
      expect(await hashes("--code-hooks")).toEqual(plain);
    },
  );

  it.runIf(has("linux", "go"))("leave random numbers independent of what is linked", async () => {
    const numberWith = async (imported: string) => {
      const cwd = newDirectory();
      writeFileSync(join(cwd, "go.mod"), "module example.org/m\ngo 1.22\n");
      const source = `package m
import ("math/rand"; "testing"; _ "${imported}")
var early = rand.Int()
func TestRandom(t *testing.T) { t.Fatal("drew", early, rand.Int()) }`;
      writeFileSync(join(cwd, "random_test.go"), source);
      return /drew (\d+) (\d+)/.exec((await run(cwd, ...oneRun)).text)!.slice(1);
    };
    const numbers = await numberWith("fmt");
    expect(numbers[0]).not.toBe(numbers[1]);
    expect(await numberWith("encoding/gob")).toEqual(numbers);
  });

  it.runIf(has("linux", "go"))("show a late start, and a wait for a socket", async () => {
    const slow = ["--slow-lines", "start:late_test.go:6=10ms"];
    const report = await run(cwd, ...oneRun, "TestLate", ...slow, "--report", "-o", "logs");
    const { text } = await run(cwd, "logs", "logs/TestLate_0.log", "--state", "end");
    const delay = "raft-stress delays this goroutine by 10ms";
    expect(report.text).toContain(delay);
    const [, event] = /\(#(\d+)\) delayed by the schedule/.exec(text)!;
    expect((await run(cwd, "logs", "logs/TestLate_0.log", "--code", event!)).text).toContain(delay);
    expect(text).toMatch(/IO wait .* at late_test.go:5/);
  });

  it.runIf(has("linux", "go"))(
    "show a searched line below calls that fill the screen",
    async () => {
      await run(cwd, ...oneRun, "TestSum", "-o", "sum");
      const question = "logs sum/TestSum_0.log --code end --grep sum_test.go:4";
      expect((await run(cwd, ...question.split(" "))).text).toContain("s.total += n");
    },
  );

  it.runIf(has("linux", "go", "cc"))("record a data race in a file with cgo", async () => {
    const cwd = newDirectory();
    const files = {
      "go.mod": "module example.org/m\ngo 1.16\n",
      "sum.go": `package m
// static int twice(int n) { return 2 * n; }
import "C"
type Sum struct{ total int }
func (s *Sum) Add(n int) {
	if doubled := C.twice(C.int(n)); doubled > 0 {
		s.total += int(doubled)
	}
}`,
      "sum_test.go": `package m
import ("testing"; "time")
func TestSum(t *testing.T) {
	s := &Sum{}
	go s.Add(2)
	time.Sleep(time.Second)
	s.total++
}`,
    };
    for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);
    const report = await run(cwd, ...oneRun, "-r", "-o", "logs");
    const [, write] = /write: +(\S+)/.exec(report.text)!;
    const code = await run(cwd, "logs", "logs/TestSum_0.log", "--code", "end", "--grep", write!);
    expect(code.text).toMatch(/s.total = [45] \(was/);
    const { text } = await run(cwd, "logs", "logs/TestSum_0.log", "--field", "total");
    expect(text).toContain("s.total = 4 (was 0) in Sum#1 at sum.go:7");
  });

  it.runIf(has("linux", "go"))(
    "show who closed a channel, and when a folded call wrote",
    async () => {
      const report = await run(cwd, ...oneRun, "TestPipe", "-o", "pipe");
      const [, next] = /next: \S+ (logs .*)/.exec(report.text)!;
      expect((await run(cwd, ...next!.split(" "))).text).toMatch(/stop\(\).*11 close\(p.out\)/s);
      const question = "logs pipe/TestPipe_0.log --code end --state end";
      const { text } = await run(cwd, ...question.split(" "));
      expect(text).toMatch(/in #\d+, .*p.polls = 1/s);
      expect(text).toMatch(/Pipe.seen\W+length 2>/);
    },
  );
});
