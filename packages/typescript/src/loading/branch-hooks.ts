// Inserts a call at each branch of the user's bundle. These are far cheaper than the hooks of a
// timeline, because a comparison needs a hundred runs.
import { type Branch, shownPath } from "@raft-stress/results";
import { type AnyNode, parse } from "acorn";
import type { SourceEdits } from "./source-edits.ts";
import { childrenOf, isFunction } from "./stateless.ts";
import { firstOperandOf, isTested } from "./step-hooks.ts";
import { functionNameOf } from "./variables.ts";

/** The global function that gets the number of a site, and the value of its condition. */
export const branchHookName = "__raftStressBranch";

/** A condition has two sites in a row, the one for false first. */
export interface BranchSite {
  readonly branch: Branch;
  readonly isOfTest: boolean;
}

export class BranchHooks {
  readonly #edits: SourceEdits;
  readonly #sites: BranchSite[];
  readonly #isOfTest: boolean;
  /** Tells the decisions of this bundle from those of others. */
  readonly #firstSite: number;
  /** The nodes around the one that is being visited, innermost last. */
  readonly #ancestors: AnyNode[] = [];

  /** The sites of the hooks are appended to the list. */
  constructor(edits: SourceEdits, sites: BranchSite[], isOfTest: boolean) {
    this.#edits = edits;
    this.#sites = sites;
    this.#isOfTest = isOfTest;
    this.#firstSite = sites.length;
  }

  /** Returns the code with its hooks. Throws SyntaxError for what only V8 can parse. */
  instrument(): string {
    const options = { allowReturnOutsideFunction: true, locations: true, preserveParens: true };
    this.#visit(parse(this.#edits.code, { ecmaVersion: "latest", ...options }));
    return this.#edits.result();
  }

  #visit(node: AnyNode): void {
    if (node.type === "Identifier") this.#edits.noteName(node);
    if (this.#ancestors.some(isFunction)) this.#hook(node);
    this.#ancestors.push(node);
    for (const child of childrenOf(node)) this.#visit(child);
    this.#ancestors.pop();
  }

  #hook(node: AnyNode): void {
    const parent = this.#ancestors.at(-1)!;
    const isTestStep = this.#isOfTest && parent.type === "BlockStatement";
    if (isTested(node, this.#ancestors)) this.#hookCondition(node);
    else if (node.type === "SwitchCase" && node.consequent[0])
      this.#hookAt(node.consequent[0].start, node, parent);
    else if (node.type === "CatchClause") this.#hookAt(node.body.start + 1, node, parent);
    else if (isTestStep && !("directive" in node)) this.#hookAt(node.start, node, undefined);
  }

  #hookCondition(node: AnyNode): void {
    const text = this.#edits.textOf(node).replaceAll(/\s+/g, " ").replaceAll("void 0", "undefined");
    const [site] = [false, true].map((isTrue) => this.#addSite(node, node, { text, isTrue }));
    if (site !== undefined) this.#edits.surround(node, ` ${branchHookName}(${site}, (`, "))");
  }

  #hookAt(offset: number, node: AnyNode, decision: AnyNode | undefined): void {
    const site = this.#addSite(node, decision);
    if (site !== undefined) this.#edits.insert(offset, `${branchHookName}(${site});`);
  }

  /** Returns undefined for code that the user has not written. */
  #addSite(node: AnyNode, decision: AnyNode | undefined, condition?: Branch["condition"]) {
    const source = this.#edits.sourceOf(firstOperandOf(node).loc!.start);
    if (source === undefined) return undefined;
    const site = this.#sites.length;
    const branch: Branch = {
      id: `${site}`,
      decision: decision && `${this.#firstSite} ${decision.start} ${decision.end}`,
      place: `${shownPath(source.originalSource)}:${source.originalLine + 1}`,
      function: this.#functionName(),
      condition,
    };
    this.#sites.push({ branch, isOfTest: this.#isOfTest });
    return site;
  }

  #functionName(): string {
    const at = this.#ancestors.findLastIndex(isFunction);
    const { code, originalNames } = this.#edits;
    const name = functionNameOf(this.#ancestors[at]!, this.#ancestors[at - 1]!, code) ?? "";
    return originalNames.get(name) ?? name;
  }
}
