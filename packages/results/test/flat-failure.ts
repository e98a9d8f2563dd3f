// Lets tests write and match a failure as one object, with the field names of the JSON output.
import { liveFailure } from "../src/convert/failure.ts";
import {
  type Description,
  type Evidence,
  type Findings,
  publicKind,
  type RunFailure,
  withDescription,
  withFindings,
} from "../src/index.ts";

type Stored = Parameters<typeof liveFailure>[0];
type Loose<Fields> = { readonly [Name in keyof Fields]?: Fields[Name] | undefined };

type Live = Omit<Description, "further"> & Findings & Pick<RunFailure, "proof">;

export interface FlatFailure
  extends Loose<Omit<Stored, keyof Live | "findings" | "further">>,
    Loose<Live> {
  readonly further?: readonly (FlatFailure | RunFailure)[] | undefined;
  readonly evidence?: readonly Evidence[] | undefined;
}

/** A failure in a line of `--json`. */
export type PublicFailure = Omit<FlatFailure, "further"> & Pick<RunFailure, "cause" | "reason">;

export function flat({ context, findings, ...own }: RunFailure): PublicFailure {
  const { lines: plan, faults: planFaults, linesBefore: planLinesBefore } = context.plan ?? {};
  const kind = publicKind(own);
  return { ...own, ...context, ...findings, kind, plan, planFaults, planLinesBefore };
}

/** The kind is derived as for a stored failure, and the fields that it requires have defaults. */
export function failureWith(fields: FlatFailure | RunFailure): RunFailure {
  if ("context" in fields) return fields;
  const { evidence, explanation, story, state, write, leads, further, ...own } = fields;
  const { cause = "", reason = cause } = own;
  const defaults = {
    ...((evidence ?? own.property) && { property: "Invariant", source: "Figure 2" }),
    ...(own.place && { aspect: "safety" }),
  };
  const findings = evidence && [{ kind: "violation", steps: evidence }];
  const failure = liveFailure({ ...defaults, ...own, cause, reason, findings } as Stored);
  const found = { explanation, story, state, write, leads };
  return withFindings(withDescription(failure, { further: further?.map(failureWith) }), found);
}
