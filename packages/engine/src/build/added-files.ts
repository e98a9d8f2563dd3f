import { readdirSync, readFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import type { Overlay } from "./overlay.ts";

/**
 * Returns the files of a directory in `runtime/` as additions to the standard library:
 * `syscall/exec_linux.go` becomes a file of package syscall. A file's suffix determines which
 * engine it is built for.
 */
export function addedFiles(name: "library" | "real-time", goRoot: string): Overlay {
  const sourceDirectory = fileURLToPath(new URL(`../../runtime/${name}`, import.meta.url));
  const files = readdirSync(sourceDirectory, { encoding: "utf8", recursive: true }).toSorted();
  return new Map(
    files
      .filter((file) => file.endsWith(".go"))
      .map((file) => [
        join(goRoot, "src", dirname(file), `zz_raft_stress_${basename(file)}`),
        readFileSync(join(sourceDirectory, file), "utf8"),
      ]),
  );
}
