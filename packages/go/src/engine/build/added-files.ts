import { readdirSync, readFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import type { Overlay } from "./overlay.ts";

/**
 * Returns the files of a folder of `runtime/` as additions to Go's library: `syscall/exec_linux.go`
 * becomes a file of package syscall. The ends of their names say which engine compiles them.
 */
export function addedFiles(folder: "library" | "real-time", goRoot: string): Overlay {
  const from = fileURLToPath(new URL(`../../../runtime/${folder}`, import.meta.url));
  const files = readdirSync(from, { encoding: "utf8", recursive: true }).toSorted();
  return new Map(
    files
      .filter((file) => file.endsWith(".go"))
      .map((file) => [
        join(goRoot, "src", dirname(file), `zz_raft_stress_${basename(file)}`),
        readFileSync(join(from, file), "utf8"),
      ]),
  );
}
