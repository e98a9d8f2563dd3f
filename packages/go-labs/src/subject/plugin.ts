import type { KindPlugin } from "@raft-stress/go/plugin";
import { scenarioOf } from "@raft-stress/plans";
import { namedTest } from "@raft-stress/processes";
import type { TestInfo } from "@raft-stress/runner/jobs";
import { isLabBuild } from "../detection.ts";
import { planTestsIn } from "../plans/tests.ts";
import { suggestForLab } from "./suggestion.ts";

export const labs: KindPlugin = {
  addedTests: testsOfPartX,
  ownsAll: isLabBuild,
  suggest: (session, inner) =>
    session.tests.some(({ part }) => part !== "") ? suggestForLab(session) : inner,
  load: async () => (await import("./open-lab.ts")).loadedLabs,
};

function testsOfPartX(directory: string): readonly TestInfo[] {
  return planTestsIn(directory).map((name) => {
    const [part, aliasPart] = name.endsWith("2X") ? ["2X", "3X"] : ["3X", "2X"];
    const { title, servers } = scenarioOf(name)!;
    const names = {
      ...namedTest("go", name),
      part,
      aliasPart,
      alias: name.slice(0, -2) + aliasPart,
    };
    return { ...names, title, servers, onlyWhenNamed: true, isBeyond: true };
  });
}
