import { expect, it } from "vitest";
import { stackSites } from "../../go-output/src/sites.ts";

it.each([
  ["mock mock a_test a_test a_test", [1, 2, 3, 5]],
  ["mock mock mock a_test", [1, 2, 4]],
  ["mock a_test a_test a_test", [1, 2, 4]],
  ["mock mock mock mock", [1, 2, 3]],
])("of a stack in the files %s, shows the frames %j", (files, wanted) => {
  const frames = files
    .split(" ")
    .map((file, i) => ({ name: "example.org/a.f", file: `/a/${file}.go`, line: i + 1 }));
  expect(stackSites(frames).map(({ place }) => Number(place.split(":").at(-1)))).toEqual(wanted);
});
