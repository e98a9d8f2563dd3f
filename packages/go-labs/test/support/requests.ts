// Texts of records for the requests to a key/value service; records.ts has the format.
import { explained } from "./records.ts";

export const apply = (who: string, index: number, command: string) =>
  `${who} 0 apply T("ApplyMsg", {CommandIndex: ${index}, Command: ${command}})`;
export const op = (value: string, attempt = 1) =>
  `T("Op", {Key: "k", Value: "${value}", Id: 7, Attempt: ${attempt}})`;
const ok = 'T("Reply", {Err: "OK"})';

/** A request that S0 accepts at an index, applies with `work`, and answers. */
export const attempt = (index: number, command: string, work: string, hasReply = true) => `
  clerk 1 call -${index}, "KV.Append", ${command}
  S0/h${index} 0 handle -${index}, ${command}
  S0/h${index} 2 start ${command}, ${index}, 1, true
  ${apply("S0/a", index, command)}
  ${work}
  S0/h${index} 0 answer -${index}, ${ok}
  clerk 1 return -${index}, ${hasReply}, ${ok}`;

export const get = (who: string, value: string) => `
  clerk 0 begin "Get", "k"
  clerk 1 call -99, "KV.Get", T("GetArgs", {Key: "k"})
  ${who}/get 0 handle -99, T("GetArgs", {Key: "k"})
  ${who}/get 9 set "reply.Value", "${value}"
  ${who}/get 0 answer -99, T("GetReply", {Value: "${value}"})
  clerk 1 return -99, true, T("GetReply", {Value: "${value}"})
  clerk 0 end "${value}"`;

export const wrongValue = (expected: string, received: string, what: string, records: string) =>
  explained(`Get returned a value in which a part ${what}`, records, {
    output: `Get(k): expected:\n        ${expected}\n        received:\n        ${received}\n`,
  });

export const write = (value: string) => `S0/a 5 set "kv.data[]", "${value}", "k"`;
