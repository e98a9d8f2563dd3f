import { expect, it } from "vitest";
import { parseRecords } from "../../go/src/recorder/records.ts";
import { RecordCollector } from "../src/record-collector.ts";

it("drops the early details of a long run, but no place and nothing about Raft", () => {
  const collector = new RecordCollector(1000);
  const add = (kind: string, places: string, values: string) =>
    collector.add(Buffer.from(`["${kind}",0,1,["kv",0,1,false],[${places}],${values}]\n`), 1, 0);
  add("true", '[7,["f","a.go",3]]', '"first",4');
  add("set", "7", '"set","raft","rf.n",1');
  add("set", "7", '"set","local","m[]",1');
  for (let i = 0; i < 100; i++) add("false", "7", `"later",${i}`);
  const records = parseRecords(collector.result().recordBytes!);
  expect(records.slice(0, 3).map(({ kind }) => kind)).toEqual(["test", "set", "gap"]);
  expect(records.length).toBeLessThan(25);
  expect(records.at(-1)).toMatchObject({
    callers: [{ name: "f", file: "a.go", line: 3 }],
    text: "later",
    isTrue: false,
    lastLine: 99,
  });
});

it("keeps the assignments of a service and the end of a run that hangs", () => {
  const collector = new RecordCollector(1000);
  const add = (kind: string, values: string) =>
    collector.add(Buffer.from(`["${kind}",0,1,null,[7],${values}]\n`), 1, 0);
  for (let i = 0; i < 500; i++) {
    add("call", `${i},"KV.Get",null`);
    if (i === 250) add("set", '"set","object","kv.n",1');
  }
  const records = parseRecords(collector.result().recordBytes!);
  expect(records.filter(({ kind }) => kind !== "call")).toMatchObject([
    { kind: "set" },
    { kind: "gap", isTruncated: true },
  ]);
  expect(records.at(-1)).toMatchObject({ call: 499, method: "KV.Get" });
});
