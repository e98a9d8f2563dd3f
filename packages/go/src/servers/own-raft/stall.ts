// Says what the servers' states show about a cluster that makes no progress.
import type { StatePart } from "@raft-stress/harness/failure";
import { formatSeconds } from "@raft-stress/harness/results";
import type { FinalState } from "../../raft/observer/check-pass.ts";
import type { NumberedWrite, WriteHistory } from "../../raft/observer/history.ts";
import { functionOf, lineOf } from "../../verdict/frames.ts";
import type { ClusterRecord } from "../record.ts";
import { isCutOff } from "../routine.ts";

/** Returns one line for each server, and then what has stopped changing. */
export function stallLines(
  states: readonly FinalState[],
  history: WriteHistory,
  record: ClusterRecord,
): readonly string[] {
  const lines = states.map(({ latest, lastIndex }) => {
    const { server, role, term, commit } = latest;
    const log = lastIndex === undefined ? "" : `, last index ${lastIndex}, commit index ${commit}`;
    const remark = isCutOff(record, server) ? " (cut off)" : "";
    return `S${server}${remark}: ${role} in term ${term}${log}`;
  });
  const connected = states.filter(({ latest }) => !isCutOff(record, latest.server));
  if (connected.length === 0) return lines;
  return [...lines, ...leadsOf(connected, history, record)];
}

/** With more elections than this in one wait, the leaders themselves are the lead. */
const maxUsualElections = 2;

function leadsOf(states: readonly FinalState[], history: WriteHistory, record: ClusterRecord) {
  const servers = states.map(({ latest }) => latest.server);
  const changesOf = (part: StatePart) =>
    history.all.filter(
      ({ write, parts }) => servers.includes(write.server) && parts.includes(part),
    );
  const isDuringWait = ({ write }: NumberedWrite) => write.atMs >= record.checkStartMs;
  const roleChanges = changesOf("role");
  const elections = roleChanges.filter((it) => isDuringWait(it) && it.write.role === "leader");
  if (elections.length > maxUsualElections) {
    const { event, write } = elections.at(-2)!;
    const end = roleChanges.find((it) => it.write.server === write.server && it.event > event);
    const how = end
      ? `; S${write.server} stopped leading term ${write.term} ${whenAndWhere(end)}`
      : "";
    return [`${elections.length} elections were won while the test waited${how}`];
  }
  const halfwayMs = (record.checkStartMs + record.end!.atMs) / 2;
  const leader = states
    .filter(({ latest }) => latest.role === "leader")
    .sort((a, b) => b.latest.term - a.latest.term)[0];
  if (leader !== undefined)
    return [
      ...replicationLeads(leader, states, history, halfwayMs),
      ...states.flatMap((state) => slowCatchUp(state, leader, history, record)),
    ];
  const names = servers.map((server) => `S${server}`).join(", ");
  const last = changesOf("currentTerm").at(-1)!;
  if (last.write.atMs < halfwayMs)
    return [`none of ${names} leads, and their terms last changed ${whenAndWhere(last)}`];
  const terms = new Set(
    changesOf("currentTerm")
      .filter(isDuringWait)
      .map((it) => it.write.term),
  );
  const won = elections.length === 0 ? "none" : elections.length;
  return [
    `${names} went through ${terms.size} terms while the test waited, and won ${won} of them`,
  ];
}

function replicationLeads(
  leader: FinalState,
  states: readonly FinalState[],
  history: WriteHistory,
  halfwayMs: number,
): readonly string[] {
  if (leader.lastIndex === undefined) return [];
  const ifStopped = ({ latest }: FinalState, part: StatePart, name: string) => {
    const last = history.writerOf(latest.server, part)!;
    if (last.write.atMs >= halfwayMs) return [];
    const subject = `the ${name} of S${latest.server}`;
    if (last.isStart) return [`${subject} has not changed since its start`];
    return [`${subject} last changed ${whenAndWhere(last)}`];
  };
  const leads = states.flatMap((state) => {
    if (state.lastIndex === undefined) return [];
    if (state.lastIndex < leader.lastIndex!) return ifStopped(state, "log", "log");
    const reachable = state === leader ? state.lastIndex : leader.latest.commit;
    if (state.latest.commit < reachable) return ifStopped(state, "commitIndex", "commit index");
    return [];
  });
  // If all servers are up to date, the leader may have stopped accepting commands.
  return leads.length > 0 ? leads : ifStopped(leader, "log", "log");
}

/** A follower that still advances in the last tenth of the wait may only have needed more time. */
function slowCatchUp(
  { latest, lastIndex = Infinity }: FinalState,
  leader: FinalState,
  history: WriteHistory,
  { checkStartMs, end }: ClusterRecord,
): readonly string[] {
  const lacksEntries = lastIndex < (leader.lastIndex ?? 0);
  if (!lacksEntries && latest.commit >= leader.latest.commit) return [];
  const last = history.writerOf(latest.server, lacksEntries ? "log" : "commitIndex");
  const lateMs = end!.atMs - (end!.atMs - checkStartMs) / 10;
  if (last === undefined || last.write.atMs < lateMs) return [];
  return [
    `the ${lacksEntries ? "log" : "commit index"} of S${latest.server} was still changing at ` +
      `${formatSeconds(last.write.atMs)}; if it only catches up slowly, raise RecoveryTime`,
  ];
}

function whenAndWhere({ write }: NumberedWrite): string {
  const [frame, caller] = write.stack;
  const time = `at ${formatSeconds(write.atMs)}`;
  if (frame === undefined) return time;
  const from = caller ? `, from ${functionOf(caller)} (${lineOf(caller)})` : "";
  return `${time}, in ${functionOf(frame)} (${lineOf(frame)})${from}`;
}
