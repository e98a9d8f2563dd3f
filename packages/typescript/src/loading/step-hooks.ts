// Inserts the calls of `Frame` (harness/src/fields/frames.ts) into the user's functions.
import type { StepSite } from "@raft-stress/harness";
import { shownPath } from "@raft-stress/results";
import type { AnyNode, Identifier, MemberExpression } from "acorn";
import type { SourceEdits } from "./source-edits.ts";
import { childrenOf, isFunction } from "./stateless.ts";
import { declaredBy, functionNameOf, targetsIn, type Variables } from "./variables.ts";

/** The global variable that holds the recorder. */
export const recorderName = "__raftStressTimeline";
const frame = "__raftStressFrame";

const comparison = /^(?:[<>]=?|[=!]==?)$/;
const isLoop = ({ type }: AnyNode) => /^(?:For|While|DoWhile)/.test(type);
const isStatement = ({ type }: AnyNode) => /Statement$|Declaration$|^SwitchCase$/.test(type);
/** These statements do nothing themselves, so they get no hook. */
const container = /^(?:Block|Empty|Try|Labeled)Statement$|^FunctionDeclaration$/;
/** Compilers name their temporary variables like this. */
const isTemporary = ({ name }: Identifier) => /^_[a-z]\d*$|^import_/.test(name);

/** esbuild does not map a parenthesis, which would get an earlier line, or none at all. */
export function firstOperandOf(node: AnyNode): AnyNode {
  if (node.type === "ParenthesizedExpression") return firstOperandOf(node.expression);
  if (node.type === "ConditionalExpression") return firstOperandOf(node.test);
  const hasLeft = node.type === "BinaryExpression" || node.type === "LogicalExpression";
  return hasLeft ? firstOperandOf(node.left) : node;
}

export class StepHooks {
  readonly #edits: SourceEdits;
  readonly #sites: StepSite[];
  /** The nodes around the one that is being visited, innermost last. */
  readonly #ancestors: readonly AnyNode[];
  /** The functions that have a frame. */
  readonly #hooked = new Set<AnyNode>();

  constructor(edits: SourceEdits, sites: StepSite[], ancestors: readonly AnyNode[]) {
    this.#edits = edits;
    this.#sites = sites;
    this.#ancestors = ancestors;
  }

  /** Must be called for a node before its other hooks are inserted, and before its children. */
  visit(node: AnyNode, variables: Variables): void {
    if (this.#edits.sourceOf(firstOperandOf(node).loc!.start) === undefined) return;
    if (this.#hasFrame(node)) {
      if (isStatement(node)) this.#hookStatement(node, variables);
      else this.#hookExpression(node, variables);
    }
    if (isFunction(node)) this.#hookFunction(node, variables);
  }

  /** Reports whether a node is in a hooked body, unlike parameters and initial values of fields. */
  #hasFrame(node: AnyNode): boolean {
    const at = this.#ancestors.findLastIndex((it) => isFunction(it) || it.type === "ClassBody");
    const owner = this.#ancestors[at];
    return this.#hooked.has(owner!) && isFunction(owner!) && node.start >= owner.body.start;
  }

  #hookFunction(node: Extract<AnyNode, { params: unknown }>, variables: Variables): void {
    const { body } = node;
    const first = body.type === "BlockStatement" && body.body.find((it) => !("directive" in it));
    if (first === undefined) return;
    this.#hooked.add(node);
    const name = functionNameOf(node, this.#ancestors.at(-1)!, this.#edits.code) ?? "";
    const source = {
      name: this.#edits.originalNames.get(name) ?? name,
      file: shownPath(this.#edits.sourceOf(node.loc!.start)!.originalSource),
      line: this.#lineOf(node),
      lastLine: this.#lastLineOf(node),
    };
    const args = this.#withValues(node, declaredBy(node), { function: source });
    const begin = `const ${frame} = ${recorderName}.calls.enter(${args}); try {`;
    const end = `} catch (error) { throw ${frame}.throws(error) } finally { ${frame}.leave() }`;
    if (first) this.#edits.surround({ start: first.start, end: body.end - 1 }, begin, end);
    else {
      const returns = `return ${frame}.returns(${this.#site(body)}, (`;
      const statement = this.#statementHook(body, variables);
      const shortcut = this.#shortcutOf(node);
      this.#edits.surround(body, `{${shortcut}${begin} ${statement} ${returns}`, `))${end}}`);
    }
  }

  /**
   * A callback that only reads may run for each entry of a long log in every event. While no step
   * is recorded, it therefore returns a copy of its expression that has no hooks.
   */
  #shortcutOf({ body }: Extract<AnyNode, { params: unknown }>): string {
    const text = this.#edits.code.slice(body.start, body.end);
    if (text.includes("\n") || !onlyReads(body)) return "";
    return `if (!${recorderName}.isOn) return (${text}); `;
  }

  #hookStatement(node: AnyNode, variables: Variables): void {
    const parent = this.#ancestors.at(-1)!;
    const isBody = "body" in parent && parent.body === node;
    if ((isLoop(parent) && !isBody) || "directive" in node) return;
    if (isLoop(parent)) this.#hookRound(parent, node);
    if (parent.type === "CatchClause") {
      const caught = this.#assignedHook(parent, declaredBy(parent));
      this.#edits.insert(node.start + 1, `${this.#statementHook(parent, variables)} ${caught}`);
    }
    if (node.type === "SwitchCase") {
      const [first] = node.consequent;
      if (first) this.#edits.insert(first.start, this.#statementHook(node, variables));
    }
    if (node.type === "SwitchCase" || container.test(node.type)) return;
    // The hook goes before a label, because nothing may come between a loop and its label.
    const whole = parent.type === "LabeledStatement" ? parent : node;
    const owner = this.#ancestors.at(whole === node ? -1 : -2)!;
    const isInList = owner.type === "BlockStatement" || owner.type === "SwitchCase";
    const declared = node.type === "VariableDeclaration" ? targetsIn(node) : [];
    const before = (isInList ? "" : "{") + this.#statementHook(node, variables);
    const after = this.#assignedHook(node, declared as Identifier[]) + (isInList ? "" : "}");
    this.#edits.surround(whole, before, after);
    if (node.type === "SwitchStatement") {
      const names = [this.#edits.textOf(node.discriminant)];
      this.#wrap(node.discriminant, "assigned", this.#site(node, { names }));
    } else if (node.type === "ReturnStatement") {
      const site = this.#site(node, { source: this.#oneLine(node) });
      if (node.argument) this.#wrap(node.argument, "returns", site);
      else this.#edits.insert(node.start + "return".length, ` ${frame}.returns(${site})`);
    } else if (node.type === "ForOfStatement" && node.await) this.#wrap(node.right, "suspends");
  }

  #hookRound(loop: AnyNode, body: AnyNode): void {
    const lastLine = this.#lastLineOf(loop);
    const hook = `${frame}.round(${this.#withValues(loop, declaredBy(loop), { lastLine })});`;
    if (loop.type === "ForOfStatement" && loop.await)
      this.#edits.surround(body, `{${hook} try {`, `} finally { ${frame}.suspends() }}`);
    else this.#edits.surround(body, `{${hook}`, "}");
  }

  #statementHook(node: AnyNode, variables: Variables): string {
    const header = headerOf(node);
    const names = [...new Set(header.map((it) => it.type === "Identifier" && it.name))];
    const captured = names.filter((name) => name && variables.get(name)) as string[];
    const closures = captured[0] ? `, [${captured.map((name) => variables.get(name))}]` : "";
    const { originalNames } = this.#edits;
    const site = this.#site(node, {
      lastLine: this.#lastLineOf(node, header.at(-1)),
      names: captured.map((name) => originalNames.get(name) ?? name),
      isAmbiguous: this.#isAmbiguous(node),
      ...(node.type === "SwitchCase" && { isCase: true }),
    });
    return `${frame}.statement(${site}${closures});`;
  }

  /** The headers of the loops around a statement count, because they run again without a hook. */
  #isAmbiguous(statement: AnyNode): boolean {
    const callees = [statement, ...this.#ancestors.filter(isLoop)].flatMap(calleesIn);
    const names = callees.map((it) => (it.type === "MemberExpression" ? it.property : it));
    return new Set(names.map((it) => this.#edits.textOf(it))).size < names.length;
  }

  #assignedHook(node: AnyNode, declared: readonly Identifier[]): string {
    if (declared.every(isTemporary)) return "";
    return `;${frame}.assigned(${this.#withValues(node, declared, {}, "0, ")});`;
  }

  #hookExpression(node: AnyNode, variables: Variables): void {
    const parent = this.#ancestors.at(-1)!;
    if (node.type === "BinaryExpression" && comparison.test(node.operator)) {
      const { left, right, operator } = node;
      this.#wrap(node, "condition", this.#site(node, { source: this.#oneLine(node), operator }));
      for (const side of [left, right]) this.#wrap(side, "operand");
    } else if (isTested(node, this.#ancestors))
      this.#wrap(node, "condition", this.#site(node, { source: this.#oneLine(node) }));
    if (node.type === "AwaitExpression" || node.type === "YieldExpression") {
      this.#wrap(node, "resumes");
      if (node.argument) this.#wrap(node.argument, "suspends");
      else this.#edits.surround(node, "", ` ${frame}.suspends()`);
    } else if (node.type === "NewExpression") {
      // A promise with a timer is settled in time, so it cannot be the reason for a hang.
      const isPromise = this.#edits.textOf(node.callee) === "Promise";
      if (isPromise && !this.#edits.textOf(node).includes("setTimeout"))
        this.#wrap(node, "creates");
    } else if (node.type === "MemberExpression") this.#hookRead(node, parent);
    else if (node.type === "AssignmentExpression") this.#hookAssignment(node, node.left, variables);
    // The update of a `for` loop needs no hook, because the next round shows its variable.
    else if (node.type === "UpdateExpression" && parent.type !== "ForStatement")
      this.#hookAssignment(node, node.argument, variables);
  }

  #hookAssignment(node: AnyNode, left: AnyNode, variables: Variables): void {
    const targets = targetsIn(left);
    const isLocal = (it: AnyNode): it is Identifier =>
      it.type === "Identifier" && !variables.get(it.name);
    const locals = targets.filter(isLocal);
    if (locals.some((it) => !isTemporary(it))) {
      const [site, values] = this.#withValues(node, locals).split(/, (.*)/);
      this.#edits.surround(node, ` ${frame}.assigned(${site}, (`, `), ${values})`);
    } else if (targets[0] === left && !isLocal(left)) {
      const operator = node.type === "UpdateExpression" && !node.prefix ? node.operator : "";
      const names = [this.#oneLine(left)];
      this.#wrap(node, "assigned", this.#site(node, { names, operator, isWrite: true }));
    }
  }

  #hookRead(node: MemberExpression, parent: AnyNode): void {
    const { object, property } = node;
    const isCalled = "callee" in parent && parent.callee === node;
    const isAssigned = parent.type === "AssignmentExpression" && parent.left === node;
    // A hook would end an optional chain, or become the constructor after `new`, so both get none.
    const isInNew = this.#ancestors.some(
      (it) => it.type === "NewExpression" && it.callee.start === node.start,
    );
    const isOptional = node.optional || this.#edits.textOf(object).includes("?.");
    if (isCalled || (isAssigned && parent.operator === "=")) return;
    if (isInNew || isOptional || object.type === "Super") return;
    if (node.computed) {
      this.#wrap(object, "operand");
      this.#wrap(property, "element");
    } else {
      const name = JSON.stringify(this.#edits.code.slice(property.start, property.end));
      this.#edits.surround(object, ` ${frame}.field((`, `), ${name})`);
    }
  }

  /** Adds a site for variables, and returns the arguments of its hook. */
  #withValues(node: AnyNode, declared: readonly Identifier[], site = {}, between = ""): string {
    const shown = declared.filter((it) => !isTemporary(it));
    for (const id of shown) this.#edits.noteName(id);
    const names = shown.map((it) => this.#edits.textOf(it));
    return `${this.#site(node, { ...site, names })}, ${between}[${shown.map(({ name }) => name)}]`;
  }

  #site(node: AnyNode, site: Omit<StepSite, "line"> = {}): number {
    return this.#sites.push({ line: this.#lineOf(node), ...site }) - 1;
  }

  #wrap(node: AnyNode, method: string, site?: number): void {
    this.#edits.surround(
      node,
      ` ${frame}.${method}(${site === undefined ? "" : `${site}, `}(`,
      "))",
    );
  }

  /** A node that a compiler has added counts as the code around it. */
  #lineOf(node: AnyNode): number {
    // esbuild has no mapping for the `if` after `else`, so the line of its condition is used.
    const parent = this.#ancestors.at(-1);
    const isElseIf =
      node.type === "IfStatement" && parent?.type === "IfStatement" && parent.alternate === node;
    const first = firstOperandOf(isElseIf ? node.test : node);
    for (const each of [first, ...this.#ancestors.toReversed()]) {
      const entry = this.#edits.sourceOf(each.loc!.start);
      if (entry !== undefined) return entry.originalLine + 1;
    }
    return 1;
  }

  #lastLineOf(node: AnyNode, last = lastNodeOf(node)): number {
    const line = (this.#edits.sourceOf(last.loc!.start)?.originalLine ?? 0) + 1;
    return Math.max(line, this.#lineOf(node));
  }

  #oneLine(node: AnyNode): string {
    return this.#edits.textOf(node).replaceAll(/\s+/g, " ").replaceAll("void 0", "undefined");
  }
}

const reading =
  /^(?:Identifier|Literal|(?:Binary|Logical|Conditional|Member|Chain|This|Parenthesized)Expr)/;

function onlyReads(node: AnyNode): boolean {
  const isUnary = node.type === "UnaryExpression" && node.operator !== "delete";
  return (isUnary || reading.test(node.type)) && childrenOf(node).every(onlyReads);
}

const inOrder = (node: AnyNode) => childrenOf(node).sort((a, b) => a.start - b.start);

function lastNodeOf(node: AnyNode): AnyNode {
  const last = inOrder(node).at(-1);
  return last ? lastNodeOf(last) : node;
}

/** Returns what a node calls outside of the statements and functions within it. */
function calleesIn(node: AnyNode): readonly AnyNode[] {
  const isOwn = (it: AnyNode) =>
    it.type === "VariableDeclaration" ? isLoop(node) : !isStatement(it) && !isFunction(it);
  const inner = childrenOf(node).filter(isOwn).flatMap(calleesIn);
  return "callee" in node ? [node.callee, ...inner] : inner;
}

/** Returns a node and those within it, up to the first statement or block that it contains. */
function headerOf(root: AnyNode): readonly AnyNode[] {
  const found: AnyNode[] = [];
  const visit = (node: AnyNode): boolean => {
    const isBody = isStatement(node) && !(isLoop(root) && node.type === "VariableDeclaration");
    if (node !== root && (isBody || node.type === "ClassBody")) return false;
    found.push(node);
    return inOrder(node).every(visit);
  };
  visit(root);
  return found;
}

/** Reports whether the truth of a node decides what runs next, and its parts do not say it. */
export function isTested(node: AnyNode, ancestors: readonly AnyNode[]): boolean {
  const isLogical = (it: AnyNode) => it.type === "LogicalExpression" && it.operator !== "??";
  if (isLogical(node) || node.type === "ParenthesizedExpression" || node.type === "Literal")
    return false;
  for (let inner: AnyNode = node, i = ancestors.length - 1; ; inner = ancestors[i--]!) {
    const outer = ancestors[i]!;
    if (isLogical(outer) && "left" in outer && outer.left === inner) return true;
    if (!isLogical(outer) && outer.type !== "ParenthesizedExpression")
      return "test" in outer && outer.test === inner && outer.type !== "SwitchCase";
  }
}
