// Identities that releases have stored for failures that have other identities now. One former
// identity may have become several, and only a run tells which. So the code that detects a failure
// names the change, and the failure carries its former identity to the stored data that has it.
import type { FormerIdentity, Identity } from "./id.ts";

/**
 * Stored with each id. A former id may equal the current id of another failure, so it applies only
 * to data up to its own `idVersion`.
 */
export const idVersion = 3;

interface Change extends Omit<FormerIdentity, "cause" | "id"> {
  /** Whether the release stored ids, which began with 1.4.0. */
  readonly hadId?: boolean;
}

const changes = {
  /** 1.2.0 read the output of a test runner as that of any command. */
  runnerOutput: {},
  /** 1.3.0 stored a runner's outer error for all the errors within it. */
  innerError: { isBroad: true },
  /** 1.3.0 named the calling line only if the failing line was in a test file. */
  callingLine: { isBroad: true },
  /** 1.3.0 took only the last line of an error that Node itself has thrown. */
  nodeError: { isBroad: true },
  /** Only one line of a message in an unknown format counted in 1.4.0. */
  wholeMessage: { hadId: true, isBroad: true },
  /** A Python test that hangs was only a timeout, without its line. */
  pythonHang: {},
  /** A program that printed stacks after its message was identified by their last frame. */
  messageBeforeStacks: { hadId: true },
  /** A call of `os.Exit` was identified by what the program had printed before. */
  exitCall: { hadId: true },
  /** A stale read after the faults had ended was reported as a lost write. */
  staleRead: { hadId: true },
  /** Up to 1.7.0, servers without progress were blamed on any wait that the trial run lacked. */
  routineWaits: { hadId: true, isBroad: true, idVersion: 2 },
  /** Up to 1.8.0, a lab's fatal message of several lines was overlooked. */
  fatalOfSeveralLines: { hadId: true, isBroad: true, idVersion: 2 },
  /** Up to 1.8.0, deadlocks were told from timeouts by how long goroutines had waited. */
  provenDeadlock: { hadId: true, isBroad: true, idVersion: 2 },
  /** Up to 1.8.0, all rules of an invariant had one identity. */
  invariantRule: { hadId: true, isBroad: true, isRetired: true },
  /** Up to 1.8.0, an exception was identified by the handler that had reached it. */
  throwingLine: { hadId: true, isBroad: true, isRetired: true },
  /** Up to 1.10.0, the panic for a late `t.Log` included the logged text. */
  lateLog: {},
  /** Up to 1.10.0, the race in the course's tester looked like a Raft that applies out of order. */
  testerRace: { hadId: true, isBroad: true, idVersion: 3 },
  /** Up to 1.11.0, a lab whose clerks piled up behind a lock ran until its time limit. */
  earlyDeadlock: { hadId: true, isBroad: true, idVersion: 3 },
  /** Up to 1.11.0, an assertion was placed in its library, if that does not call `t.Helper`. */
  assertionLibrary: { hadId: true, isBroad: true, idVersion: 3 },
  /** Up to 1.11.0, a run that used up its CPU time on WebAssembly had no stacks. */
  overdueWithoutStacks: { hadId: true, isBroad: true, idVersion: 3 },
  /** Up to 2.0.0, a hang that --for had ended was a cause of its own. */
  hangAtEndOfFor: { hadId: true, isBroad: true, idVersion: 3 },
  /** Up to 2.0.0, servers with a stuck applier or Raft loop were blamed on a line of their log. */
  stuckLoop: { hadId: true, isBroad: true, idVersion: 3 },
} satisfies Record<string, Change>;

/** Adds the identities that a failure had before a change, unless they are its current one. */
export function withFormer<Failure extends Identity>(
  failure: Failure,
  change: keyof typeof changes,
  ...former: readonly (Identity | undefined)[]
): Failure {
  const { hadId, ...scope }: Change = changes[change];
  const keyOf = ({ cause, id }: Identity) => JSON.stringify([cause, hadId && id]);
  const all = former.filter((each) => each !== undefined);
  const formerly = new Set([
    ...[...all, failure].flatMap((each) => each.formerly ?? []),
    ...all
      .filter((each) => keyOf(each) !== keyOf(failure))
      .map(({ cause, id }) => ({ cause, ...(hadId && { id }), ...scope })),
  ]);
  return formerly.size === 0 ? failure : { ...failure, formerly: [...formerly] };
}
