// Checks that the pages of the manual refer to what exists.
import { existsSync, readFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { expect, it } from "vitest";
import { findPage } from "../../src/terminal/manual.ts";
import { docs, tutorials } from "../support/manual.ts";
import { fileOf } from "../support/rafts.ts";

const packages = [
  "checks",
  "cli",
  "engine",
  "go",
  "go-labs",
  "go-servers",
  "harness",
  "raft",
  "results",
  "timeline",
].map((name) => `packages/${name}`);
const readmes = [".", "examples", ...packages];
const pages = [
  ...docs,
  ...tutorials,
  ...["README", "leads", "public-code", "credits"].map((name) => `bench/${name}.md`),
  ...readmes.map((folder) => `${folder}/README.md`),
  ...["ARCHITECTURE.md", "CHANGELOG.md", "CONTRIBUTING.md"],
];

/** Returns the anchors that GitHub gives the headings of a page. */
function anchorsOf(file: string): string[] {
  return [...readFileSync(file, "utf8").matchAll(/^#+ (.*)/gm)].map(([, heading]) =>
    heading!
      .toLowerCase()
      .replace(/[^\w -]/g, "")
      .replaceAll(" ", "-"),
  );
}

it.each(pages)("the links of %s lead to files and headings", (page) => {
  const file = fileOf(page);
  const text = readFileSync(file, "utf8").replace(/^```.*?^```/gms, "");
  const broken = [...text.matchAll(/\]\((?!https?:)([^)#]*)(?:#([^)]*))?\)/g)].filter(
    ([, path, anchor]) => {
      const target = path === "" ? file : join(dirname(file), path!);
      return !existsSync(target) || (anchor !== undefined && !anchorsOf(target).includes(anchor));
    },
  );
  expect(broken.map(([link]) => link)).toEqual([]);
});

it("the index names each page, and the README names the index", () => {
  const index = readFileSync(fileOf("docs/README.md"), "utf8");
  const unlisted = docs.filter((page) => !index.includes(`](${page.replace("docs/", "")})`));
  expect(unlisted).toEqual(["docs/README.md"]);
  expect(readFileSync(fileOf("README.md"), "utf8")).toContain("](docs/README.md)");
});

it("help finds each page by its name, with or without its directory", () => {
  for (const page of docs.filter((each) => each !== "docs/README.md")) {
    const name = basename(page, ".md");
    const withoutDirectory = [name, `${name}.md#part`, `docs/${name}.md`, `../docs/${name}.md`];
    for (const topic of [...withoutDirectory, page, page.replace("docs", "..")])
      expect(findPage(topic), topic).toBe(fileOf(page));
  }
  expect(findPage("../../README.md")).toBe(fileOf("README.md"));
});
