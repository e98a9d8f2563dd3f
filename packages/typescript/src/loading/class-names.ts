import { type AnyNode, parse } from "acorn";
import { childrenOf } from "./stateless.ts";

/**
 * esbuild emits a class that refers to itself as `var Vote = class _Vote`. This restores the
 * original name in stack traces and in `constructor.name`. The underscore is replaced with a space
 * to preserve column numbers.
 */
export function withClassNames(code: string): string {
  if (!code.includes(" = class _")) return code;
  let program: AnyNode;
  try {
    program = parse(code, { ecmaVersion: "latest", allowReturnOutsideFunction: true });
  } catch {
    // The code uses syntax that only V8 can parse. Leave it unchanged: the classes still work with
    // underscores in their names.
    return code;
  }
  const characters = code.split("");
  for (const node of nodesIn(program))
    for (const { start } of innerNames(node)) characters[start] = " ";
  return characters.join("");
}

function nodesIn(node: AnyNode): readonly AnyNode[] {
  const nodes = [node];
  // The loop also visits the nodes that it appends.
  for (const each of nodes) for (const child of childrenOf(each)) nodes.push(child);
  return nodes;
}

/** Returns the identifiers `_Vote` in `Vote = class _Vote`; none if renaming them is unsafe. */
function innerNames(node: AnyNode): readonly AnyNode[] {
  if (node.type !== "VariableDeclarator" || node.id.type !== "Identifier") return [];
  const [name, inner] = [node.id.name, `_${node.id.name}`];
  if (node.init?.type !== "ClassExpression" || node.init.id?.name !== inner) return [];
  const nodes = nodesIn(node.init);
  const isNamed = (text: string) => (each: AnyNode) =>
    each.type === "Identifier" && each.name === text;
  // Renaming is unsafe if the class contains the shorthand `{ _Vote }` or another `Vote`, as one
  // written by the user might.
  const isKey = (each: AnyNode) =>
    each.type === "Property" && each.shorthand && isNamed(inner)(each.key);
  return nodes.some(isKey) || nodes.some(isNamed(name)) ? [] : nodes.filter(isNamed(inner));
}
