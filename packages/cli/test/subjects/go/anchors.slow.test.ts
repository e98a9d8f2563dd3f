import { writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { followAnchors, lineNamer } from "../../../../go/src/subject/anchors.ts";
import { newDirectory, project } from "../../../../system/test/support/project.ts";
import { start } from "../../support/command.ts";
import { slashed } from "../../support/portable.ts";

it.each([
  ["count() read() unlock() write() unlock()", "has moved to line 4"],
  ["count() unlock() read() unlock() write()", "has been changed or removed"],
])("a slow line is not taken for an equal one in: %s", (edited, expected) => {
  const file = join(newDirectory(), "a.go");
  const write = (body: string) =>
    writeFileSync(file, `func f() {\n${body.replaceAll(" ", "\n")}\n}`);
  const sources = () => [file];
  write("read() unlock() write() unlock()");
  const { anchor } = lineNamer(
    sources,
    dirname(file),
  )({ file: slashed(file), line: 3, phase: "before" });
  write(edited);
  const warnings: string[] = [];
  followAnchors(`a.go:3=0+${anchor}`, sources, (text) => warnings.push(text));
  expect(warnings).toEqual([expect.stringContaining(expected)]);
});

describe("a slow line in the root of a module, with a namesake below it", () => {
  const node = (name: string) => `package ${name}\nfunc Close(c chan int) {\n\tclose(c)\n}\n`;
  const cwd = project({
    "go.mod": "module m\ngo 1.22\n",
    "node.go": node("m"),
    "sub/node.go": node("sub"),
    "m_test.go": `package m
import ("m/sub"; "testing"; "time")
func seconds(use func(chan int)) int {
	began := time.Now()
	use(make(chan int))
	return int(time.Since(began).Seconds())
}
func TestDelays(t *testing.T) { t.Fatal("delays", seconds(Close), seconds(sub.Close)) }`,
  });
  const sources = () => [join(cwd, "node.go"), join(cwd, "sub/node.go")];
  const nameOf = (path: string) =>
    lineNamer(sources, cwd)({ file: slashed(path), line: 3, phase: "before" });
  const lineIn = (file: string) => `${file}:3=5000ms+${nameOf(sources()[0]!).anchor}`;

  it("is named without the checkout", () => {
    expect(sources().map((path) => nameOf(path).file)).toEqual(["node.go", "sub/node.go"]);
  });

  it("is found by the name that 1.8.0 gave it in another checkout", () => {
    expect(followAnchors(lineIn("first/node.go"), sources, expect.fail)).toBe(lineIn("node.go"));
  });

  it.runIf(has("linux", "go")).each(["native", "wasm"])(
    "is the only slow one on %s",
    async (engine) => {
      const args = ["--go", ".", "-n", "1", "--engine", engine, "--slow-lines", lineIn("node.go")];
      expect((await start(args, { cwd })).stdout).toContain("delays 5 0");
    },
  );
});
