import { electionWith } from "./election.mjs";

export const makeRaft = (env) => electionWith(env, (reply) => reply.voteGranted);
