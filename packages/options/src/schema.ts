// The JSON schema of the configuration file, for editors. The build writes it to dist.
import { configurableNames } from "./config-file.ts";
import { choicesOf, type OptionSpec } from "./spec.ts";
import { longName, optionTable } from "./table.ts";

/** Values are parsed as text, so the option's own parser says which types it accepts. */
function valueSchema(spec: OptionSpec<unknown, unknown>): object {
  const { argument, bare, isCounted, isList } = spec;
  const choices = choicesOf(spec);
  if (choices !== undefined) return { enum: choices };
  if (isCounted) return { anyOf: [{ type: "integer", minimum: 0 }, { type: "boolean" }] };
  if (argument === undefined) return { type: "boolean" };
  if (typeof spec.parse("2") === "number") {
    const type = spec.parse("2.5") === undefined ? "integer" : "number";
    return { type, [spec.parse("0") === undefined ? "exclusiveMinimum" : "minimum"]: 0 };
  }
  const takesNumbers = spec.parse("0") !== undefined && spec.parse("text") === undefined;
  return {
    anyOf: [
      { type: "string", minLength: 1 },
      ...(takesNumbers ? [{ type: "integer" }] : []),
      ...(isList || argument === "LIST" ? [{ type: "array", items: { type: "string" } }] : []),
      ...(bare === undefined ? [] : [{ const: true }]),
    ],
  };
}

export function configSchema(): object {
  const options = Object.fromEntries(
    configurableNames.flatMap((name) => {
      const spec: OptionSpec<unknown, unknown> = optionTable[name];
      const description = `${spec.default === true ? "If false: " : ""}${spec.description}`;
      return [name, longName(name)].map((key) => [key, { description, ...valueSchema(spec) }]);
    }),
  );
  const section = { type: "object", properties: options, additionalProperties: false };
  const profiles = {
    description: "Sets of options for --profile.",
    type: "object",
    additionalProperties: section,
  };
  return {
    $schema: "http://json-schema.org/draft-07/schema#",
    title: "raft-stress.config.json",
    ...section,
    properties: { $schema: { type: "string" }, profiles, ...options },
  };
}
