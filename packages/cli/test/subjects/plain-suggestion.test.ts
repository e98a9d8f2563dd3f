import { expect, it } from "vitest";
import { goSubject } from "../../../go/src/subject/subject.ts";
import { completeOptions, type RawOptions } from "../../../options/src/complete.ts";
import { goPlugins } from "../../../options/src/go-plugins.ts";
import { suggestNextCommand } from "../../../report/src/outputs/suggestions.ts";
import { count, emptyTally } from "../../../runner/src/results/tally.ts";
import { finished, testInfo } from "../../../runner/test/support/tests.ts";
import { project } from "../../../system/test/support/project.ts";

it("suggests the race detector if there is one, then stalls, and then nothing", () => {
  const directory = project({
    "go.mod": "module m\n",
    "p/p_test.go": "package p\n",
  });
  const next = (values: RawOptions, isRaceDetectable: boolean) => {
    const { options } = completeOptions([{ values: { go: "p", ...values }, label: String }]);
    const tests = [{ ...testInfo("TestA", "", "go"), package: "p" }];
    const tally = emptyTally(tests);
    count(tally, finished({ seconds: 0.3 }));
    if (isRaceDetectable) tally.facts.add({ kind: "raceDetectable" });
    const session = { options, tests, request: { patterns: ["TestA"], options, directory } };
    return suggestNextCommand(goSubject(goPlugins), session, tally)?.command.replace(
      /^.*? --go /,
      "",
    );
  };
  const stalls = "--max-stall 1000ms";
  expect(next({}, true)).toBe("p TestA -r");
  expect(next({}, false)).toBe(`p TestA ${stalls}`);
  expect(next({ race: true }, false)).toBe(`p TestA -r ${stalls}`);
  expect(next({ race: true, maxStall: "600ms" }, false)).toBeUndefined();
});
