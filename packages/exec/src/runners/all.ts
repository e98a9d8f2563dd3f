import { cargo, nextest } from "./cargo.ts";
import { ctest, googleTest } from "./ctest.ts";
import { goTest } from "./go-test.ts";
import { gotestsum } from "./gotestsum.ts";
import { jest } from "./jest.ts";
import { gradle, maven } from "./jvm.ts";
import { ava, mocha, nodeTest, tap } from "./node.ts";
import { pytest, unittest } from "./pytest.ts";
import type { Runner } from "./runner.ts";
import { make, nx, turborepo } from "./task-runners.ts";
import { vitest } from "./vitest.ts";

export const runners: readonly Runner[] = [
  ...[goTest, gotestsum, cargo, nextest, pytest, unittest, vitest, jest, mocha, nodeTest, tap],
  ...[ava, ctest, googleTest, maven, gradle, make, turborepo, nx],
];
