// Inserts the calls of `TimelineRecorder` into the user's bundle. Lines keep their numbers.
import { SourceMap } from "node:module";
import type { WriteSite } from "@raft-stress/harness";
import { isLibrary, shownPath } from "@raft-stress/harness/results";
import { type AnyNode, type ClassBody, type MemberExpression, parse } from "acorn";
import type { BundledRaft } from "./load.ts";
import { childrenOf } from "./stateless.ts";

/** The global variable that holds the recorder. */
export const recorderName = "__raftStressTimeline";

const mutatingMethod = /^(?:push|pop|shift|unshift|splice|sort|reverse|fill|set|add|delete|clear)$/;

/** Returns the user's source line for each line of a bundle; undefined for those of libraries. */
export function placesOfLines({ code, map }: BundledRaft): readonly (string | undefined)[] {
  const sourceMap = new SourceMap(JSON.parse(map));
  return code.split("\n").map((text, line) => {
    const entry = sourceMap.findEntry(line, text.search(/\S|$/));
    if (!("originalSource" in entry) || entry.generatedLine !== line) return undefined;
    const { originalSource: file, originalLine } = entry;
    return isLibrary(file) ? undefined : `${shownPath(file)}:${originalLine + 1}`;
  });
}

/** Appends the expressions that write to `sites`. Throws SyntaxError for what only V8 can parse. */
export function instrument(bundle: BundledRaft, sites: WriteSite[]): BundledRaft {
  const options = { allowReturnOutsideFunction: true, locations: true, preserveParens: true };
  const program = parse(bundle.code, { ecmaVersion: "latest", ...options });
  const editor = new Editor(bundle, sites);
  editor.visit(program, undefined, new Set(), new Set());
  return { ...bundle, code: editor.result() };
}

type Names = ReadonlySet<string>;

const isFunction = (node: AnyNode) => node.type.includes("Function");
const hasFunction = (node: AnyNode): boolean =>
  isFunction(node) || childrenOf(node).some(hasFunction);

class Editor {
  readonly #code: string;
  readonly #places: readonly (string | undefined)[];
  readonly #sites: WriteSite[];
  readonly #insertions = new Map<number, string>();

  constructor(bundle: BundledRaft, sites: WriteSite[]) {
    this.#code = bundle.code;
    this.#places = placesOfLines(bundle);
    this.#sites = sites;
  }

  /** `outer` are the variables of the enclosing functions, and `local` those of the innermost. */
  visit(node: AnyNode, parent: AnyNode | undefined, outer: Names, local: Names): void {
    if (isFunction(node)) [outer, local] = [new Set([...outer, ...local]), new Set()];
    if (node.type === "Program") local = this.#exposeVariables("module", node.body);
    else if (node.type === "BlockStatement" && isFunction(parent!) && hasFunction(node))
      local = this.#exposeVariables(this.#nameOf(parent!), node.body);
    else if (this.#isUsers(node)) {
      if (node.type === "ClassBody") this.#exposeFields(node);
      else this.#hookWrite(node, outer);
    }
    for (const child of childrenOf(node)) this.visit(child, node, outer, local);
  }

  #nameOf(node: AnyNode): string {
    const before = this.#code.slice(node.start - node.loc!.start.column, node.start);
    return (
      (node as { id?: { name: string } }).id?.name ??
      /(\w+)(?: = )?$/.exec(before)?.[1] ??
      "closure"
    );
  }

  #isUsers(node: AnyNode): boolean {
    return this.#places[node.loc!.start.line - 1] !== undefined;
  }

  #exposeVariables(name: string, body: readonly AnyNode[]): Names {
    const names = body
      .flatMap((it) =>
        it.type === "VariableDeclaration" && this.#isUsers(it) ? it.declarations : [],
      )
      .flatMap(({ id }) =>
        id.type === "Identifier" && !/^import_|_exports$/.test(id.name) ? id.name : [],
      );
    if (names.length > 0) {
      const accessors = names.map((each) => `${each}: () => ${each}`).join();
      const first = body.find((statement) => !("directive" in statement))!;
      this.#insert(first.start, `${recorderName}.scope("${name}", () => ({${accessors}}));`);
    }
    return new Set(names);
  }

  #exposeFields({ body, start }: ClassBody): void {
    const accessors = body.flatMap((it) =>
      it.type === "PropertyDefinition" && !it.static && it.key.type === "PrivateIdentifier"
        ? `"#${it.key.name}": (it) => it.#${it.key.name}`
        : [],
    );
    this.#insert(start + 1, `static { ${recorderName}.declare(this, {${accessors}}) }`);
    this.#insert(start + 1, `#${recorderName} = ${recorderName}.created(this);`);
  }

  #hookWrite(node: AnyNode, captured: Names): void {
    const site = this.#sites.length;
    const hook = (target: AnyNode | undefined, owner?: AnyNode, key?: AnyNode) => {
      const isAssignment = node.type === "AssignmentExpression" && !/[|&?]{2}/.test(node.operator);
      this.#sites.push({ isAssignment, ...(target && { target: this.#textOf(target) }) });
      this.#wrap(node, "wrote", site);
      // A call in the middle of an optional chain would end the chain.
      if (owner && owner.type !== "Super" && !this.#textOf(owner).includes("?."))
        this.#wrap(owner, "on", site);
      if (key) this.#wrap(key, "at", site);
    };
    const written = writtenBy(node);
    if (written?.type === "MemberExpression") {
      const { object, property, computed } = written;
      hook(computed ? object : written, object, computed ? property : undefined);
    } else if (written?.type === "Identifier") {
      if (captured.has(written.name)) hook(written);
    } else if (written !== undefined) hook(undefined);
    const call = node.type === "ChainExpression" ? node.expression : node;
    if (call.type !== "CallExpression" || call.callee.type !== "MemberExpression") return;
    const [{ object, property }, callee] = [
      call.callee as MemberExpression,
      this.#textOf(call.callee),
    ];
    if (node === call && (call.optional || callee.includes("?."))) return;
    if (callee === "Object.assign") hook(undefined);
    else if (mutatingMethod.test(this.#textOf(property))) hook(object, object);
  }

  #textOf({ start, end }: AnyNode): string {
    return this.#code.slice(start, end);
  }

  #wrap({ start, end }: AnyNode, method: string, site: number): void {
    this.#insert(start, ` ${recorderName}.${method}(${site}, (`);
    this.#insert(end, "))");
  }

  #insert(offset: number, text: string): void {
    this.#insertions.set(offset, (this.#insertions.get(offset) ?? "") + text);
  }

  result(): string {
    const offsets = [0, ...this.#insertions.keys()].sort((a, b) => a - b);
    const textFrom = (offset: number, i: number) =>
      (i === 0 ? "" : this.#insertions.get(offset)) + this.#code.slice(offset, offsets[i + 1]);
    return offsets.map(textFrom).join("");
  }
}

function writtenBy(node: AnyNode): AnyNode | undefined {
  if (node.type === "AssignmentExpression") return node.left;
  const isDelete = node.type === "UnaryExpression" && node.operator === "delete";
  return isDelete || node.type === "UpdateExpression" ? node.argument : undefined;
}
