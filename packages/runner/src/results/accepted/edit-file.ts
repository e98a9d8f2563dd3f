// Edits the accepted-failures file in place, preserving its comments and its order.

import { existsSync } from "node:fs";
import { dirname } from "node:path";
import { idFields } from "@raft-stress/results";
import { type AcceptedFailure, acceptedFields, acceptedVersion } from "@raft-stress/results/stored";
import { makeDirectory } from "@raft-stress/system/directory";
import { errorReason, UserError } from "@raft-stress/system/exit-codes";
import { groupBy } from "@raft-stress/system/groups";
import { replaceNamedFile } from "@raft-stress/system/own-files";
import { readText, withoutQuotation } from "@raft-stress/system/text-file";
import {
  applyEdits,
  createScanner,
  type Edit,
  findNodeAtLocation,
  modify,
  type Node,
  parseTree,
} from "jsonc-parser";

/**
 * The file's entries at their original indices, followed by new ones. An undefined entry is
 * removed.
 */
export type EditedEntries = readonly (AcceptedFailure | undefined)[];

const emptyFile = `{\n  "version": ${acceptedVersion},\n  "failures": [\n  ]\n}\n`;

/** `before`: the entries that the file has now. Throws UserError. */
export function writeAccepted(
  file: string,
  before: readonly AcceptedFailure[],
  after: EditedEntries,
): void {
  const exists = existsSync(file);
  const text = editedText(exists ? withoutQuotation(readText(file)) : emptyFile, before, after);
  try {
    makeDirectory(dirname(file));
    replaceNamedFile(file, text);
  } catch (error) {
    throw new UserError(`accept: '${file}' cannot be written: ${errorReason(error)}`);
  }
}

export function editedText(
  original: string,
  before: readonly AcceptedFailure[],
  after: EditedEntries,
): string {
  const kept = after.slice(0, before.length);
  const nodes = failuresNode(original).children!;
  const insertSpaces = !/^\t/m.test(original);
  const changes = kept.flatMap((entry, i) =>
    entry ? fieldEdits(original, nodes[i]!, [before[i]!, entry], insertSpaces) : [],
  );
  const text = withEdits(original, [...changes, ...removals(original, nodes, kept)]);
  const added = after.slice(before.length).filter((each) => each !== undefined);
  const list = failuresNode(text);
  const groups = byPosition(
    kept.filter((each) => each !== undefined),
    added,
  );
  return withEdits(
    text,
    [...groups].map(([index, entries]) => insertion(text, list, index, entries)),
  );
}

/** `applyEdits` would copy the whole text for each edit. */
function withEdits(text: string, edits: readonly Edit[]): string {
  let end = 0;
  const parts = edits
    .toSorted((a, b) => a.offset - b.offset)
    .map(({ offset, length, content }) => {
      const part = text.slice(end, offset) + content;
      end = offset + length;
      return part;
    });
  return parts.join("") + text.slice(end);
}

const sortKey = (entry: AcceptedFailure) =>
  JSON.stringify(entry, ["package", "test", "cause", "knownBug"]);

const { compare } = new Intl.Collator("en");

/**
 * Groups new entries by the number of old ones before them. Each follows the last one that does not
 * sort after it, so that changes on two branches rarely conflict.
 */
function byPosition(old: readonly AcceptedFailure[], added: readonly AcceptedFailure[]) {
  const descending = added.toSorted((a, b) => compare(sortKey(a), sortKey(b))).reverse();
  let position = old.length;
  const groups = groupBy(descending, (entry) => {
    while (position > 0 && compare(sortKey(old[position - 1]!), sortKey(entry)) > 0) position--;
    return position;
  });
  for (const entries of groups.values()) entries.reverse();
  return groups;
}

function fieldEdits(
  text: string,
  { offset, length }: Node,
  [old, entry]: readonly [AcceptedFailure, AcceptedFailure],
  insertSpaces: boolean,
): readonly Edit[] {
  const changed = acceptedFields.filter(
    (name) => JSON.stringify(old[name]) !== JSON.stringify(entry[name]),
  );
  if (changed.length === 0) return [];
  const options = {
    formattingOptions: { insertSpaces, tabSize: 2 },
    getInsertionIndex: (names: string[]) => names.indexOf("reason"),
  };
  // `modify` parses its whole text, so it gets only this entry, with the indentation of its line.
  const margin = /^[ \t]*/.exec(text.slice(text.lastIndexOf("\n", offset) + 1, offset))![0];
  const edited = changed.reduce(
    (own, name) => applyEdits(own, modify(own, [name], entry[name], options)),
    margin + text.slice(offset, offset + length),
  );
  return [{ offset, length, content: edited.trimStart() }];
}

// When it edits a list element, `modify` deletes or moves the comments of adjacent elements. The
// functions below therefore edit the text directly, using offsets from the syntax tree.

const failuresNode = (text: string) => findNodeAtLocation(parseTree(text)!, ["failures"])!;
const endOf = ({ offset, length }: Node) => offset + length;

/** Returns the offset of the comma after an element; undefined if it has none. */
function commaAfter(text: string, node: Node): number | undefined {
  const scanner = createScanner(text, true);
  scanner.setPosition(endOf(node));
  scanner.scan();
  return text[scanner.getTokenOffset()] === "," ? scanner.getTokenOffset() : undefined;
}

function removals(text: string, nodes: readonly Node[], kept: EditedEntries): readonly Edit[] {
  const removed = nodes.filter((_, i) => kept[i] === undefined);
  const lastKept = nodes.findLast((_, i) => kept[i] !== undefined);
  const needsNoComma = lastKept !== undefined && commaAfter(text, nodes.at(-1)!) === undefined;
  const commas = [...removed, ...(needsNoComma ? [lastKept] : [])].flatMap(
    (node) => commaAfter(text, node) ?? [],
  );
  const elements = removed.map((node) => {
    const endsLine = /^,?[ \t]*\n/.test(text.slice(endOf(node)));
    const offset = endsLine ? text.slice(0, node.offset).trimEnd().length : node.offset;
    return { offset, length: endOf(node) - offset, content: "" };
  });
  return [...elements, ...commas.map((offset) => ({ offset, length: 1, content: "" }))];
}

function insertion(
  text: string,
  list: Node,
  index: number,
  entries: readonly AcceptedFailure[],
): Edit {
  const previous = list.children![index - 1];
  const separator = previous ? commaAfter(text, previous) : list.offset;
  const offset = separator === undefined ? endOf(previous!) : separator + 1;
  // A trailing comment stays with the preceding element.
  const comment = /^(?:[ \t]*(?:\/\/.*|\/\*.*?\*\/))*/.exec(text.slice(offset))![0];
  const fields = [...acceptedFields, ...idFields];
  const elements = entries.map((entry) => `\n${JSON.stringify(entry, fields, 2)}`);
  const content = [
    separator === undefined ? "," : "",
    comment,
    elements.join(",").replaceAll("\n", "\n    "),
    index < list.children!.length ? "," : "",
    text[offset + comment.length] === "]" ? "\n  " : "",
  ].join("");
  return { offset, length: comment.length, content };
}
