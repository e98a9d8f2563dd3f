// Replaces the values of variables with their names, such as `$API_TOKEN`.
import { attempt } from "@raft-stress/system/attempt";
import { escapeRegExp } from "@raft-stress/system/regexp";
import { forgetResults } from "../text/remembered.ts";
import { type Match, ValueSearch } from "./search.ts";
import { type Variable, variablesNear } from "./variables.ts";

/** What is known about the run whose data is to be hidden. */
export interface SecretSource {
  /** The directories of the tested code, besides the current one. */
  readonly directories?: readonly string[];
  /** The variables of the environment that it has read. Without them, or with `*`, all count. */
  readonly read?: readonly string[] | undefined;
  /** The words that identify it, such as its test and its seed. They are never hidden. */
  readonly kept?: readonly (string | undefined)[];
}

/** A command's environment does not change, and files are searched once for each package. */
const variablesByDirectories = new Map<string, readonly Variable[]>();
const searches = new Map<string, ValueSearch>();

function variablesOf(directories: readonly string[]): readonly Variable[] {
  const all = [...directories, attempt(() => process.cwd()) ?? []].flat();
  const key = all.join("\0");
  if (!variablesByDirectories.has(key)) variablesByDirectories.set(key, variablesNear(all));
  return variablesByDirectories.get(key)!;
}

/** Makes the next search read the environment and the files again. */
export function forgetVariables(): void {
  variablesByDirectories.clear();
  searches.clear();
  forgetResults();
}

/**
 * The values that must not be stored of one run. They are replaced as soon as the run has been
 * judged and hashed, so that neither its verdict nor its hashes change, and nothing that is derived
 * from its data has them. Our own headers and commands are added later, and are never searched.
 *
 * For example, with `API_TOKEN=tok-4711-abc`, `Bearer tok-4711-abc` becomes `Bearer $API_TOKEN`.
 */
export class Secrets {
  /** Undefined if there is nothing to hide. */
  readonly #search: ValueSearch | undefined;
  readonly #kept: string;

  constructor({ directories = [], read = ["*"], kept = [] }: SecretSource = {}) {
    const variables = variablesOf(directories).filter(
      ({ name, isInFile }) => isInFile || read.includes("*") || read.includes(name),
    );
    this.#kept = kept.join("\0");
    if (variables.length === 0) return;
    const key = [...directories, ...variables.map(({ name }) => name)].join("\0");
    if (!searches.has(key)) searches.set(key, new ValueSearch(variables));
    this.#search = searches.get(key);
  }

  get isEmpty(): boolean {
    return this.#search === undefined;
  }

  hide(text: string): string {
    return this.#replace(text, ({ name }) => `$${name}`);
  }

  /** Like `hide`, but all other characters keep their positions, as those of a database must. */
  overwrite(text: string): string {
    return this.#replace(text, ({ name, start, end }) =>
      `$${name}`.padEnd(end - start, "*").slice(0, end - start),
    );
  }

  /** Changes only the strings in lines of JSON, which therefore stay valid. */
  hideInJson(json: string): string {
    const search = this.#search;
    if (!search?.mayMatch(json)) return json;
    return json.replace(/"[^"\\\n]*(?:\\.[^"\\\n]*)*"/g, (literal) => {
      if (!search.mayMatch(literal)) return literal;
      const text: string = attempt(() => JSON.parse(literal)) ?? literal.slice(1, -1);
      const hidden = this.hide(text);
      return hidden === text ? literal : JSON.stringify(hidden);
    });
  }

  /**
   * Changes the strings and keys in data. It modifies the objects, because they may be shared and
   * compared by identity. Byte arrays stay as they are.
   */
  hideIn<Data>(data: Data): Data {
    return this.isEmpty ? data : (this.#visit(data, new Set()) as Data);
  }

  #visit(data: unknown, owners: Set<unknown>): unknown {
    if (typeof data === "string") return this.hide(data);
    if (typeof data !== "object" || data === null) return data;
    if (ArrayBuffer.isView(data) || owners.has(data)) return data;
    owners.add(data);
    const visit = (part: unknown) => this.#visit(part, owners);
    if (data instanceof Map || data instanceof Set) {
      const entries = [...data.entries()].map(([key, value]) => [visit(key), visit(value)]);
      data.clear();
      for (const [key, value] of entries)
        if (data instanceof Map) data.set(key, value);
        else data.add(key);
    } else this.#visitFields(data as Record<string, unknown>, visit);
    owners.delete(data);
    return data;
  }

  #visitFields(data: Record<string, unknown>, visit: (part: unknown) => unknown): void {
    const keys = Array.isArray(data) ? data.keys() : Object.keys(data);
    for (const key of keys) {
      const [value, hiddenKey] = [visit(data[key]), visit(key) as string];
      if (hiddenKey !== key) delete data[key];
      if (hiddenKey !== key || value !== data[key]) data[hiddenKey] = value;
    }
  }

  #replace(text: string, replacementOf: (match: Match) => string): string {
    if (!this.#search?.mayMatch(text)) return text;
    let [hidden, position] = ["", 0];
    for (const match of this.#search.matchesIn(text, this.#kept)) {
      hidden += text.slice(position, match.start) + replacementOf(match);
      position = match.end;
    }
    return hidden + text.slice(position);
  }
}

/**
 * Reverses `Secrets.hide`, to compare a text with one in which the values were not hidden. The
 * result must be neither stored nor shown.
 */
export function revealed(text: string): string {
  if (!/\$\w/.test(text)) return text;
  const variables = [...[...variablesByDirectories.values()].flat(), ...variablesOf([])];
  const names = variables.map(({ name }) => name).sort((a, b) => b.length - a.length);
  if (names.length === 0) return text;
  const pattern = new RegExp(`\\$(${names.map(escapeRegExp).join("|")})`, "g");
  return text.replace(pattern, (_, name) => variables.find((it) => it.name === name)!.value);
}
