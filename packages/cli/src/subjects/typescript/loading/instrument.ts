// Inserts the calls of `TimelineRecorder` into the user's bundle. Lines keep their numbers.
import { SourceMap } from "node:module";
import { parse as parsePath } from "node:path";
import type { WriteSite } from "@raft-stress/harness";
import { isLibrary, shownPath } from "@raft-stress/harness/results";
import { type AnyNode, type ClassBody, type Identifier, type NewExpression, parse } from "acorn";
import type { BundledRaft } from "./load.ts";
import { childrenOf, isFunction } from "./stateless.ts";
import { capturedIn, declaredBy, targetsIn } from "./variables.ts";

/** The global variable that holds the recorder. */
export const recorderName = "__raftStressTimeline";

/** These change only the part that their first argument names, or append it to a list. */
const keyedMethod = /^(?:push|add|set|delete)$/;
const otherMethod = /^(?:pop|shift|unshift|splice|sort|reverse|fill|copyWithin|clear)$/;
/** These change their first argument. */
const mutatingFunction = /^(?:Object|Reflect)\.(?:assign|set|(?:define|delete)Propert(?:y|ies))$/;
/** The functions that tsc, esbuild and Babel add to a file. Their lines mean nothing to a user. */
const helperName = /^(?:__[a-z]\w*|_class(?:Private|Apply|Static)\w+)$/;
const privateRead = /(?:__classPrivateFieldGet|__privateGet)\d*\((\w+), (\w+)(?:, "f")?\)/g;
const numberedName = /(?<![\w$.])[\w$]+\d(?![\w$])/g;
const privateName = (weakMap: string) => `#${weakMap.replace(/^_(?:[A-Z][^_]*_)?/, "")}`;

/** By the name of each visible variable, the name of its `Closure`; undefined if it has none. */
type Variables = ReadonlyMap<string, string | undefined>;

export class Instrumenter {
  readonly #bundle: BundledRaft;
  readonly #map: SourceMap;
  readonly #sites: WriteSite[];
  /** Whether each `if` and `return` gets a hook too. */
  readonly #hooksBranches: boolean;
  readonly #insertions = new Map<number, string>();
  readonly #places = new Map<number, string | undefined>();
  /** esbuild renames a variable or class if another file has one of the same name. */
  readonly originalNames = new Map<string, string>();
  readonly #helperLines = new Set<number>();
  /** The nodes around the one that is being visited, innermost last. */
  readonly #ancestors: AnyNode[] = [];
  readonly #lineStarts: readonly number[];

  /** The expressions that write are appended to `sites`. */
  constructor(bundle: BundledRaft, sites: WriteSite[], hooksBranches: boolean) {
    this.#hooksBranches = hooksBranches;
    this.#bundle = bundle;
    this.#map = new SourceMap(JSON.parse(bundle.map));
    this.#sites = sites;
    this.#lineStarts = [0, ...Array.from(bundle.code.matchAll(/\n/g), ({ index }) => index + 1)];
  }

  /** Throws SyntaxError for what only V8 can parse. */
  instrument(): BundledRaft {
    const { code } = this.#bundle;
    const options = { allowReturnOutsideFunction: true, locations: true, preserveParens: true };
    this.#visit(parse(code, { ecmaVersion: "latest", ...options }), new Map());
    const offsets = [0, ...this.#insertions.keys()].sort((a, b) => a - b);
    const textFrom = (offset: number, i: number) =>
      (i === 0 ? "" : this.#insertions.get(offset)) + code.slice(offset, offsets[i + 1]);
    return { ...this.#bundle, code: offsets.map(textFrom).join("") };
  }

  /** Returns the user's line, such as `raft.ts:12`, for a frame of the instrumented code. */
  placeOf(frame: NodeJS.CallSite): string | undefined {
    const position = frame.getPosition();
    if (!this.#places.has(position))
      this.#places.set(position, this.#placeAt(frame.getLineNumber()!, frame.getColumnNumber()!));
    return this.#places.get(position);
  }

  #placeAt(line: number, column: number): string | undefined {
    const start = this.#lineStarts[line - 1]!;
    let original = 0;
    for (let end = 0; ; original++) {
      end += (this.#insertions.get(start + original)?.length ?? 0) + 1;
      if (end >= column) break;
    }
    const entry = this.#sourceOf({ line, column: original });
    return entry && `${shownPath(entry.originalSource)}:${entry.originalLine + 1}`;
  }

  /** Returns undefined for code that the user has not written. */
  #sourceOf({ line, column }: { line: number; column: number }) {
    const entry = this.#map.findEntry(line - 1, column);
    const isMapped = "originalSource" in entry && entry.generatedLine === line - 1;
    const isUsers = isMapped && !isLibrary(entry.originalSource) && !this.#helperLines.has(line);
    return isUsers ? (entry as typeof entry & { readonly name?: string }) : undefined;
  }

  #visit(node: AnyNode, outer: Variables): void {
    const { start, end } = node.loc!;
    if ("id" in node && node.id?.type === "Identifier" && helperName.test(node.id.name)) {
      for (let line = start.line; line <= end.line; line++) this.#helperLines.add(line);
      return;
    }
    if ("id" in node && node.id?.type === "Identifier") this.#noteName(node.id);
    const variables = this.#declare(node, outer);
    if (node.type === "NewExpression") this.#hookWeakMap(node);
    else if (this.#sourceOf(start)) this.#hook(node, variables);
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
    for (const id of declared) this.#noteName(id);
    if (node.type !== "BlockStatement" && node.type !== "Program") return variables;
    let exposed = declared.filter(
      ({ name, loc }) => this.#sourceOf(loc!.start) && !/^import_|_exports$|^_[a-z]\d*$/.test(name),
    );
    if (parent !== undefined && exposed.length > 0) {
      const captured = childrenOf(node).flatMap((child) => capturedIn(child));
      // An asynchronous start may create the server's objects in a later event.
      const isLate = ({ start }: Identifier) =>
        isBody && /^\w+ = (?:await )?new /.test(this.#bundle.code.slice(start, start + 80));
      exposed = exposed.filter((id) => captured.includes(id.name) || isLate(id));
    }
    const first = node.body.find((statement) => !("directive" in statement));
    if (exposed.length === 0 || first === undefined) return variables;
    const closure = `${recorderName}${node.start}`;
    for (const { name } of exposed) variables.set(name, closure);
    const accessors = exposed.map((id) => `${this.#textOf(id)}: () => ${id.name}`);
    const name = JSON.stringify(this.#functionName());
    const call = `${recorderName}.closure(${name}, () => ({${accessors}}))`;
    this.#insert(first.start, `const ${closure} = ${call};`);
    return variables;
  }

  #noteName({ name, loc }: Identifier): void {
    const original = /\d$/.test(name) && this.#sourceOf(loc!.start)?.name;
    if (original && name.startsWith(original)) this.originalNames.set(name, original);
  }

  /** Returns the name of the innermost function, or else its file and line. */
  #functionName(): string {
    const at = this.#ancestors.findLastIndex(isFunction);
    if (at < 0) return "module";
    const [owner, node] = this.#ancestors.slice(at - 1) as unknown as Record<string, AnyNode>[];
    const named = node!.id ?? owner!.id ?? owner!.key ?? owner!.left;
    const name = named && /[\w$]+$/.exec(this.#bundle.code.slice(named.start, named.end))?.[0];
    if (name && name !== "constructor") return name;
    const entry = this.#sourceOf(this.#ancestors[at]!.loc!.start);
    return entry ? `${parsePath(entry.originalSource).name}:${entry.originalLine + 1}` : "module";
  }

  #hook(node: AnyNode, variables: Variables): void {
    const parent = this.#ancestors.at(-1);
    if (node.type === "ClassBody") this.#exposeFields(node);
    else if (node.type === "BlockStatement" && /^Function/.test(parent!.type)) {
      const isMethod = this.#ancestors.at(-2)!.type === "MethodDefinition";
      const first = node.body.find((statement) => !("directive" in statement));
      if (first && !isMethod && /\bthis\b/.test(this.#textOf(node)))
        this.#insert(first.start, `new.target && ${recorderName}.created(this, new.target);`);
    } else if (node.type === "AssignmentExpression") {
      // `a ??= b` writes only if it evaluates b.
      const kind = /[|&?]{2}/.test(node.operator) ? "setIf" : "set";
      const [site] = this.#hookTargets(node, node.left, variables, kind);
      if (site !== undefined && kind === "setIf") {
        this.#insert(node.right.start, `(${recorderName}.assigns(${site}), (`);
        this.#insert(node.right.end, "))");
      }
    } else if (node.type === "UpdateExpression")
      this.#hookTargets(node, node.argument, variables, "set");
    else if (node.type === "UnaryExpression" && node.operator === "delete")
      this.#hookTargets(node, node.argument, variables, "delete");
    else if (node.type === "IfStatement") this.#hookBranch("condition", node.test, node.test);
    else if (node.type === "ReturnStatement") this.#hookBranch("statement", node, node.argument);
    else this.#hookCall(node);
  }

  /** A compiler turns the field `#term` of the class `Raft` into the WeakMap `_Raft_term`. */
  #hookWeakMap(node: NewExpression): void {
    if (this.#textOf(node.callee) !== "WeakMap") return;
    const parent = this.#ancestors.at(-1)!;
    const [holder] = targetsIn(parent.type === "AssignmentExpression" ? parent.left : parent);
    if (holder?.type !== "Identifier") return;
    // The source map of tsc leaves its WeakMaps out.
    if (!this.#sourceOf(node.loc!.start) && !/^_[A-Z]\w*_/.test(holder.name)) return;
    const key = privateName(this.#textOf(holder));
    const site = this.#sites.push({ target: `this.${key}`, key, kind: "set" }) - 1;
    this.#wrap(node, "privateField", `${site}`);
  }

  #hookBranch(kind: string, node: AnyNode, result: AnyNode | null | undefined): void {
    if (!this.#hooksBranches) return;
    const first = `"${kind}", ${JSON.stringify(this.#textOf(node))}`;
    if (result) this.#wrap(result, "branch", first);
    else this.#insert(node.start + "return".length, ` void ${recorderName}.branch(${first})`);
  }

  #exposeFields({ body, start }: ClassBody): void {
    const accessors = body.flatMap((it) =>
      it.type === "PropertyDefinition" && !it.static && it.key.type === "PrivateIdentifier"
        ? `"#${it.key.name}": (it) => it.#${it.key.name}`
        : [],
    );
    this.#insert(start + 1, `static { ${recorderName}.declare(this, {${accessors}}) }`);
    this.#insert(start + 1, `#${recorderName} = ${recorderName}.created(this, this.constructor);`);
  }

  #hookTargets(node: AnyNode, left: AnyNode, variables: Variables, kind: WriteSite["kind"]) {
    const closureOf = (it: AnyNode) => it.type === "Identifier" && variables.get(it.name);
    const targets = targetsIn(left).filter((it) => it.type !== "Identifier" || closureOf(it));
    const sites = targets.map((_, i) => this.#sites.length + i);
    if (sites.length > 0) this.#wrapWrite(node, sites, targets.map(closureOf));
    for (const [i, it] of targets.entries()) {
      if (it.type === "Identifier") {
        const name = this.#textOf(it);
        this.#sites.push({ target: name, key: name, kind });
      } else if (it.type === "MemberExpression") {
        const key = it.computed ? undefined : this.#textOf(it.property);
        this.#sites.push({ target: this.#textOf(key ? it : it.object), key, kind });
        this.#wrapOperands(sites[i]!, it.object, key ? undefined : it.property);
      }
    }
    return sites;
  }

  #hookCall(node: AnyNode): void {
    const call = node.type === "ChainExpression" ? node.expression : node;
    if (call.type !== "CallExpression" || call.callee.type !== "MemberExpression") return;
    const [{ object, property }, [first]] = [call.callee, call.arguments];
    const [callee, method] = [this.#textOf(call.callee), this.#textOf(property)];
    // A call of the recorder in the middle of an optional chain would end the chain.
    if (node === call && (call.optional || callee.includes("?."))) return;
    const argument = first?.type === "SpreadElement" ? undefined : first;
    const isMethod = !mutatingFunction.test(callee);
    if (isMethod ? !keyedMethod.test(method) && !otherMethod.test(method) : !argument) return;
    const owner = isMethod ? object : argument!;
    const key = method === "push" ? "length" : undefined;
    const [target, kind] = [this.#textOf(owner), isMethod ? "method" : "function"] as const;
    const source = this.#textOf(node).replaceAll(/\s+/g, " ");
    const site = this.#sites.push({ target, key, kind, call: source }) - 1;
    this.#wrapWrite(node, [site], []);
    const isKeyed = isMethod && !key && keyedMethod.test(method);
    this.#wrapOperands(site, owner, isKeyed ? argument : undefined);
  }

  #wrapWrite(node: AnyNode, sites: readonly number[], closures: readonly unknown[]): void {
    const begun = sites.map((site, i) => `${recorderName}.begin(${site}, ${closures[i] || ""})`);
    this.#wrap(node, "wrote", `[${begun}]`);
  }

  #wrapOperands(site: number, owner: AnyNode, key: AnyNode | undefined): void {
    if (owner.type === "Super" || this.#textOf(owner).includes("?.")) return;
    this.#wrap(owner, "on", `${site}`);
    if (key) this.#wrap(key, "at", `${site}`);
  }

  #textOf({ start, end }: AnyNode): string {
    return this.#bundle.code
      .slice(start, end)
      .replaceAll(numberedName, (name) => this.originalNames.get(name) ?? name)
      .replaceAll(privateRead, (_, owner, map) => `${owner}.${privateName(map)}`);
  }

  #wrap({ start, end }: AnyNode, method: string, first: string): void {
    this.#insert(start, ` ${recorderName}.${method}(${first}, (`);
    this.#insert(end, "))");
  }

  #insert(offset: number, text: string): void {
    this.#insertions.set(offset, (this.#insertions.get(offset) ?? "") + text);
  }
}
