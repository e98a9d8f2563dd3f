// The building blocks of the schemas that declare facts, stored files and the JSON output.
import * as v from "valibot";

export const text = v.string();
export const flag = v.boolean();
export const count = v.pipe(v.number(), v.integer(), v.minValue(0));
/** JSON has no NaN and no Infinity, and stores null for them. */
export const number = v.nullable(v.union([v.number(), v.nan()]), Number.NaN);
export const texts = v.array(text);
export const countsByName = v.record(text, count);

/** One of a set of words that may grow. A word that is no longer in the set is kept as it is. */
export const word = <Word extends string>() => v.custom<Word>((value) => typeof value === "string");

/** An object that belongs to a higher package, such as the options of a command. */
export const anyObject = v.custom<object>((value) => typeof value === "object" && value !== null);

/** An object with these required and optional fields. Its other fields are dropped. */
export function fields<Required extends v.ObjectEntries, Optional extends v.ObjectEntries>(
  required: Required,
  optional: Optional,
) {
  return v.object({ ...required, ...v.partial(v.object(optional)).entries });
}

type Plain<T> = T extends object ? { readonly [K in keyof T]: Plain<Exclude<T[K], undefined>> } : T;
type Loose<T> = T extends object ? { readonly [K in keyof T]: Loose<T[K]> } : T;

/** The data that a schema describes, as it is read from JSON. */
export type Read<Schema extends v.GenericSchema> = Plain<v.InferOutput<Schema>>;
/** The data from which it is written. An optional field may be undefined. */
export type Written<Schema extends v.GenericSchema> = Loose<v.InferOutput<Schema>>;

type ValueOf<Data, Name> = Data extends unknown ? Data[Name & keyof Data] : never;
type NameIn<Data> = Data extends unknown ? keyof Data : never;

/** The names of the fields, at any depth, that a value has and a schema's data lacks. */
export type Undeclared<Value, Data> = Value extends readonly (infer Item)[]
  ? Undeclared<Item, ValueOf<Data, number>>
  : Value extends object
    ? {
        [Name in keyof Value]-?: Name extends NameIn<Data>
          ? Undeclared<Value[Name], ValueOf<Data, Name>>
          : Name;
      }[keyof Value]
    : never;

/** Copies the fields that a schema declares, at every depth, and no others. */
export function declaredFields<Schema extends v.GenericSchema>(
  schema: Schema,
  value: Written<Schema>,
): Read<Schema> {
  // The compiler has checked the value, and a mismatch must not cost a command its results.
  return v.safeParse(schema, value).output as Read<Schema>;
}

/** Stored data lacks its format. The message names the first wrong field. */
export class FormatError extends Error {}

/** Throws FormatError. */
export function validated<Schema extends v.GenericSchema>(
  schema: Schema,
  value: unknown,
): Read<Schema> {
  const { success, output, issues } = v.safeParse(schema, value, { abortEarly: true });
  if (success) return output as Read<Schema>;
  const [issue] = issues;
  const problem = issue.input === undefined ? "is missing" : `is ${issue.received.slice(0, 50)}`;
  throw new FormatError(`${v.getDotPath(issue) ?? "its content"} ${problem}`);
}
