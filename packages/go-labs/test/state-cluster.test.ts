import { expect, it } from "vitest";
import { checkCluster } from "../../go/src/raft/observer/test-checks.ts";
import { formed } from "../../go/test/support/written-states.ts";
import { checkedLabCluster } from "../src/state-cluster.ts";

it("checks a lab only until a request of a killed server arrives", () => {
  const run = formed();
  const arrival = run.reports.all.length;
  run.elect(1, 2, 2).restart(1, { term: 1, vote: 0, log: [1] });
  for (const [engineEvent, report] of run.reports.all.entries())
    Object.assign(report, { engineEvent });
  const check = (event?: number) =>
    checkCluster(checkedLabCluster({ states: run.reports } as never, [3], event), []);
  expect(check()).toMatchObject({ violation: { property: "Stable Storage" } });
  expect(check(arrival)).toMatchObject({ type: "checked", violation: undefined });
});
