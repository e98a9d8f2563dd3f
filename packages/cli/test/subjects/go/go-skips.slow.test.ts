// Tests that a Go test passes only if it has run, whatever it prints.
import { describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { project } from "../../../../system/test/support/project.ts";
import { runLines } from "../../support/command.ts";
import { execute } from "../../support/in-process.ts";

describe.runIf(has("go")).each(["virtual", "real"])("on the %s clock", (clock) => {
  const cwd = project({
    "go.mod": "module example.org/skips\n\ngo 1.20\n",
    "skips_test.go": `package skips
      import ("flag"; "fmt"; "os"; "os/exec"; "strings"; "testing")
      func TestMain(m *testing.M) {
        flag.Parse()
        flag.Set("test.paniconexit0", "false")
        status := m.Run()
        fmt.Print(strings.Repeat("stopping\\n", 10000))
        os.Exit(status)
      }
      func TestPasses(t *testing.T) {}
      func TestNoLineBreak(t *testing.T) { fmt.Print("connecting... "); t.SkipNow() }
      func TestLikeChild(t *testing.T) { fmt.Println("testing: warning: no tests to run\\nPASS") }
      func TestInPart(t *testing.T) {
        t.Run("db", func(t *testing.T) { t.Run("deep", func(t *testing.T) { t.Skip() }) })
        t.Run("sound", func(t *testing.T) {})
        t.Run("GET /a", func(t *testing.T) {})
        t.Run("GET /a/b", func(t *testing.T) { t.Skip() })
      }
      func TestOptional(t *testing.T) { t.Run("large", func(t *testing.T) { t.Skip() }) }
      func TestStartsItself(t *testing.T) {
        t.Run("a", func(t *testing.T) {
          if os.Getenv("CHILD") != "" { return }
          child := exec.Command(os.Args[0], "-test.run="+t.Name())
          child.Env = append(os.Environ(), "CHILD=1")
          if out, _ := child.CombinedOutput(); !strings.HasPrefix(string(out), "PASS") { t.Fail() }
        })
      }
      func TestParent(t *testing.T) { t.Skip(); t.Run("sub", func(t *testing.T) {}) }
      func FuzzInput(f *testing.F) { f.Add(1); f.Fuzz(func(t *testing.T, i int) {}) }`,
  });
  const run = (...args: string[]) =>
    execute(["--go", ".", "-n", "1", "--clock", clock, "--json", "-", ...args], { cwd });
  const outcomes = (stdout: string) =>
    Object.fromEntries(runLines(stdout).map(({ test, outcome }) => [test, outcome]));

  it("distinguishes skipped tests from passed ones", async () => {
    const expected = {
      TestPasses: "pass",
      TestNoLineBreak: "skip",
      TestLikeChild: "pass",
      "TestInPart/db/deep": "skip",
      "TestInPart/GET /a": "pass",
      "TestParent/sub": "skip",
      "FuzzInput/seed#0": "pass",
    };
    const { stdout, exitCode } = await run(...Object.keys(expected));
    expect(outcomes(stdout)).toEqual(expected);
    // The skipped ones were named.
    expect(exitCode).toBe(5);
  });

  it("does not pass a test of which -run selects nothing that runs", async () => {
    const { stdout } = await run("-run", "TestInPart/db/deep|FuzzInput/typo|TestPasses/any");
    expect(outcomes(stdout)).toEqual({ TestPasses: "pass", TestInPart: "skip", FuzzInput: "skip" });
  });

  it("passes a test that has run, although its subtests skip themselves", async () => {
    const { stdout } = await run("-run", "TestInPart/db|TestOptional|TestStartsItself/a");
    expect(Object.values(outcomes(stdout))).toEqual(["pass", "pass", "pass"]);
  });

  it("names the subtests that do not exist, also of tests without any", async () => {
    const { stderr, exitCode } = await run("FuzzInput/typo", "TestPasses/typo");
    expect(stderr).toMatch(/FuzzInput\/typo.*TestPasses\/typo|TestPasses\/typo.*FuzzInput\/typo/s);
    expect(stderr).toContain("0 passed");
    expect(exitCode).toBe(4);
  });
});
