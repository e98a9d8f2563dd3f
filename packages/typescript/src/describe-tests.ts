import type { KvTest, LabTest, UserTest } from "@raft-stress/harness";
import { type TestInfo, userSuite } from "@raft-stress/runner/jobs";

/**
 * Returns the Raft lab's tests in course order, then the additional fault tests, the tests for the
 * rest of the paper, and the key/value tests.
 */
export function describeTests({
  labTests,
  beyondTests,
  paperTests,
  kvTests,
}: Pick<
  typeof import("@raft-stress/harness"),
  "labTests" | "beyondTests" | "paperTests" | "kvTests"
>): readonly TestInfo[] {
  return [
    ...labTests.map((test) => describe("raft", test)),
    ...beyondTests.map((test) => describeFaultTest("beyond", test)),
    ...paperTests.map((test) => describeFaultTest("paper", test)),
    ...kvTests.map((test) => ({ ...describeKv(test), onlyWhenNamed: true })),
  ];
}

export function describeUserTest({ name, title, servers, methods, isSkipped }: UserTest): TestInfo {
  const flags = { isSkipped, ...(methods.length > 0 && { needsAll: methods }) };
  return { suite: userSuite, name, alias: name, part: "", aliasPart: "", title, servers, ...flags };
}

function describeFaultTest(suite: string, test: LabTest): TestInfo {
  return { ...describe(suite, test), onlyWhenNamed: true, isBeyond: true };
}

function describeKv(test: KvTest): TestInfo {
  const { edition, part } = test;
  // Lab 3 of the course up to 2023 became lab 4 in 2024.
  const aliasPart = edition === "kv2024" ? `4${part.slice(1)}` : part;
  return { ...describe("kv", test), edition, aliasPart, isBeyond: part.endsWith("X") };
}

function describe(
  suite: string,
  { name, alias, part, title, servers, reaches, needs }: LabTest,
): TestInfo {
  // In the course of 2024 another lab was inserted before Raft: part 2A became 3A, and so on.
  return {
    suite,
    name,
    alias,
    part,
    aliasPart: `3${part.slice(1)}`,
    title,
    servers,
    ...(reaches && { reaches }),
    ...(needs && { needs }),
  };
}
