import { readFileSync } from "node:fs";
import { SourceMap } from "node:module";
import { fileURLToPath } from "node:url";
import type { UnreachedCode } from "@raft-stress/runner/results";
import { builtFile } from "@raft-stress/system/installation";
import { type AnyNode, getLineInfo, type Identifier, parse } from "acorn";
import type { BundledRaft } from "../loading/load.ts";
import { scriptPrefix } from "../loading/load.ts";
import { childrenOf, isFunction } from "../loading/stateless.ts";

export interface Unreached extends UnreachedCode {
  /** The offset in the bundle. */
  readonly offset: number;
  /** Whether it is inside an RPC handler. */
  readonly isInHandler: boolean;
}

/** The characters of a bundle that have been executed. */
export class ReachedCharacters {
  readonly #reached: Uint8Array;
  readonly #prefix: number;

  constructor({ code, strict }: BundledRaft) {
    this.#reached = new Uint8Array(code.length);
    this.#prefix = scriptPrefix(strict).length;
  }

  add(edges: readonly number[]): void {
    for (let i = 0; i < edges.length; i += 2) {
      const from = Math.max(0, edges[i]! - this.#prefix);
      this.#reached.fill(1, from, Math.max(0, (edges[i + 1] ?? Infinity) - this.#prefix));
    }
  }

  has(offset: number): boolean {
    return this.#reached[offset] === 1;
  }
}

interface EnclosingFunction {
  readonly functionName: string;
  readonly isInHandler: boolean;
}

/** Matches the usual names of handlers for the RPCs of the paper. */
const handlerName = /append|vote|snapshot|install|heartbeat/i;

/** Prefixes of the statements that esbuild generates for exports. */
const exportCode = ["__export(", "0 && (module.exports = "];

/** Returns the user's code that was not executed. Branches and handlers come first. */
export function findUnreached(bundle: BundledRaft, reached: ReachedCharacters): Unreached[] {
  const map = new SourceMap(JSON.parse(bundle.map));
  const textOf = new Map<string, readonly string[]>();
  const firstFile = bundle.code.search(/^\/\/ /m);
  const originalPosition = (offset: number) => {
    const { line, column } = getLineInfo(bundle.code, offset);
    const found = map.findEntry(line - 1, column);
    return "originalSource" in found ? found : undefined;
  };
  const found: Unreached[] = [];
  const report = (start: number, end: number, isBranch: boolean, enclosing: EnclosingFunction) => {
    const [first, last] = [originalPosition(start), originalPosition(end - 1)];
    if (first === undefined || !isUserSource(first.originalSource)) return;
    const file = first.originalSource;
    if (!textOf.has(file)) textOf.set(file, readFileSync(file, "utf8").split("\n"));
    const text = textOf.get(file)![first.originalLine]?.trim() ?? "";
    // Skip the code that esbuild adds.
    if (start < firstFile || !/\w/.test(text)) return;
    found.push({
      offset: start,
      file,
      line: first.originalLine + 1,
      lastLine: Math.max(first.originalLine, last?.originalLine ?? 0) + 1,
      text,
      isBranch,
      ...enclosing,
    });
  };
  const visit = (node: AnyNode, enclosing: EnclosingFunction): void => {
    // Skip what esbuild adds for the exports: functions, and an assignment that is never executed.
    if (exportCode.some((code) => bundle.code.startsWith(code, node.start))) return;
    if (isFunction(node) && !reached.has(node.body.start)) {
      report(node.start, node.end, false, enclosing);
      return;
    }
    // Adjacent statements that were not executed are reported together.
    let skipped: { start: number; end: number } | undefined;
    const endSkipped = () => {
      if (skipped !== undefined) report(skipped.start, skipped.end, true, enclosing);
      skipped = undefined;
    };
    for (const child of childrenOf(node)) {
      if (mayBeSkipped(node, child) && !reached.has(child.start)) {
        skipped = { start: skipped?.start ?? child.start, end: child.end };
      } else {
        endSkipped();
        visit(child, isFunction(child) ? enclosingFunction(node, child, enclosing) : enclosing);
      }
    }
    endSkipped();
  };
  const program = parse(bundle.code, { ecmaVersion: "latest", allowReturnOutsideFunction: true });
  visit(program, { functionName: "", isInHandler: false });
  return found.toSorted((a, b) => priority(b) - priority(a) || a.offset - b.offset);
}

/** Reports whether a node may be skipped while its parent runs. */
function mayBeSkipped(parent: AnyNode, node: AnyNode): boolean {
  if (parent.type === "ConditionalExpression") return node !== parent.test;
  // A default after ?? is not reported, because it often exists only for the type checker.
  if (parent.type === "LogicalExpression") return node === parent.right && parent.operator !== "??";
  return node.type.endsWith("Statement") || node.type === "VariableDeclaration";
}

/** Names a function by its own name, or by the method, property or variable that holds it. */
function enclosingFunction(
  parent: AnyNode,
  node: AnyNode,
  { functionName, isInHandler }: EnclosingFunction,
): EnclosingFunction {
  const named = [
    "id" in node ? node.id : undefined,
    "key" in parent ? parent.key : undefined,
    "id" in parent ? parent.id : undefined,
  ].find((name): name is Identifier => name?.type === "Identifier");
  return {
    functionName: named?.name ?? functionName,
    isInHandler: isInHandler || handlerName.test(named?.name ?? ""),
  };
}

function priority({ isBranch, isInHandler }: Unreached): number {
  return (isBranch ? 2 : 0) + (isInHandler ? 1 : 0);
}

/** The packages that a user's file may import from raft-stress itself. */
const ownPackages = ["raft", "kv"].map((name) => fileURLToPath(builtFile(name, "..")));

/** Reports whether a source is the user's, and not that of a library or of raft-stress. */
function isUserSource(source: string): boolean {
  const isOwn = ownPackages.some((directory) => source.startsWith(directory));
  return !isOwn && !source.includes("/node_modules/");
}
