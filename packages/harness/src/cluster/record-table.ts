/** Marks a row that must be compared in the general way. */
const noRecord = Symbol("no record");

type IsEqual = (value: unknown, saved: never) => boolean;
type SkipEqual = (
  array: readonly unknown[],
  values: readonly unknown[],
  from: number,
  end: number,
  isEqual: IsEqual,
) => number;

/**
 * The saved entries of a long log, arranged for comparing them at every save. The values of their
 * fields are in one array, which fits the processor's cache, and the comparison is generated for
 * the names of those fields.
 *
 * With the names `term` and `command`, the log `[{ term: 1, command: "a" }, 7]` has the values
 * `[1, "a", noRecord, noRecord]`.
 */
export class RecordTable {
  private readonly names: readonly string[];
  private readonly skip: SkipEqual;
  private readonly values: unknown[] = [];
  /** The number of rows. */
  length = 0;

  constructor(names: readonly string[]) {
    this.names = names;
    this.skip = codeFor(names);
  }

  /** Adds a row. `fields` has names and values in turn, and is empty for anything but a record. */
  add(fields: readonly unknown[]): void {
    const { names } = this;
    const fits =
      fields.length === 2 * names.length && names.every((name, i) => fields[2 * i] === name);
    for (let i = 0; i < names.length; i++) this.values.push(fits ? fields[2 * i + 1] : noRecord);
    this.length++;
  }

  /**
   * Returns the first index from `from` on whose element is not known to equal its row, or `end`.
   * `isEqual` compares nested values.
   */
  skipEqual(array: readonly unknown[], from: number, end: number, isEqual: IsEqual): number {
    return this.skip(array, this.values, from, end, isEqual);
  }
}

/** Limits the memory for code if the names of fields are data, such as keys. */
const maxGenerated = 32;

const generated = new Map<string, SkipEqual>();

function codeFor(names: readonly string[]): SkipEqual {
  const key = JSON.stringify(names);
  if (generated.size > maxGenerated) generated.clear();
  const code = generated.get(key) ?? generate(names);
  generated.set(key, code);
  return code;
}

/** `===` is faster than `Object.is`, but it takes -0 for 0, so `isEqual` decides about zeros. */
function generate(names: readonly string[]): SkipEqual {
  const comparisons = names.map(
    (name, i) => `value = record[${JSON.stringify(name)}];
      saved = values[${names.length} * row + ${i}];
      if ((value !== saved || value === 0) && !isEqual(value, saved)) return row;`,
  );
  const code = `return function skipEqual(array, values, from, end, isEqual) {
    for (let row = from; row < end; row++) {
      const record = array[row];
      if (typeof record !== "object" || record === null) return row;
      if (record.constructor !== Object) return row;
      let count = 0, value, saved;
      for (const name in record) if (name !== names[count++]) return row;
      if (count !== ${names.length}) return row;
      ${comparisons.join("\n")}
    }
    return end;
  }`;
  return new Function("names", "Object", code)(names, Object);
}
