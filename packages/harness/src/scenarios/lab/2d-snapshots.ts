import { expect } from "./expect.ts";
import type { Lab } from "./lab.ts";
import { type LabTest, raftTest } from "./lab-test.ts";

/** Part D: snapshots, which replace the beginning of the log. */

/** Each server's persisted Raft state must stay below this size. */
const maxStateBytes = 2000;

/**
 * In each of 30 rounds one of three servers is disconnected or crashes, and misses up to 16
 * commands. The others take snapshots, and their persisted Raft state must stay small. Then the
 * server returns and must catch up, from a snapshot if the leader has discarded the entries that it
 * needs. Without `fault` only the size of the state is checked.
 */
function snapshots(fault?: "is disconnected" | "crashes"): (lab: Lab) => Promise<void> {
  return async (lab) => {
    const live = fault === undefined ? lab.servers : lab.servers - 1;
    await lab.one(lab.randomCommand(), lab.servers, { retry: true });
    let leader = await lab.checkOneLeader();
    for (let round = 0; round < 30; round++) {
      // In every third round the target is the leader.
      const [target, sender] = round % 3 === 1 ? [leader, leader + 1] : [leader + 1, leader];
      const servers =
        fault === undefined ? "all servers" : `S${lab.wrap(target)} ${fault}, the others`;
      lab.step(`round ${round}: ${servers} agree on up to 16 commands`);
      if (fault === "is disconnected") lab.disconnect(target);
      if (fault === "crashes") await lab.crash(target);
      if (fault !== undefined) await lab.one(lab.randomCommand(), live, { retry: true });

      const commands = 5 + lab.random.below(10);
      for (let i = 0; i < commands; i++) await lab.propose(sender, lab.randomCommand());
      await lab.one(lab.randomCommand(), live, { retry: true });
      checkStateSize(lab);

      if (fault === undefined) continue;
      lab.step(`round ${round}: S${lab.wrap(target)} returns and must catch up`);
      if (fault === "is disconnected") lab.connect(target);
      else await lab.startAndConnect(target);
      await lab.one(lab.randomCommand(), lab.servers, { retry: true });
      leader = await lab.checkOneLeader();
    }
  };
}

function checkStateSize(lab: Lab): void {
  const { server, bytes } = lab.cluster.largestState();
  expect(bytes < maxStateBytes, () => ({
    cause: "the persisted state is too large",
    symptom: { kind: "stateTooLarge", server },
    expected: `fewer than ${maxStateBytes} bytes on each server`,
    seen: `${bytes} bytes on S${server}`,
    aspect: "economy",
  }));
}

/**
 * In each of five rounds all three servers restart, in most rounds after a new snapshot. The next
 * command must get a higher index than the last one before the restart.
 */
async function allCrash(lab: Lab): Promise<void> {
  await lab.one(lab.randomCommand(), lab.servers, { retry: true });
  for (let round = 0; round < 5; round++) {
    lab.step(`round ${round}: all servers agree on up to 16 commands`);
    const commands = 5 + lab.random.below(10);
    for (let i = 0; i < commands; i++)
      await lab.one(lab.randomCommand(), lab.servers, { retry: true });
    const before = await lab.one(lab.randomCommand(), lab.servers, { retry: true });

    lab.step(`round ${round}: all servers crash and restart`);
    await lab.crashAndRestartAll();
    const after = await lab.one(lab.randomCommand(), lab.servers, { retry: true });
    expect(after >= before + 1, () => ({
      cause: "a command got an index that was taken before the restart",
      expected: `${lab.cluster.logs.nameOf(before + 1)} or above`,
      seen: lab.cluster.logs.nameOf(after),
    }));
  }
}

/**
 * Restarts all three servers twice after a snapshot. The first commands after the first restart
 * make them persist their state again. That must not delete the snapshot.
 */
async function snapshotInit(lab: Lab): Promise<void> {
  await lab.one(lab.randomCommand(), lab.servers, { retry: true });
  lab.step("enough commands for a snapshot");
  for (let i = 0; i < 11; i++) await lab.one(lab.randomCommand(), lab.servers, { retry: true });

  lab.step("all servers restart and persist their state again");
  await lab.crashAndRestartAll();
  await lab.one(lab.randomCommand(), lab.servers, { retry: true });

  lab.step("all servers restart again: the snapshot must not be lost");
  await lab.crashAndRestartAll();
  await lab.one(lab.randomCommand(), lab.servers, { retry: true });
}

const test = (name: string, title: string, script: (lab: Lab) => Promise<void>): LabTest =>
  raftTest("2D", name, 3, title, script);
const unreliable = { reliable: false };
const disconnect = snapshots("is disconnected");
const crash = snapshots("crashes");

export const snapshotTests: readonly LabTest[] = [
  test("SnapshotBasic", "snapshots basic", snapshots()),
  test("SnapshotInstall", "install snapshots (disconnect)", disconnect),
  {
    ...test("SnapshotInstallUnreliable", "install snapshots (disconnect+unreliable)", disconnect),
    ...unreliable,
  },
  test("SnapshotInstallCrash", "install snapshots (crash)", crash),
  {
    ...test("SnapshotInstallUnCrash", "install snapshots (unreliable+crash)", crash),
    ...unreliable,
  },
  test("SnapshotAllCrash", "crash and restart all servers", allCrash),
  test("SnapshotInit", "snapshot initialization after crash", snapshotInit),
];
