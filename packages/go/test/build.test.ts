import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { expect, it } from "vitest";
import { codeOnly } from "../src/build/go-text.ts";
import { instrumentCodec, instrumentNetwork } from "../src/build/instrument-network.ts";
import { instrumentSchedule, startedFunctions } from "../src/build/instrument-schedule.ts";
import { startDateMs } from "../src/build/start-date.ts";

const source = `package raft

func (rf *Raft) ticker() {
	for !rf.killed() { // for ever {
		rf.mu.Lock()
		if s := "a.Lock()"; s == "" { rf.peers[i].mu.RLock() }
		defer rf.mu.Unlock()
		for i := range rf.peers {
			go func(peer int, args interface{}) {
				rf.send(peer, args)
			}(i, nil)
		}
	}
}

/*
	x.Lock()
*/
func Make() { go rf.ticker() }
`;

it("inserts the calls of schedules only into code, and keeps line numbers", () => {
  const started = startedFunctions([source]);
  expect([...started]).toEqual(["ticker"]);
  const instrumented = instrumentSchedule(source, started, true).split("\n");
  const changed = instrumented.flatMap((line, i) =>
    line === source.split("\n")[i] ? [] : [`${i + 1}:${line.trim()}`],
  );
  expect(changed).toEqual([
    "3:func (rf *Raft) ticker() { raftStressStart();",
    "4:for !rf.killed() { raftStressLoop(); // for ever {",
    "5:raftStressLock(); rf.mu.Lock()",
    '6:if s := "a.Lock()"; s == "" { raftStressLock(); rf.peers[i].mu.RLock() }',
    "9:go func(peer int, args interface{}) { raftStressStart();",
  ]);
  expect(instrumented).toHaveLength(source.split("\n").length);
  expect(instrumentSchedule(source, started, false)).not.toContain("raftStressLock");
});

it("finds loops with strings and on one line, but leaves literals alone", () => {
  const loop = (code: string) => instrumentSchedule(code, new Set(), false);
  expect(loop('go f(); for get() != "{" {}')).toBe('go f(); for get() != "{" { raftStressLoop();}');
  for (const code of ["for m[key{1}] {", "for has([]int{1}) {", "for i := range list {"])
    expect(loop(code)).toBe(code);
});

it("blanks comments and strings, and keeps all positions", () => {
  const text = 'a := \'x\' // {\nb := `\n{` /* \n */ + "\\"{"';
  const code = codeOnly(text);
  expect(code).toBe("a := ' '     \nb := `\n `    \n    + \"   \"");
  expect(code).toHaveLength(text.length);
});

it("instruments both versions of the labs' network", () => {
  for (const type of ["interface{}", "any"]) {
    const call = `func (e *ClientEnd) Call(svcMeth string, args ${type}, reply ${type}) bool {`;
    expect(instrumentNetwork(call)).toBe(
      `func (e *ClientEnd) Call(svcMeth string, args ${type}, reply ${type}) (raftStressOk ` +
        "bool) {" +
        " raftStressId, raftStressEnded := " +
        "raftStressCall(e.raftStressId, svcMeth, args, &raftStressOk); defer raftStressEnded(); " +
        "_ = raftStressId;",
    );
  }
  expect(instrumentCodec("type E struct { gob *gob.Encoder } // gob.Encoder")).toBe(
    "type E struct { gob *raftStressEncoder } // gob.Encoder\nvar _ = gob.Register\n",
  );
});

it("starts the clock after the certificates of a package, unless they are not valid yet", () => {
  const root = fileURLToPath(new URL("fixtures/machine", import.meta.url));
  const start = (sources: string, folder: string, today: string) =>
    new Date(startDateMs(`import "crypto/tls"\n${sources}`, folder, Date.parse(today)))
      .toISOString()
      .slice(0, 10);
  expect(start("", root, "2031-01-01")).toBe("2030-05-02");
  expect(start("", root, "2029-01-01")).toBe("2027-01-01");
  const inSource = readFileSync(`${root}/testdata/from-2030.pem`, "utf8");
  const withoutFiles = `${root}/testdata/deeper`;
  expect(start(inSource, withoutFiles, "2035-01-01")).toBe("2030-05-02");
  expect(start(inSource.replace("MI", "XX"), withoutFiles, "2035-01-01")).toBe("2027-01-01");
});
