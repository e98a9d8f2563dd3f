// What a rule can report besides steps. A rule writes no text: describe/findings.ts words these,
// and a finding that states a count or an absence must hold its `Tally`.
import type { explainViolation } from "@raft-stress/checks/linearizability";
import type { ExecutionRecord } from "@raft-stress/go/recorder";
import type { Goroutine, WaitChain, WrongValue } from "@raft-stress/go-output";
import type { Absence, Tally } from "../run/tally.ts";
import type { Lowering } from "../run/writes.ts";

type Write = ExecutionRecord<"set">;
type Apply = ExecutionRecord<"apply">;

interface Fields {
  lowered: Lowering;
  unsaved: { writes: readonly Write[]; saves: Absence };
  duplicateIndex: { start: ExecutionRecord<"start"> };
  /** The interval lies between a leader's last request and an election. */
  silentLeader: { wait: ExecutionRecord; requests: Absence };
  /** `sender` is the statement that starts the goroutines of the calls, or one of the calls. */
  busiestLine: { sender: ExecutionRecord; calls: Tally<"call"> };
  senderLoops: { starts: readonly ExecutionRecord<"go">[] };
  /** The interval lies between a restart and the first command. */
  unreadSnapshot: { first: Apply; loads: Absence };
  erasedSnapshot: { boot: ExecutionRecord };
  /** The interval begins at a start of the server, or at a call of Snapshot. */
  noSnapshot: { saves: Absence };
  wrongValue: { wrong: WrongValue };
  contradiction: ReturnType<typeof explainViolation>;
  keptFields: { names: readonly string[] };
  /** The mean duration of each phase of an operation. */
  latency: { phasesMs: readonly number[] };
  /** The chains end at the same line. `isLab` is needed to tell which frames are the user's. */
  blocked: { chains: readonly WaitChain[]; isLab: boolean };
  /** The conditions of a loop have had the same results and operands since this time. */
  endlessLoop: { last: ExecutionRecord<"test">; sinceMs: number };
  heldLock: { waiter: Goroutine; holder: Goroutine };
}

export type Finding = {
  [Kind in keyof Fields]: { readonly kind: Kind } & Readonly<Fields[Kind]>;
}[keyof Fields];
