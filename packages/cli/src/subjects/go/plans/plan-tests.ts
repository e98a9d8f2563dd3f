import { planTestsIn } from "@raft-stress/go/plans";
import { scenarioOf } from "@raft-stress/plans";
import type { TestInfo } from "../../../jobs/select.ts";
import { namedTest } from "../../process/target.ts";
import { clusterTests } from "../cluster/select-cluster.ts";

/** Returns the tests that raft-stress adds to the package in a directory. */
export function addedTests(directory: string): readonly TestInfo[] {
  return [...testsOfPartX(directory), ...clusterTests(directory)];
}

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
