// Inserts the calls of `TimelineRecorder` or `ServiceReader` into the user's bundle.
import { parse as parsePath } from "node:path";
import type { StepSite, WriteSite } from "@raft-stress/harness";
import { type AnyNode, type ClassBody, type Identifier, type NewExpression, parse } from "acorn";
import { privateName, type SourceEdits } from "./source-edits.ts";
import { childrenOf, isFunction } from "./stateless.ts";
import { recorderName, StepHooks } from "./step-hooks.ts";
import { capturedIn, declaredBy, functionNameOf, targetsIn, type Variables } from "./variables.ts";

/** These change only the part that their first argument names, or append it to a list. */
const keyedMethod = /^(?:push|add|set|delete)$/;
const otherMethod = /^(?:pop|shift|unshift|splice|sort|reverse|fill|copyWithin|clear)$/;
/** These change their first argument. */
const mutatingFunction = /^(?:Object|Reflect)\.(?:assign|set|(?:define|delete)Propert(?:y|ies))$/;
/** The functions that tsc, esbuild and Babel add to a file. */
const helperName = /^(?:__[a-z]\w*|_class(?:Private|Apply|Static)\w+)$/;

export const serviceReaderName = `${recorderName}Service`;

export class Instrumenter {
  readonly #edits: SourceEdits;
  readonly #sites: WriteSite[];
  readonly #steps: StepHooks | undefined;
  readonly #receiver: string;
  /** The nodes around the one that is being visited, innermost last. */
  readonly #ancestors: AnyNode[] = [];

  /** The sites are appended to the lists. Without lists, the hooks are for `ServiceReader`. */
  constructor(edits: SourceEdits, sites: WriteSite[] = [], stepSites?: StepSite[]) {
    this.#edits = edits;
    this.#sites = sites;
    this.#steps = stepSites && new StepHooks(edits, stepSites, this.#ancestors);
    this.#receiver = stepSites ? recorderName : serviceReaderName;
  }

  /** Returns the code with its hooks. Throws SyntaxError for what only V8 can parse. */
  instrument(): string {
    const options = { allowReturnOutsideFunction: true, locations: true, preserveParens: true };
    this.#visit(parse(this.#edits.code, { ecmaVersion: "latest", ...options }), new Map());
    return this.#edits.result();
  }

  #visit(node: AnyNode, outer: Variables): void {
    const { start, end } = node.loc!;
    if ("id" in node && node.id?.type === "Identifier" && helperName.test(node.id.name)) {
      for (let line = start.line; line <= end.line; line++) this.#edits.helperLines.add(line);
      return;
    }
    if ("id" in node && node.id?.type === "Identifier") this.#edits.noteName(node.id);
    this.#steps?.visit(node, outer);
    const variables = this.#declare(node, outer);
    if (node.type === "NewExpression") this.#hookWeakMap(node);
    else if (this.#edits.sourceOf(start)) this.#hook(node, variables);
    this.#ancestors.push(node);
    for (const child of childrenOf(node)) this.#visit(child, variables);
    this.#ancestors.pop();
  }

  /** Exposes the variables of a block that can outlive an event: the state of a closure. */
  #declare(node: AnyNode, outer: Variables): Variables {
    if (!/Function|Program|Block|^For|Catch|SwitchCase/.test(node.type)) return outer;
    const parent = this.#ancestors.at(-1);
    const isBody = node.type === "BlockStatement" && isFunction(parent!);
    const declared = [...(isBody ? declaredBy(parent!) : []), ...declaredBy(node)];
    if (declared.length === 0) return outer;
    const variables = new Map(outer);
    for (const { name } of declared) variables.set(name, undefined);
    for (const id of declared) this.#edits.noteName(id);
    if (node.type !== "BlockStatement" && node.type !== "Program") return variables;
    let exposed = declared.filter(
      ({ name, loc }) =>
        this.#edits.sourceOf(loc!.start) && !/^import_|_exports$|^_[a-z]\d*$/.test(name),
    );
    if (parent !== undefined && exposed.length > 0) {
      const captured = childrenOf(node).flatMap((child) => capturedIn(child));
      // Expose new objects too, because an asynchronous start may create them in a later event.
      const isLate = ({ start }: Identifier) =>
        isBody && /^\w+ = (?:await )?new /.test(this.#edits.code.slice(start, start + 80));
      exposed = exposed.filter((id) => captured.includes(id.name) || isLate(id));
    }
    const first = node.body.find((statement) => !("directive" in statement));
    if (exposed.length === 0 || first === undefined) return variables;
    const closure = `${this.#receiver}${node.start}`;
    for (const { name } of exposed) variables.set(name, closure);
    const accessors = exposed.map((id) => `${this.#edits.textOf(id)}: () => ${id.name}`);
    const name = JSON.stringify(this.#functionName());
    const call = `${this.#receiver}.closure(${name}, () => ({${accessors}}))`;
    this.#edits.insert(first.start, `const ${closure} = ${call};`);
    return variables;
  }

  /** Returns the name of the innermost function, or else its file and line. */
  #functionName(): string {
    const at = this.#ancestors.findLastIndex(isFunction);
    if (at < 0) return "module";
    const name = functionNameOf(this.#ancestors[at]!, this.#ancestors[at - 1]!, this.#edits.code);
    if (name && name !== "constructor") return name;
    const entry = this.#edits.sourceOf(this.#ancestors[at]!.loc!.start);
    return entry ? `${parsePath(entry.originalSource).name}:${entry.originalLine + 1}` : "module";
  }

  #hook(node: AnyNode, variables: Variables): void {
    const parent = this.#ancestors.at(-1);
    if (node.type === "ClassBody") this.#exposeFields(node);
    else if (node.type === "BlockStatement" && /^Function/.test(parent!.type)) {
      const isMethod = this.#ancestors.at(-2)!.type === "MethodDefinition";
      const first = node.body.find((statement) => !("directive" in statement));
      if (first && !isMethod && /\bthis\b/.test(this.#edits.textOf(node)))
        this.#edits.insert(
          first.start,
          `new.target && ${this.#receiver}.created(this, new.target);`,
        );
    } else if (node.type === "AssignmentExpression") {
      // `a ??= b` writes only if it evaluates b.
      const kind = /[|&?]{2}/.test(node.operator) ? "setIf" : "set";
      const [site] = this.#hookTargets(node, node.left, variables, kind);
      if (this.#steps && site !== undefined && kind === "setIf")
        this.#edits.surround(node.right, `(${this.#receiver}.assigns(${site}), (`, "))");
    } else if (node.type === "UpdateExpression")
      this.#hookTargets(node, node.argument, variables, "set");
    else if (node.type === "UnaryExpression" && node.operator === "delete")
      this.#hookTargets(node, node.argument, variables, "delete");
    else this.#hookCall(node);
  }

  /** A compiler turns the field `#term` of the class `Raft` into the WeakMap `_Raft_term`. */
  #hookWeakMap(node: NewExpression): void {
    if (!this.#steps || this.#edits.textOf(node.callee) !== "WeakMap") return;
    const parent = this.#ancestors.at(-1)!;
    const [holder] = targetsIn(parent.type === "AssignmentExpression" ? parent.left : parent);
    if (holder?.type !== "Identifier") return;
    // The source map of tsc leaves its WeakMaps out, so they are recognised by their names.
    if (!this.#edits.sourceOf(node.loc!.start) && !/^_[A-Z]\w*_/.test(holder.name)) return;
    const key = privateName(this.#edits.textOf(holder));
    const site = this.#sites.push({ target: `this.${key}`, key, kind: "set" }) - 1;
    this.#wrap(node, "privateField", `${site}`);
  }

  #exposeFields({ body, start }: ClassBody): void {
    const accessors = body.flatMap((it) =>
      it.type === "PropertyDefinition" && !it.static && it.key.type === "PrivateIdentifier"
        ? `"#${it.key.name}": (it) => it.#${it.key.name}`
        : [],
    );
    this.#edits.insert(start + 1, `static { ${this.#receiver}.declare(this, {${accessors}}) }`);
    this.#edits.insert(
      start + 1,
      `#${this.#receiver} = ${this.#receiver}.created(this, this.constructor);`,
    );
  }

  #hookTargets(node: AnyNode, left: AnyNode, variables: Variables, kind: WriteSite["kind"]) {
    const closureOf = (it: AnyNode) => it.type === "Identifier" && variables.get(it.name);
    const targets = targetsIn(left).filter((it) => it.type !== "Identifier" || closureOf(it));
    const sites = targets.map((_, i) => this.#sites.length + i);
    if (sites.length > 0) this.#wrapWrite(node, sites, targets.map(closureOf));
    for (const [i, it] of targets.entries()) {
      if (it.type === "Identifier") {
        const name = this.#edits.textOf(it);
        this.#sites.push({ target: name, key: name, kind });
      } else if (it.type === "MemberExpression") {
        const key = it.computed ? undefined : this.#edits.textOf(it.property);
        this.#sites.push({ target: this.#edits.textOf(key ? it : it.object), key, kind });
        this.#wrapOperands(sites[i]!, it.object, key ? undefined : it.property);
      }
    }
    return sites;
  }

  #hookCall(node: AnyNode): void {
    const call = node.type === "ChainExpression" ? node.expression : node;
    if (call.type !== "CallExpression" || call.callee.type !== "MemberExpression") return;
    const [{ object, property }, [first]] = [call.callee, call.arguments];
    const [callee, method] = [this.#edits.textOf(call.callee), this.#edits.textOf(property)];
    // A call of the recorder in the middle of an optional chain would end the chain.
    if (node === call && (call.optional || callee.includes("?."))) return;
    const argument = first?.type === "SpreadElement" ? undefined : first;
    const isMethod = !mutatingFunction.test(callee);
    if (isMethod ? !keyedMethod.test(method) && !otherMethod.test(method) : !argument) return;
    const owner = isMethod ? object : argument!;
    const key = method === "push" ? "length" : undefined;
    const [target, kind] = [this.#edits.textOf(owner), isMethod ? "method" : "function"] as const;
    const source = this.#edits.textOf(node).replaceAll(/\s+/g, " ");
    const site = this.#sites.push({ target, key, kind, call: source }) - 1;
    this.#wrapWrite(node, [site], []);
    const isKeyed = isMethod && !key && keyedMethod.test(method);
    this.#wrapOperands(site, owner, isKeyed ? argument : undefined);
  }

  #wrapWrite(node: AnyNode, sites: readonly number[], closures: readonly unknown[]): void {
    if (!this.#steps) {
      this.#edits.surround(node, ` ${this.#receiver}.wrote((`, "))");
      return;
    }
    const begun = sites.map((site, i) => `${this.#receiver}.begin(${site}, ${closures[i] || ""})`);
    this.#wrap(node, "wrote", `[${begun}]`);
  }

  #wrapOperands(site: number, owner: AnyNode, key: AnyNode | undefined): void {
    if (!this.#steps || owner.type === "Super" || this.#edits.textOf(owner).includes("?.")) return;
    this.#wrap(owner, "on", `${site}`);
    if (key) this.#wrap(key, "at", `${site}`);
  }

  #wrap(node: AnyNode, method: string, first: string): void {
    this.#edits.surround(node, ` ${this.#receiver}.${method}(${first}, (`, "))");
  }
}
