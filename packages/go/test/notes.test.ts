import { expect, it } from "vitest";
import { NoteCollector } from "../src/notes/collector.ts";
import { parseNotes } from "../src/notes/notes.ts";

it("drops the early details of a long run, but no place and nothing about Raft", () => {
  const collector = new NoteCollector(2000);
  const add = (kind: string, places: string, values: string) =>
    collector.add(Buffer.from(`["${kind}",0,1,["kv",0,1,false],[${places}],${values}]\n`), 1);
  add("true", '[7,["f","a.go",3]]', '"first",4');
  add("set", "7", '"set","raft","rf.n",1');
  add("set", "7", '"set","object","kv.n",1');
  for (let i = 0; i < 100; i++) add("false", "7", `"later",${i}`);
  const notes = parseNotes(collector.result().notes!);
  expect(notes.slice(0, 3).map(({ kind }) => kind)).toEqual(["true", "set", "gap"]);
  expect(notes.length).toBeLessThan(25);
  expect(notes.at(-1)).toMatchObject({
    callers: [{ name: "f", file: "a.go", line: 3 }],
    values: ["later", 99],
  });
});
