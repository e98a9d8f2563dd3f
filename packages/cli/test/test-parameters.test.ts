import { afterEach, expect, it, vi } from "vitest";

const parameters = new URL("../../../scripts/test-parameters.mjs", import.meta.url);

afterEach(() => void vi.unstubAllEnvs());

function parametersWith(TEST_SCALE: string, TEST_ENGINES = "") {
  vi.stubEnv("TEST_SCALE", TEST_SCALE);
  vi.stubEnv("TEST_ENGINES", TEST_ENGINES);
  return import(`${parameters}?${TEST_SCALE}-${TEST_ENGINES}`);
}

it.each([
  ["", 2, [0, 3]],
  ["2", 4, [0, 2, 3, 5]],
  ["10", 20, [0, 1, 2, 3, 4, 5]],
])("TEST_SCALE=%s gives %i seeds for two, and widens a sample", async (scale, seeds, cases) => {
  const { scaled, sample } = await parametersWith(scale);
  expect([scaled(2), sample([0, 1, 2, 3, 4, 5], 2)]).toEqual([seeds, cases]);
});

it("refuses a value that would run no case", async () => {
  await expect(parametersWith("0")).rejects.toThrow("TEST_SCALE");
  await expect(parametersWith("1", "wsam")).rejects.toThrow("TEST_ENGINES");
});
