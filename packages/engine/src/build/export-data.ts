// Asks the go tool for what the hooks need to know the type of every expression.
import { join } from "node:path";
import { CannotCompile, go } from "./go-tool.ts";
import type { HookedPackage } from "./hooks.ts";
import type { BuildTarget } from "./target.ts";

/** The names of these fields are part of the protocol with hooks/recorder.go. */
interface ExportData {
  /** The paths of the sources that build constraints do not leave out. */
  readonly files: Readonly<Record<string, true>>;
  /** By import path, the compiled packages that have no hooks. */
  readonly exports: Readonly<Record<string, string>>;
}

interface ListedBinary {
  readonly target: BuildTarget;
  readonly directory: string;
  readonly program?: readonly string[];
}

const sourceColumns = ["Go", "Cgo"].map((kind) => `{{range .${kind}Files}}\t{{.}}{{end}}`).join("");

/**
 * With the overlay of the standard library, the packages are in Go's cache already, because the
 * binary without hooks has been built. Throws CannotCompile.
 */
export async function exportDataFor(
  { target, directory, program = ["-test", "."] }: ListedBinary,
  hooked: readonly HookedPackage[],
  overlayFile: string,
): Promise<ExportData> {
  const list = async (format: string, args: readonly string[]) => {
    const flags = ["-e", "-json=false", "-overlay", overlayFile, ...target.flags, "-f", format];
    const result = await go(directory, ["list", ...flags, ...args], target.environment);
    if (result.exitCode !== 0) throw new CannotCompile(result.all);
    return result.stdout.split("\n").map((line) => line.split("\t"));
  };
  const files: Record<string, true> = {};
  const imports = new Set(["runtime"]);
  const format = `{{.Dir}}\t{{join .Imports ","}}${sourceColumns}`;
  for (const [listed = "", imported = "", ...names] of await list(format, ["-deps", ...program])) {
    if (!hooked.some((each) => each.directory === listed)) continue;
    for (const name of names) files[join(listed, name)] = true;
    // A package that is compiled again for the tests is listed as "raft [raft.test]".
    for (const path of imported.split(",")) imports.add(path.replace(/ \[.*\]$/, ""));
  }
  const isHooked = (path: string) =>
    hooked.some(({ importPath }) => path === importPath || path === `${importPath}_test`);
  const others = [...imports].filter((path) => path !== "" && path !== "C" && !isHooked(path));
  const exported = await list("{{.ImportPath}}\t{{.Export}}", ["-export", ...others]);
  return { files, exports: Object.fromEntries(exported) };
}
