// Compares what is compiled for WebAssembly with what `go test` compiles on this machine. The
// native engine compiles for the machine itself.
import { readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { runnableIn } from "../arguments.ts";
import { CannotCompile, go } from "./go-tool.ts";
import type { BuildTarget, HostDifferences } from "./target.ts";

interface Listed {
  readonly importPath: string;
  readonly isOwn: boolean;
  readonly files: readonly string[];
}

const files = ["Go", "Cgo"].map((kind) => `{{range .${kind}Files}}\t{{.}}{{end}}`).join("");
const format =
  "{{if not .Standard}}{{.ImportPath}}\t{{.Dir}}\t{{with .Module}}{{not .Main}}{{end}}" +
  `${files}{{end}}`;

/** Lists the packages of the tests. Those compiled for the tests include the test files. */
async function list(
  directory: string,
  flags: readonly string[],
  environment: Readonly<Record<string, string>>,
): Promise<readonly Listed[]> {
  const args = ["list", "-e", "-deps", "-test", "-json=false", ...flags, "-f", format, "."];
  const { exitCode, stdout, all } = await go(directory, args, environment);
  if (exitCode !== 0) throw new CannotCompile(all);
  return (stdout.match(/.+/g) ?? [])
    .map((line) => line.split("\t"))
    .filter(([name]) => !name!.endsWith(".test"))
    .map(([name = "", path = "", isForeign, ...names]) => ({
      importPath: name.replace(/ \[.*\]$/, ""),
      isOwn: isForeign !== "true",
      files: names.map((file) => join(path, file)),
    }));
}

/** Returns the packages of `first` with only those files that `second` lacks. */
function onlyIn(first: readonly Listed[], second: readonly Listed[]): readonly Listed[] {
  const known = new Set(second.flatMap(({ files }) => files));
  return first
    .map((each) => ({ ...each, files: each.files.filter((file) => !known.has(file)) }))
    .filter(({ files }) => files.length > 0);
}

const ownFiles = (packages: readonly Listed[]) => [
  ...new Set(packages.filter(({ isOwn }) => isOwn).flatMap(({ files }) => files)),
];

/** Throws CannotCompile. */
export async function differencesFromHost(
  directory: string,
  { flags, environment, settings }: BuildTarget,
): Promise<HostDifferences> {
  const [host, engine] = await Promise.all([
    list(directory, flags, settings.variables),
    list(directory, flags, environment),
  ]);
  const read = (file: string) => settings.overlay.get(file) ?? readFileSync(file, "utf8");
  const [missing, added] = [onlyIn(host, engine), onlyIn(engine, host)];
  // A test file without init or TestMain cannot change what the other tests do.
  const hasOnlyTests = (file: string) =>
    file.endsWith("_test.go") && !/^func (?:init|TestMain)\(/m.test(read(file));
  const testsOf = (file: string) => (file.endsWith("_test.go") ? runnableIn(read(file)) : []);
  const missingTests = new Map(
    ownFiles(missing).flatMap((file) => testsOf(file).map((test) => [test, basename(file)])),
  );
  const mentions = (source: string, constant: string, values: readonly string[]) =>
    source.includes(`runtime.${constant}`) && values.some((value) => source.includes(`"${value}"`));
  const asksForPlatform = (source: string) =>
    mentions(source, "GOOS", [settings.system, "js"]) ||
    mentions(source, "GOARCH", [settings.architecture, "wasm"]);
  // A dependency that only one of the builds has is named through the package that imports it.
  const isInBoth = ({ importPath }: Listed) =>
    [host, engine].every((all) => all.some((each) => each.importPath === importPath));
  const dependencies = [...missing, ...added].filter((each) => !each.isOwn && isInBoth(each));
  return {
    missingTests,
    addedTests: ownFiles(added)
      .flatMap(testsOf)
      .filter((test) => !missingTests.has(test)),
    files: [...ownFiles(missing).filter((file) => !hasOnlyTests(file)), ...ownFiles(added)],
    platformChecks: ownFiles(engine).filter((file) => asksForPlatform(read(file))),
    dependencies: [...new Set(dependencies.map(({ importPath }) => importPath))],
  };
}
