import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Failure } from "@raft-stress/results";
import { expect, it } from "vitest";
import { newDirectory } from "../../../../../system/test/support/project.ts";
import { bundle } from "../../../../testing/raft-thread.mjs";
import { fileOf, jobsOf, runAll } from "../../../support/rafts.ts";

const callbacks = "examples/callbacks/raft.cjs";
const members = "examples/members/raft.ts";
const labStyle = "examples/lab-style/raft.ts";

/** Faults in Rafts of users, most of them without inspect(): file, test, code before and after. */
const faults = {
  "a server does not check its role again after a wait": [
    labStyle,
    "TestFigure8Unreliable2C",
    'if (this.role !== "leader") this.campaign();',
    'if (this.role === "leader") continue;\nawait sleep(100);\nthis.campaign();',
  ],
  "a leader adopts the terms of removed servers": [
    members,
    "TestRemoveLeaders2P",
    "if (hearsLeader)",
    "if (false)",
  ],
  "a removed server that is still needed starts no election": [
    members,
    "TestRemoveLeaders2P",
    "const isOut = isCommitted && ",
    "const isOut = ",
  ],
  "a leader reads at once if there is one voter, even if that is another server": [
    members,
    "TestRemoveLeaders2P",
    "  appendGroup(voters",
    `async readIndex() {
      const leads = this.role === "leader" && this.termAt(this.commitIndex) === this.currentTerm;
      if (leads && this.group().voters.length === 1) return this.serviceIndex(this.commitIndex);
    }
    appendGroup(voters`,
  ],
  "a learner votes": [
    members,
    "TestLearners2P",
    "voters.forEach(",
    "[...voters, ...this.group().learners].forEach(",
  ],
  "a former leader keeps its heartbeat timer": [
    callbacks,
    "TestReElection2A",
    "    clearInterval(this.heartbeatTimer);\n",
    "",
  ],
  "a candidate starts no second election": [
    callbacks,
    "TestReElection2A",
    "  campaign() {\n    this.waitForLeader();\n",
    "  campaign() {\n",
  ],
  "a follower saves its log before it appends the entries": [
    callbacks,
    "TestPersist22C",
    "      this.log.push(...entries.slice(firstNew));\n      this.save();\n",
    "      this.save();\n      this.log.push(...entries.slice(firstNew));\n",
  ],
  "a follower refuses at the index at which the leader will retry": [
    callbacks,
    "TestRejoin2B",
    "retryAt: this.startOfTerm(prevLogIndex)",
    "retryAt: prevLogIndex + 1",
  ],
  "an installed snapshot is not applied": [
    callbacks,
    "TestCatchingUp2X",
    "    this.commit(lastIncludedIndex);\n",
    "    this.commitIndex = lastIncludedIndex;\n",
  ],
  "a leader sends nothing after its second election": [
    labStyle,
    "TestSnapshotInstall2D",
    "    void this.replicator(this.currentTerm);\n",
    "    if (!this.hasLed) void this.replicator(this.currentTerm);\n    this.hasLed = true;\n",
  ],
  "a leader remains leader without a majority": [
    members,
    "TestBridges2X",
    "if (!this.hearsMajority())",
    "if (false)",
  ],
} as const;

it("the first sentences name faults in Rafts of other styles", async () => {
  const blocks: string[] = [];
  for (const [name, [file, test, before, after]] of Object.entries(faults)) {
    const directory = newDirectory();
    cpSync(dirname(fileOf(file)), directory, { recursive: true });
    const path = join(directory, file.split("/").at(-1)!);
    const code = readFileSync(path, "utf8");
    expect(code).toContain(before);
    writeFileSync(path, code.replace(before, after));
    const raft = await bundle(path);
    let failure: Failure | undefined;
    for (const job of jobsOf(test, [1, 2, 7, 3, 4, 5, 6])) {
      const [quick] = await runAll(raft, [job], { confirmFailures: false, traceLevel: "none" });
      if (quick!.failure === undefined) continue;
      ({ failure } = (await runAll(raft, [job], { record: true }))[0]!);
      break;
    }
    expect(failure, name).toBeDefined();
    const { sentence, facts = [] } = failure?.findings.explanation ?? {
      sentence: "not explained",
    };
    const first = facts.slice(0, 3).map((fact) => `\n  - ${fact}`);
    blocks.push(`${name}: ${test}\n${failure?.cause}\n  ${sentence}${first.join("")}\n`);
  }
  await expect(blocks.join("\n")).toMatchFileSnapshot("other-styles.txt");
});

it("a Raft whose entries have another name is not accused", async () => {
  const path = join(newDirectory(), "raft.cjs");
  writeFileSync(path, readFileSync(fileOf(callbacks), "utf8").replace(/\bentries\b/g, "batch"));
  const [result] = await runAll(await bundle(path), jobsOf("TestPersist22C", [1]));
  expect(result!.failure).toBeUndefined();
});
