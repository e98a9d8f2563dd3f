// What the name of a field, and the code that assigns to it, say about its meaning.
import type { Field, FieldMeaning } from "./handlers.ts";

/** What a number is. `ownTerm` is the sender's current term, and `logTerm` that of an entry. */
type Quantity = "ownTerm" | "logTerm" | "index" | "commit" | "other";

/** Returns `last log index` for `LastLog_Idx`. */
function wordsOf(text: string): string {
  const words = text.match(/\p{Lu}+(?!\p{Ll})|\p{Lu}?\p{Ll}+/gu) ?? [];
  return words.join(" ").toLowerCase().replaceAll("idx", "index");
}

/** The first match wins. */
const quantityWords: readonly (readonly [RegExp, readonly Quantity[]])[] = [
  [/\b(?:me|id|seq|time|now|offset|count|size|rand)\b|^(?:from|to|sender|server)$/, ["other"]],
  [/commit.*\b(?:term|epoch)\b/, ["other"]],
  [/^(?=.*\b(?:term|epoch)\b).*\b(?:pre|last|log|entr|snap|includ|before)/, ["logTerm"]],
  // The leading word makes this match a server's `rf.currentTerm`, but not a message's field.
  [/\w cur\w* (?:term|epoch)$/, ["ownTerm"]],
  [/\b(?:term|epoch)\b/, ["ownTerm", "logTerm"]],
  [/commit/, ["commit"]],
  [/\b(?:prev?|previous|before|next|match|len)\b|\blast (?:log|incl)|snap.* index/, ["index"]],
  [/\b(?:index|pos|position)\b/, ["index", "commit"]],
];

const quantitiesIn = (text: string) =>
  quantityWords.find(([pattern]) => pattern.test(wordsOf(text)))?.[1] ?? [];

/** Removes what only selects a value, such as the `i` of `log[i].Term` and of `termAt(i)`. */
function withoutArguments(expression: string): string {
  const shorter = expression.replace(/\[[^[\]]*\]|(?<=\.\w+)\([^()]*\)/g, "");
  return shorter === expression ? expression : withoutArguments(shorter);
}

/** Returns what a number may be; nothing if that is unknown. The code outweighs the name. */
function quantitiesOf({ path, assigned = [] }: Field): readonly Quantity[] {
  const byName = quantitiesIn(path);
  const all = assigned.map((text) => quantitiesIn(withoutArguments(text)));
  // Unambiguous sources win: a `term` that was assigned `rf.currentTerm` is no term of an entry.
  const exact = all.filter(({ length }) => length === 1).flat();
  const byCode = exact.length > 0 ? exact : all.flat();
  const both = byName.filter((quantity) => byCode.includes(quantity));
  return [both, byCode, byName].find(({ length }) => length > 0) ?? [];
}

function quantitiesFor(role: FieldMeaning, isInEntry: boolean): readonly Quantity[] {
  if (role === "Term") return isInEntry ? ["ownTerm", "logTerm"] : ["ownTerm"];
  if (role === "LeaderCommit") return ["commit"];
  return role.endsWith("Term") ? ["logTerm"] : ["index"];
}

/** Reports whether a number can have a role; undefined if nothing is known about it. */
export function canBe(role: FieldMeaning, field: Field, isInEntry: boolean): boolean | undefined {
  const quantities = quantitiesOf(field);
  if (quantities.length === 0) return undefined;
  return quantitiesFor(role, isInEntry).some((each) => quantities.includes(each));
}

/** Reports whether a field is more likely than others of its quantity to have a role. */
export function isHinted(role: FieldMeaning, { path, assigned = [] }: Field): boolean {
  const text = wordsOf([path, ...assigned].join(" "));
  if (role.startsWith("Prev")) return /\b(?:prev?|previous|before|next)\b/.test(text);
  return role.startsWith("LastIncluded") && /includ|snap/.test(text);
}

const noWords = [
  ...["no\\b", "not", "un", "inconsist", "invalid", "mis", "fail", "reject", "refus", "den[iy]"],
  ...["stale", "out", "old", "expire", "conflict", "wrong", "other", "default", "time ?out"],
  ...["kill", "hold", "ignor", "retry", "busy", "already vote", "err\\w* (?!ok|none)"],
];
const no = new RegExp(`\\b(?:${noWords.join("|")})`);
/** All results of RequestVote may have the word `vote`, so it counts only at the end. */
const yes = /\b(?:succ|ok|grant|accept|agree|approv|match|sync|appended|ack|yes|vote(?:d| for)?$)/;

/** Returns whether the name of a flag or a constant means yes or no; undefined if neither. */
export function meansYes(name: string): boolean | undefined {
  const words = wordsOf(name);
  return no.test(words) ? false : yes.test(words) || undefined;
}

/** Reports whether a flag is set for refusals of any kind. */
export const meansRefusal = (name: string) => /reject|refus|den[iy]|fail/i.test(name);
