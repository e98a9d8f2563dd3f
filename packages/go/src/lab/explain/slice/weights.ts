// All numbers that rank the events of an explanation. The unit is one dependence: the last
// assignment to a field that a statement has read has 1. The others were tuned on the faults of
// the tests; the stored explanations in cli/test/suites/explanations show what a change does.

/** The distance at which a rule begins the search, if not at the failed check itself. */
export const begins = {
  close: 0.6, // also that of each further start of a rule
  earlier: 0.7, // an event or a caller before the last one
  related: 1,
  record: 1.5, // a service's record of a request that it has executed twice
  remote: 2,
  aside: 3, // gets a step, but its dependences seldom do
  settled: 4, // the fault is known, so no dependence gets a step
} as const;

/** The distance from a note to one that it depends on. */
export const far = {
  sender: 0.2, // from a message to the statement that has sent it
  onRaft: 2, // from a service into Raft, which is seldom to blame
  literal: 0.3, // from a message to what its literal has read
  ownValue: 1.6, // from `x += y` to the last assignment to x
  earlierWriter: 0.4, // for each later assignment to the same field
  beforeCrash: 0.5, // from a restart to the last save, and to what that should have saved
  skip: 0.5, // from a field to the condition that has left it as it is
  skipInService: 0.3, // the same for a command
  refusal: 0.9, // from a reply that repeats to the condition of its handler
  sending: 1.2, // from a message to the innermost condition around it
  outer: 0.5, // for each further condition around a statement
  passed: 1.2, // more for a condition that has not left the function
  earlierPassed: 0.3, // for each further one of these
  inHelper: 0.7, // the factor for a condition in a function that the statement has called
  outdated: 0.3, // to a condition whose result has changed before the statement
  outdating: 0.2, // to the assignment that has changed it
  copied: 0.3, // the factor for a value that is only passed on
  besideCopy: 2, // for what else such a statement has read
} as const;

/** What is added to the distance of a note when the events of a block are chosen. */
export const dull = {
  perDoubling: 1 / 6, // of the times that its line has done the same
  usualResult: 1.2, // a condition with its more frequent result
  condition: 0.3,
  routine: 1.5, // it reads no state that changes, is in a constructor, or registers a channel
  counter: 1, // as `rf.lastApplied++`
  restart: -0.8, // a restart or a snapshot is reached only for a field that it may have lost
} as const;

/** Beyond this distance, the search would reach nearly the whole run. */
export const farthest = 5.5;
/** Events with a higher score are hidden. */
export const worthTelling = 4.2;
