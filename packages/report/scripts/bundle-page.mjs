// Bundles the page's code and style into dist/page.html, the template that reports are made from.
import { readFileSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";

const at = (path) => fileURLToPath(new URL(`../${path}`, import.meta.url));

const { outputFiles } = await build({
  entryPoints: [at("src/page/main.tsx"), at("src/page/page.css")],
  outdir: at("dist"),
  write: false,
  bundle: true,
  minify: true,
  format: "iife",
  target: "es2022",
  logLevel: "warning",
});
const textOf = (extension) => outputFiles.find(({ path }) => path.endsWith(extension)).text.trim();
const licences = Object.entries({ Preact: "preact", Prism: "prismjs" }).map(([title, name]) => {
  const file = new URL("LICENSE", import.meta.resolve(`${name}/package.json`));
  return `This page contains ${title}.\n\n${readFileSync(file, "utf8")}`;
});
const page = readFileSync(at("src/page/page.html"), "utf8")
  .replace("<!-- licence -->", () => `<!--\n${licences.join("\n")}-->`)
  .replace("/* style */", () => textOf(".css"))
  .replace("/* code */", () => textOf(".js").replaceAll("</script", "<\\/script"));
writeFileSync(at("dist/page.html"), page);
