// Rounds of faults, which the scenarios repeat and mix. After each, the cluster can still make
// progress.
import { electionMs, type LabFault, type PlanWriter } from "./writer.ts";

/** Runs commands and elections during a network fault, and usually heals it afterwards. */
function runUnderFault(w: PlanWriter): void {
  w.submit();
  if (w.chance(60)) w.wait(100, electionMs).work();
  else w.wait(10, 300);
  if (w.chance(70)) w.add("heal").submit().wait(2, 400);
}

export const completePartition: LabFault = (w) => {
  if (w.chance(40)) w.add("split", w.target());
  else if (w.size > 3 && w.chance(50)) w.add("split", "LF");
  else w.split(w.majority());
  runUnderFault(w);
};

/**
 * A partial partition: two halves bridged by one server, a ring, a ring of overlapping majorities,
 * a chain, or a star.
 */
export const partialPartition: LabFault = (w) => {
  const order = w.servers();
  const half = w.size >> 1;
  const ring = (width: number) =>
    order.map((_, index) => [...order, ...order].slice(index, index + width));
  const shapes = [
    [order.slice(0, half + 1), order.slice(half)],
    ring(2),
    ring(Math.ceil(half / 2) + 1),
    ring(2).slice(0, -1),
    order.slice(1).map((other) => [order[0]!, other]),
  ];
  w.split(...w.pick(shapes));
  runUnderFault(w);
};

export const oneWayCut: LabFault = (w) => {
  const [target, other] = [w.target(), w.pick(["all", "all", "F", String(w.below(w.size))])];
  if (w.chance(50)) w.add("cut", target, other);
  else w.add("cut", other, target);
  runUnderFault(w);
  w.add("heal");
};

/** A leader is lost just after its election, or while a command is sent, stored or committed. */
export const lostLeader: LabFault = (w) => {
  w.add("elect", "all").submit(3);
  if (w.chance(60)) w.wait(1, 150);
  // The previously lost leader returns.
  if (w.chance(60)) w.add("split", "L").add("start", "all").submit(3);
  else w.add("heal").add("start", "all").add("crash", "L");
};

export const restart: LabFault = (w) => {
  w.work();
  if (w.chance(60)) w.add("restart", w.target());
  else w.add("crash", w.target()).work(12).add("start", "all");
  w.submit().wait(2, 300);
};

const restartAtSave = (w: PlanWriter, servers: string) =>
  w.add(w.pick(["restartBeforeSave", "restartAfterSave"]), servers, w.logUniformInt(1, 3));

/**
 * Restarts servers around a save. The leader may fail afterwards, so the others must have persisted
 * their votes and entries.
 */
export const crashAtSave: LabFault = (w) => {
  w.add("elect", "all");
  restartAtSave(w, w.pick([w.target(), w.target(), w.majority().slice(1).join(""), "all"]));
  w.add("submit", w.logUniformInt(1, 4)).wait(2, 300);
  if (w.chance(50)) w.add("crash", "L").work().add("start", "all");
};

export const clusterCrash: LabFault = (w) => {
  w.work();
  if (w.chance(30)) restartAtSave(w, "all").add("submit", 2).wait(5, 200);
  else if (w.chance(50)) w.add("restart", "all");
  else w.add("crash", "all").add("start", w.majority()).work().add("start", "all");
};

/** Two majorities hold elections at the same time, and the voters that they share restart. */
export const sharedVoters: LabFault = (w) => {
  const order = w.servers();
  const side = (w.size - 1) >> 1;
  const shared = order.slice(side, -side);
  w.split(order.slice(0, -side), order.slice(side));
  if (w.chance(75)) w.add("restartVoters", shared);
  // Candidates that start together are in the same term.
  w.add("restart", w.pick(["all", "L"]))
    .wait(500, 1500)
    .submit()
    .wait(5, 200);
  w.add("calm").add("heal").wait(50, 300);
};

/** Delays votes until their candidate has moved on to a later term. */
export const lateVotes: LabFault = (w) => {
  const [first, second] = w.servers() as [number, number];
  if (w.chance(50)) w.add("lateReplies", w.logUniformInt(400, 2500)).add("elect", [first]);
  else w.add("holdReplies", "all", [first]).add("cut", "L", "all").wait(600, 1500);
  if (w.chance(50)) w.add("isolate", [first, second]).wait(300, electionMs);
  w.add("release").submit().wait(20, 600).add("calm").add("heal").work();
};

/** A candidate without a majority asks a voter again, and gets both replies within its term. */
export const repeatedVotes: LabFault = (w) => {
  w.add("calm").split(w.servers().slice(0, 2)).add("lateReplies", w.between(150, 400));
  w.wait(1500, 3000).add("calm").add("heal");
};

/** Figures 7 and 8: a majority elects a leader, which replicates entries to only some of them. */
export const conflict: LabFault = (w) => {
  const group = w.majority();
  const [leader, ...followers] = group as [number, ...number[]];
  w.split(group).add("elect", w.chance(50) ? [leader] : "all");
  const reached = followers.slice(0, w.below(followers.length + 1));
  if (reached.length < followers.length) w.add("split", ["L", ...reached].join(""));
  if (w.chance(60)) w.add("submit", w.pick([1, 1, 3]));
  w.wait(2, 300);
};

/** A leader loses entries, and is elected again before their acknowledgements arrive. */
export const returningLeader: LabFault = (w) => {
  const [first, follower, second, ...others] = w.servers() as [number, number, number, ...number[]];
  w.add("heal").add("elect", [first]).wait(20, 200);
  w.split([first, follower]).add("holdReplies", [follower], [first]);
  w.add("submit", w.between(2, 6)).wait(110, 300).add("pass");
  w.add("elect", [second]).add("submit", 1).wait(110, 300);
  w.add("split", [follower]).wait(150, 500).add("elect", [first]);
  w.split([first, ...others.slice(0, w.below(2))]).add("submit", w.logUniformInt(1, 6));
  w.wait(5, 200).add("release").wait(50, 300);
};

/** Holds messages back so that later ones, often from later terms, overtake them. */
export const heldMessages: LabFault = (w) => {
  w.add("elect", "all");
  const other = w.pick(["all", "F"]);
  if (w.chance(50)) w.add("holdRequests", "L", other);
  else w.add("holdReplies", other, "L");
  w.submit().wait(20, 400).add("pass").submit(8).wait(5, 300);
  if (w.chance(40))
    w.add("elect", [w.below(w.size)])
      .submit()
      .wait(2, 300);
  if (w.chance(70)) w.add("release").wait(5, 200);
};

export const unreliableNetwork: LabFault = (w) => {
  if (w.chance(50)) w.add("lose", w.between(5, 30));
  if (w.chance(50)) w.add("lateReplies", w.logUniformInt(20, 2500));
  if (w.chance(50)) w.add("lateRequests", w.logUniformInt(10, 1500));
  for (let times = w.between(1, 4); times > 0; times--) w.submit().wait(20, 400);
  if (w.chance(60)) w.add("calm");
};

export const repeatedRequests: LabFault = (w) => {
  if (w.chance(30)) w.add("twice", w.between(20, 100));
  w.work().add("repeat", w.logUniformInt(1, 40)).wait(2, 200);
};

/**
 * Makes a server miss entries that the others then compact, or append conflicting entries as a
 * stale leader.
 */
function fallBehind(w: PlanWriter, id: number): void {
  if (w.chance(40)) w.add("elect", [id]).add("split", [id]).add("submit", w.between(1, 16));
  else if (w.chance(30)) w.add("cut", [id], "all");
  else w.add("split", [id]);
  const others = w.servers().filter((other) => other !== id);
  w.add("elect", others).add("submit", w.logUniformInt(2, 16)).wait(30, 400);
}

/**
 * A follower's replies are lost, so it gets a snapshot of entries that it has. Its slow service has
 * not discarded them yet.
 */
export const needlessSnapshot: LabFault = (w) => {
  w.add("heal").add("elect", "all").add("slowService", "F", w.between(100, 300));
  w.add("cut", "F", "all");
  for (let times = w.between(2, 6); times > 0; times--)
    w.add("submit", w.between(1, 3)).wait(20, 120);
  w.add("heal").wait(110, 300).add("calm");
};

/** A server catches up by a snapshot, and gets that again after further commands. */
export function repeatedSnapshot(w: PlanWriter, id: number): void {
  w.add("calm")
    .add("split", [id])
    .add("elect", "all")
    .add("submit", w.between(12, 16))
    .wait(110, 200);
  w.add("heal").wait(150, 300).add("submit", w.between(1, 3)).wait(110, 200).add("repeat", 10);
}

/** Snapshots and entries arrive late and in any order, also around restarts. */
export const snapshotRace: LabFault = (w) => {
  const id = w.below(w.size);
  fallBehind(w, id);
  if (w.chance(30)) w.add("slowService", [id], w.logUniformInt(2, 100));
  const held = w.below(3);
  if (held === 1) w.add("holdRequests", "all", [id]);
  if (held === 2) w.add("holdReplies", [id], "all");
  w.add("heal");
  if (held > 0) w.wait(110, 600).add("pass");
  w.submit(8).wait(5, 500);
  if (w.chance(30)) w.add("restart", [id]);
  if (w.chance(40)) w.add("elect", [w.pick([id, w.below(w.size)])]).submit();
  w.add("calm").wait(20, 200);
};

/**
 * A former leader receives a snapshot whose last index lies within its conflicting entries, and no
 * later entries. It then starts an election, which shows whether it kept the conflicting entries
 * (Figure 13, step 6).
 */
export const conflictingTail: LabFault = (w) => {
  const [id, other] = w.servers() as [number, number];
  const every = Number(w.steps.find(([verb]) => verb === "snapshots")?.[1] ?? 1);
  w.add("heal")
    .add("elect", [id])
    .add("split", [id])
    .add("submit", 2 * every + 6);
  w.add("elect", [other])
    .add("submit", w.between(every, 2 * every))
    .wait(200, 400);
  w.add("heal").wait(400, 700).add("split", [id]).add("wait", electionMs).add("heal");
};

export const snapshotCrash: LabFault = (w) => {
  const id = w.below(w.size);
  if (w.chance(60)) fallBehind(w, id);
  else w.work(8);
  restartAtSave(w, String(id)).add("heal").submit(8).wait(50, 600);
  if (w.chance(30)) w.add("restart", w.pick(["all", "L", [id]]));
};

export const snapshotTransfer: LabFault = (w) => {
  const id = w.below(w.size);
  w.add("crash", [id])
    .add("elect", "all")
    .add("submitLarge", w.between(4, 10), w.logUniformInt(200, 800));
  w.wait(100, 300).add("start", [id]);
  if (w.chance(50)) restartAtSave(w, String(id));
  else w.wait(1, 150).add("restart", [id]);
  w.wait(100, 600);
};

export const pause: LabFault = (w) => {
  w.add("elect", "all").submit();
  if (w.chance(50)) w.wait(1, 20);
  w.add("pause", w.target())
    .wait(50, 2 * electionMs)
    .submit()
    .wait(2, 200);
  w.add("resume", "all").submit().wait(2, 200);
};

/**
 * The leader and others are paused, often for several elections of the rest. They then answer the
 * requests of all those terms at once.
 */
export const severalPauses: LabFault = (w) => {
  const others = w.servers().slice(0, w.pick([1, w.size >> 1, w.size - 2]));
  w.add("elect", "all")
    .submit()
    .add("pause", `L${others.toSorted().join("")}`);
  w.wait(300, 3 * electionMs)
    .add("resume", "all")
    .submit()
    .wait(20, 200);
};

/** Most clocks are off by up to a quarter. Some run at 30% or 300%. */
export const clockRates: LabFault = (w) => {
  for (const id of w.servers().slice(w.below(w.size)))
    w.add("clockRate", [id], w.chance(15) ? w.pick([30, 300]) : w.between(80, 125));
  w.work().wait(200, 3000);
  w.pick([restart, pause, lostLeader])(w);
};

export const slowService: LabFault = (w) => {
  w.add("slowService", w.pick(["all", w.target()]), w.logUniformInt(2, 200)).work(12);
  w.pick([restart, completePartition, lostLeader])(w);
};

/** The leader's snapshot arrives while the service is still applying older commands. */
export const overtakenService: LabFault = (w) => {
  w.add("elect", "all").add("slowService", "F", w.between(150, 400));
  w.add("submit", w.between(2, 8)).wait(110, 200).add("isolate", "F");
  w.add("submit", w.between(8, 16)).wait(10, 100).add("heal").wait(400, 1500).add("calm");
};

export const slowDisk: LabFault = (w) => {
  w.add("slowDisk", w.pick(["all", w.target()]), w.pick([2, 10, 40]));
  w.pick([restart, completePartition, lostLeader])(w);
};
