// Finds the Rafts and services that a command without --raft or --kv means. It runs none of them.
import { relative } from "node:path";
import type { Candidate, CodeSearch, FoundCode } from "@raft-stress/runner";
import { selectTests } from "@raft-stress/runner/jobs";
import { attempt } from "@raft-stress/system/attempt";
import { readOrEmpty } from "@raft-stress/system/files";
import { withSlashes } from "@raft-stress/system/paths";
import { originalsOf } from "./loading/built-files.ts";

const scriptFile = /(?<!\.d|\.test|\.spec)\.[cm]?[jt]sx?$/;

function exportsName(text: string, name: string): boolean {
  const declared = `^\\s*export\\s+(?:default\\s+)?(?:async\\s+)?(?:function|const|let|var)\\s+`;
  const listed = `^\\s*(?:export|module\\.exports\\s*=)\\s*\\{[^}]*\\b`;
  const assigned = `^\\s*(?:(?:module\\.)?exports\\.|export default |module\\.exports\\s*=\\s*)`;
  return new RegExp(`(?:${declared}|${listed}|${assigned})${name}\\b`, "m").test(text);
}

function optionFor(file: string): Candidate["option"] | undefined {
  const text = readOrEmpty(file);
  const exports = (name: string) => text.includes(name) && exportsName(text, name);
  if (exports("makeRaft")) return "raft";
  if (/^export default\b/m.test(text) && /\b(?:MakeRaft|RaftEnv)\b/.test(text)) return "raft";
  return ["makeClerk", "makeVersionedClerk", "makeRsm"].some(exports) ? "kv" : undefined;
}

export async function nearbyScripts({
  files,
  root,
  cwd,
  patterns,
}: CodeSearch): Promise<FoundCode> {
  const all = files
    .filter((file) => scriptFile.test(file))
    .flatMap((file) => {
      const option = optionFor(file);
      // The source is tested, and not its build.
      if (option === undefined || originalsOf(file).length > 0) return [];
      const path = withSlashes(relative(cwd, file));
      return { option, paths: [path], isInRoot: !/[\\/]/.test(relative(root, file)) };
    });
  if (all.length === 0) return { all, fitting: [] };
  const { catalogue } = await import("./catalogue.ts");
  const tests = attempt(() => selectTests(patterns, catalogue).tests) ?? [];
  const usesService = patterns.length === 0 || tests.some(({ edition }) => edition !== undefined);
  const fitting = all.filter(
    ({ option }) => tests.length > 0 && (option === "raft" || usesService),
  );
  const nearest = fitting.filter(({ isInRoot }) => isInRoot);
  return { all, fitting: nearest.length > 0 ? nearest : fitting };
}
