import {
  type GoInput,
  type ImpliedCall,
  type InvariantViolation,
  type PaperCall,
  type RequestNumbers,
  type RpcKind,
  rpcKinds,
} from "@raft-stress/harness/invariants";

export type ViolationReport = (violation: InvariantViolation) => void;

/** The number and the virtual time of an event. */
export interface Moment {
  readonly event: number;
  readonly atUs: number;
}

/** Inputs of the checks that a lab does not show. */
export interface Gap {
  readonly inputs: readonly GoInput[];
  /** For example `AppendEntries has no field PrevLogTerm`. */
  readonly reason: string;
  /** What to put into --go-names if only a name differs, such as `PrevLogTerm=NAME`. */
  readonly naming?: string;
  /** Whether other runs of the same lab may have these inputs. */
  readonly isOccasional?: boolean;
}

export const methodNames: Readonly<Record<RpcKind, string>> = {
  [rpcKinds.requestVote]: "RequestVote",
  [rpcKinds.appendEntries]: "AppendEntries",
  [rpcKinds.installSnapshot]: "InstallSnapshot",
};

/** A request, as the instrumented code reports it. Indices have the values of the message. */
export interface Request extends RequestNumbers {
  readonly terms: Int32Array | undefined;
  /** Whether it is a RequestVote with a flag that is not in the paper, such as a pre-vote. */
  readonly isOther: boolean;
  /** Whether it is a RequestVote without the end of the log. */
  readonly lacksLog?: boolean;
}

/** A reply. Fields are undefined if the message does not have them. */
export interface Reply {
  /** Also undefined if it is lower than that of the request: then it tells nothing. */
  readonly term: number | undefined;
  /** `voteGranted` or `success`. */
  readonly isGranted: boolean | undefined;
  readonly matchIndex: number | undefined;
}

export interface Route {
  readonly from: number;
  readonly to: number;
  readonly kind: RpcKind;
}

export interface SentCall extends Route {
  readonly paper: PaperCall;
  readonly implied: ImpliedCall;
  readonly request: Request;
  /** The number of starts of the receiver when the request arrived; undefined before. */
  boots?: number;
  /** `voteGranted` or `success` in the reply, once there is one. */
  isGranted?: boolean | undefined;
}

/** Returns the fields of a request by their names in the paper. */
export function fieldsOf(kind: RpcKind, { term, index, logTerm, terms, isOther }: Request): object {
  const other = isOther ? { isOther } : {};
  if (kind === rpcKinds.requestVote)
    return { ...other, term, lastLogIndex: index, lastLogTerm: logTerm };
  if (kind === rpcKinds.installSnapshot)
    return { term, lastIncludedIndex: index, lastIncludedTerm: logTerm };
  const entries = terms === undefined ? "unreadable" : entriesWith(terms);
  return { term, prevLogIndex: index, prevLogTerm: logTerm, entries };
}

/** Only the terms of entries are known, so that successive entries of a term are one object. */
function entriesWith(terms: Int32Array): readonly { readonly term: number }[] {
  const entries = new Array<{ readonly term: number }>(terms.length);
  let entry = { term: -1 };
  for (let i = 0; i < terms.length; i++) {
    if (terms[i] !== entry.term) entry = { term: terms[i]! };
    entries[i] = entry;
  }
  return entries;
}
