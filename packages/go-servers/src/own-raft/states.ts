// Follows the roles, terms, logs and commit indices of a hand-written Raft's servers.

import type { CheckPass } from "@raft-stress/go/raft";
import { shownPath } from "@raft-stress/results";
import type { RaftStates } from "../progress/states.ts";

export function statesOf(pass: CheckPass): RaftStates {
  const changes = pass.history.all.map(({ event, write, parts, isStart }) => {
    const { server, atMs, role, term, stack } = write;
    const place = stack[0] && `${shownPath(stack[0].file)}:${stack[0].line}`;
    return { event, atMs, server, role, term, parts, isStart, place };
  });
  const final = pass.finalStates().map(({ latest: { server, role, term, commit }, lastIndex }) => ({
    server,
    role,
    term,
    commitIndex: commit,
    lastIndex,
  }));
  return { changes, final, hasMessages: false };
}
