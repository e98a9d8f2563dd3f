import { makeRaft as builtIn } from "raft-stress/raft";

class Watchdog {
  beats = 0;
  beat() {
    this.beats += 1;
    if (this.beats === 3) throw new Error("no heartbeat");
  }
}

export function makeRaft(env) {
  const watchdog = new Watchdog();
  setInterval(() => watchdog.beat(), 200);
  return builtIn(env);
}
