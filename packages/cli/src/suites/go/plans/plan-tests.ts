import { scenarioOf } from "@raft-stress/go/plans";
import type { TestInfo } from "../../../plan/select.ts";

/** Returns what is known of a test of part X; nothing for another test. */
export function planTestInfo(name: string): Partial<TestInfo> {
  const scenario = scenarioOf(name);
  if (scenario === undefined) return {};
  const [part, aliasPart] = name.endsWith("2X") ? ["2X", "3X"] : ["3X", "2X"];
  const { title, servers } = scenario;
  const alias = name.slice(0, -2) + aliasPart;
  return { part, aliasPart, alias, title, servers, onlyWhenNamed: true, isBeyond: true };
}
