const { replicate } = require("./faults.cjs");

jest.retryTimes(Number(process.env.RETRIES ?? 0), { logErrorsBeforeRetry: true });

describe("ledger", () => {
  test("elects", () => {});
  test("replicates", () => replicate());
  test.skip("snapshots", () => {});
  test.todo("compacts");
});
