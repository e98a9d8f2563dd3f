// `go test` also compiles and vets the packages in which it runs no test.
import { relative } from "node:path";
import { go, goSettings } from "@raft-stress/engine/build/go-tool";
import { vetFindings } from "@raft-stress/engine/build/vet";
import type { OpenRequest } from "@raft-stress/runner";
import { groupBy } from "@raft-stress/system/groups";
import { withSlashes } from "@raft-stress/system/paths";
import { rethrowGoError, tagFlags } from "./go-package.ts";
import { moduleRoot } from "./modules.ts";

/** Withholds a pass if `go test` would fail in one of these directories. */
export async function checkUnselected(opened: OpenRequest, directories: readonly string[]) {
  const { tags, vet } = opened.options;
  for (const [root, all] of groupBy(directories, moduleRoot)) {
    const packages = all.map((each) => `./${withSlashes(relative(root, each))}`);
    const args = [...tagFlags(tags), ...packages];
    const settings = await goSettings(root).catch(rethrowGoError);
    const findings = vet ? await vetFindings(root, args, settings) : undefined;
    // Vet needs the types of a package, so it also finds almost all that the compiler would.
    if (findings === "" && settings.flags.get("vet") !== "off") continue;
    const errors = await compilerErrors(root, args);
    if (errors === "") reportFindings(opened, findings ?? "");
    else opened.warn(`a package without selected tests does not compile:\n${errors}`, "omission");
  }
}

/** Compiles packages and their tests, and links nothing. */
async function compilerErrors(directory: string, args: readonly string[]): Promise<string> {
  const list = ["list", "-test", "-export", "-json=false", "-f", "{{/* nothing */}}"];
  const { exitCode, all } = await go(directory, [...list, ...args]).catch(rethrowGoError);
  return exitCode === 0 ? "" : all.trim();
}

/** Prints the findings of `go vet`, and withholds a pass. `label` names their package. */
export function reportFindings(opened: OpenRequest, findings: string, label = ""): void {
  if (findings === "" || !opened.options.vet) return;
  opened.facts.add({ kind: "vetFindings", runs: 0 });
  opened.output.notify(findings);
  const advice = "the tests run, but the command cannot pass without -vet=off";
  opened.warn(`${label}go test fails on the findings of go vet; ${advice}`, "omission");
}
