import { electionWith } from "./election.mjs";

function step() {
  throw new Error("no timer");
}

export function makeRaft(env) {
  if (env.me === 0 && Math.random() < 0.5) setTimeout(step, 50);
  return electionWith(env, step);
}
