// The weights that rank the events of an explanation. The unit is one data dependence: the last
// assignment to a field that a statement read has distance 1. The other weights were tuned on the
// bugs planted in the tests; the snapshots in subjects/go/explanations show the effect of a
// change.

/** The initial distances of the slice's starting points, other than the failed check itself. */
export const startDistance = {
  close: 0.6, // also added for each further starting point of a rule
  earlier: 0.7, // an event or a caller before the last one
  related: 1,
  remote: 2,
  background: 3, // the record is shown, but its dependences rarely are
  showOnly: 4, // the bug is known, so no dependence is shown
} as const;

/** The distance from a record to one that it depends on. */
export const edgeDistance = {
  sender: 0.2, // from a message to the statement that sent it
  intoRaft: 2, // from a service into Raft, which is rarely at fault
  literal: 0.3, // from a message to the values that its literal read
  ownValue: 1.6, // from `x += y` to the last assignment to x
  earlierWriter: 0.4, // for each later assignment to the same field
  skip: 0.5, // from a field to the condition that skipped its assignment
  rejection: 0.9, // from a repeated rejection to the condition in its handler
  sending: 1.2, // from a message to the innermost condition around it
  outer: 0.5, // for each further condition around a statement
  passed: 1.2, // added for an earlier check that did not exit the function
  earlierPassed: 0.3, // added for each further such check
  staleCheck: 0.3, // to a condition that became stale before the statement
  invalidation: 0.2, // to the assignment that made it stale
  copied: 0.3, // the factor for a value that a literal only copies
} as const;

/** Penalties that are added to a record's distance when the events to show are ranked. */
export const penalty = {
  usualResult: 1.2, // a condition with its more frequent result
  condition: 0.3,
  routine: 1.5, // reads no mutable state, is in a constructor, or registers a channel
  counter: 1, // such as `rf.lastApplied++`
  restart: -0.8, // a restart or a snapshot is reached only for a field that it may have lost
} as const;

/** Beyond this distance, the search would reach nearly the whole run. */
export const maxDistance = 5.5;
/** Events with a higher score are hidden. */
export const maxScore = 4.2;
