// Finds what the nodes of a syntax tree declare and assign.
import type { AnyNode, Identifier } from "acorn";
import { childrenOf, isFunction } from "./stateless.ts";

/** By the name of each visible variable, the name of its `Closure`; undefined if it has none. */
export type Variables = ReadonlyMap<string, string | undefined>;

/** Returns the name that the bundle gives a function, or what `owner` assigns it to. */
export function functionNameOf(node: AnyNode, owner: AnyNode, code: string) {
  const [own, outer] = [node, owner] as unknown as Record<string, AnyNode | undefined>[];
  const named = own!.id ?? outer!.id ?? outer!.key ?? outer!.left;
  return named && /[\w$]+$/.exec(code.slice(named.start, named.end))?.[0];
}

/** Returns the variables and properties in a pattern such as `[a, { b = 1 }, ...this.c]`. */
export function targetsIn(node: AnyNode): readonly AnyNode[] {
  if (node.type === "Identifier" || node.type === "MemberExpression") return [node];
  if (node.type === "AssignmentPattern") return targetsIn(node.left);
  if (node.type === "VariableDeclarator") return targetsIn(node.id);
  if (node.type === "Property") return targetsIn(node.value);
  const isGroup = /Pattern$|^(?:Rest|Chain|Parenthesized|VariableDeclaration)/.test(node.type);
  return isGroup ? childrenOf(node).flatMap(targetsIn) : [];
}

/** Returns the variables that a function, block, loop or clause declares for the code within it. */
export function declaredBy(node: AnyNode): readonly Identifier[] {
  const patterns =
    "params" in node
      ? node.params
      : node.type === "CatchClause"
        ? childrenOf(node)
        : childrenOf(node).filter(({ type }) => type === "VariableDeclaration");
  return patterns.flatMap(targetsIn) as Identifier[];
}

/** Returns the variables from outside of a node that the functions within it use. */
export function capturedIn(node: AnyNode, isInFunction = false): readonly string[] {
  if (node.type === "Identifier") return isInFunction ? [node.name] : [];
  const names = childrenOf(node).flatMap((it) => capturedIn(it, isInFunction || isFunction(node)));
  const own = names.length > 0 ? declaredBy(node) : [];
  return names.filter((name) => !own.some((id) => id.name === name));
}
