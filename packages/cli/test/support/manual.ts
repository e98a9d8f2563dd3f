import { readdirSync } from "node:fs";
import { fileOf } from "./rafts.ts";

/** The paths of the manual's pages from the root of the repository, with forward slashes. */
export const docs = readdirSync(fileOf("docs"), { recursive: true, encoding: "utf8" })
  .filter((name) => name.endsWith(".md"))
  .map((name) => `docs/${name.replaceAll("\\", "/")}`);

export const tutorials = ["your-own-raft", "key-value"].map(
  (name) => `examples/tutorials/${name}.md`,
);
