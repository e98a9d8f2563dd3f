import { type AnyNode, type Class, type Expression, parse } from "acorn";

/**
 * Reports whether a bundle has no module-level state, so that all servers can share one evaluation.
 * Otherwise the bundle is evaluated for each server. A run then takes 1.5 times as long, because V8
 * optimises the code separately for the classes of each evaluation.
 *
 * A bundle without state has only these at its top level: functions, classes without static fields,
 * literals, flat records of literals, and imports of Node's modules. No code assigns to them, and
 * only properties of the records are read. Anything else is treated as state.
 */
export function isStateless(code: string): boolean {
  try {
    new TopLevel(code);
    return true;
  } catch {
    // The error is `Stateful`, or acorn's for syntax that only V8 can parse.
    return false;
  }
}

class Stateful extends Error {}

type Kind = "function" | "literal" | "record" | "import";

class TopLevel {
  readonly #code: string;
  readonly #kinds = new Map<string, Kind>();

  constructor(code: string) {
    this.#code = code;
    const { body } = parse(code, { ecmaVersion: "latest", allowReturnOutsideFunction: true });
    // esbuild's helpers precede the first file, which begins with a comment with its name.
    const firstFile = code.search(/^\/\/ /m);
    const statements = body.filter(({ start }) => start > firstFile);
    for (const statement of statements) this.#declare(statement);
    for (const statement of statements) this.#checkFunctionsOf(statement);
  }

  #declare(statement: AnyNode): void {
    if (statement.type === "VariableDeclaration") {
      for (const { id, init } of statement.declarations) this.#name(id, this.#kindOf(init));
    } else if (isFunction(statement)) this.#name(statement.id, "function");
    else if (isClass(statement)) this.#name(statement.id, kindOfClass(statement));
    else if (!exportsOfBundle.test(this.#textOf(statement))) throw new Stateful();
  }

  #name(id: AnyNode | null | undefined, kind: Kind): void {
    if (id?.type !== "Identifier" || this.#kinds.has(id.name)) throw new Stateful();
    this.#kinds.set(id.name, kind);
  }

  #kindOf(init: Expression | null | undefined): Kind {
    if (!init || this.#isLiteral(init)) return "literal";
    if (isFunction(init)) return "function";
    if (isClass(init)) return kindOfClass(init);
    const text = this.#textOf(init);
    if (nodeModuleImport.test(text)) return "import";
    if (enumeration.test(text) || this.#isRecord(init)) return "record";
    throw new Stateful();
  }

  #textOf({ start, end }: AnyNode): string {
    return this.#code.slice(start, end);
  }

  #isLiteral(node: AnyNode | null): boolean {
    switch (node?.type) {
      case "Literal":
        return !("regex" in node);
      case "Identifier":
        return this.#kinds.get(node.name) === "literal" || node.name === "Infinity";
      case "UnaryExpression":
        return this.#isLiteral(node.argument);
      case "BinaryExpression":
        return this.#isLiteral(node.left) && this.#isLiteral(node.right);
      case "TemplateLiteral":
        return node.expressions.every((part) => this.#isLiteral(part));
      default:
        return false;
    }
  }

  #isRecord(node: Expression): boolean {
    if (node.type === "ArrayExpression")
      return node.elements.every((part) => this.#isLiteral(part));
    return (
      node.type === "ObjectExpression" &&
      node.properties.every((part) => part.type === "Property" && this.#isLiteral(part.value))
    );
  }

  #checkFunctionsOf(statement: AnyNode): void {
    const parts =
      statement.type === "VariableDeclaration"
        ? statement.declarations.flatMap(({ init }) => init ?? [])
        : [statement];
    for (const part of parts) if (isFunction(part) || isClass(part)) this.#check(part);
  }

  /**
   * No scope analysis is needed, because esbuild renames variables so that none shadows another.
   */
  #check(node: AnyNode): void {
    const written = assignmentTargets(node).some(
      (target) => this.#kinds.has(rootOf(target)) || /\.constructor\b/.test(this.#textOf(target)),
    );
    const used = node.type === "Identifier" && this.#kinds.get(node.name) === "record";
    const called =
      node.type === "CallExpression" && this.#kinds.get(rootOf(node.callee)) === "record";
    if (written || used || called) throw new Stateful();
    const read = readObject(node);
    for (const child of childrenOf(node))
      if (child !== read || child.type !== "Identifier") this.#check(child);
  }
}

/** Match the code that esbuild writes for exports, imports and enums. */
const exportsOfBundle = /^(__export\(|module\.exports = __toCommonJS\(|0 && \()/;
const nodeModuleImport = /^(__toESM\()?require\("[\w:/]+"\)/;
const enumeration = /^\(\((\w+)\) => \{\n[\s\S]*\n *return \1;\n *\}\)\(\w+ \|\| \{\}\)$/;

function isClass(node: AnyNode) {
  return node.type === "ClassDeclaration" || node.type === "ClassExpression";
}

/** Throws Stateful for static fields, and for static getters, which can replace themselves. */
function kindOfClass({ superClass, body }: Class): Kind {
  const hasState = body.body.some((member) =>
    member.type !== "MethodDefinition"
      ? member.type === "StaticBlock" || member.static
      : member.static && member.kind !== "method",
  );
  if (hasState || (superClass && rootOf(superClass) === "")) throw new Stateful();
  return "function";
}

/**
 * Returns the object whose properties are read: `limits` in `limits.min` and `{ min } = limits`.
 */
function readObject(node: AnyNode): AnyNode | null | undefined {
  if (node.type === "MemberExpression") return node.object;
  const isDestructured = node.type === "VariableDeclarator" && node.id.type === "ObjectPattern";
  return isDestructured ? node.init : undefined;
}

/** Returns the variables and properties that a node assigns to. */
function assignmentTargets(node: AnyNode): readonly AnyNode[] {
  switch (node.type) {
    case "AssignmentExpression":
    case "ForInStatement":
    case "ForOfStatement":
      return leavesOf(node.left);
    case "UpdateExpression":
      return [node.argument];
    case "UnaryExpression":
      return node.operator === "delete" ? [node.argument] : [];
    default:
      return [];
  }
}

/** Returns the variables and properties in a pattern. */
function leavesOf(pattern: AnyNode): readonly AnyNode[] {
  switch (pattern.type) {
    case "ObjectPattern":
      return pattern.properties.flatMap((part) =>
        leavesOf(part.type === "Property" ? part.value : part),
      );
    case "ArrayPattern":
      return pattern.elements.flatMap((part) => (part ? leavesOf(part) : []));
    case "AssignmentPattern":
      return leavesOf(pattern.left);
    case "RestElement":
      return leavesOf(pattern.argument);
    default:
      return [pattern];
  }
}

/**
 * Returns the root identifier of an expression, such as `log` in `log.entries[0].term`; "" if there
 * is none.
 */
function rootOf(node: AnyNode): string {
  if (node.type === "MemberExpression") return rootOf(node.object);
  return node.type === "Identifier" ? node.name : "";
}

export function isFunction(
  node: AnyNode,
): node is Extract<AnyNode, { readonly body: unknown; readonly params: unknown }> {
  return (
    node.type === "FunctionDeclaration" ||
    node.type === "FunctionExpression" ||
    node.type === "ArrowFunctionExpression"
  );
}

/** Returns the child nodes, without labels and names of properties. */
export function childrenOf(node: AnyNode): AnyNode[] {
  const isComputed = "computed" in node && node.computed;
  const children: AnyNode[] = [];
  // A plain loop, because this runs on every start with --raft and array methods take four times as
  // long.
  for (const [key, value] of Object.entries(node)) {
    if (typeof value !== "object" || key === "label") continue;
    if ((key === "key" || key === "property") && !isComputed) continue;
    if (Array.isArray(value)) children.push(...value.filter(isNode));
    else if (isNode(value)) children.push(value);
  }
  return children;
}

function isNode(value: unknown): value is AnyNode {
  return Boolean((value as AnyNode | null)?.type);
}
