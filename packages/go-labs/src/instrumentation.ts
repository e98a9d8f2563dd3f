// Adds the hooks that report a lab's messages, saves and applied commands, and the tests of part X.

import type { ChangedFile } from "@raft-stress/engine/build/hooks";
import {
  type Build,
  hookedPackage,
  type Instrumentation,
  type Instrumented,
  type PlaceHooks,
  withHelpers,
} from "@raft-stress/engine/build/instrumentation";
import type { GoPackage } from "@raft-stress/engine/build/packages";
import { helperFiles } from "@raft-stress/go/hook-sources";
import type { PackageFacts } from "@raft-stress/go/kind";
import type { StateLayout } from "@raft-stress/go/raft";
import { isTesterFile } from "@raft-stress/go-output";
import { networkIn } from "./detection.ts";
import { planSources } from "./plans/sources.ts";
import type { PlanSupport } from "./plans/tests.ts";
import type { Handler } from "./recognition/handlers.ts";
import { labHelperFiles } from "./runtime.ts";

/** Information about a lab, collected during its build. */
export interface LabFacts extends PackageFacts {
  /** The name of the labs' network package: labrpc, or a renamed copy of it. */
  readonly network?: string;
  /** The names of the hooks that were placed. */
  readonly hooks: readonly string[];
  readonly plans: PlanSupport;
  /** The RPCs of its Raft. */
  readonly handlers?: readonly Handler[];
}

interface LabFile extends ChangedFile, Partial<Pick<LabFacts, "plans" | "handlers">> {
  readonly nodes?: StateLayout;
}

export const noLab: LabFacts = { isLab: false, hooks: [], plans: { tests: [], lacks: {} } };

/** These hooks are only valid together. With a subset, the checks would draw false conclusions. */
const networkHooks = [
  ...["ClientEnd.Call", "reqMsg", "Service.dispatch", "MakeService", "MakeNetwork"],
  ...["Network.MakeEnd", "Network.Connect", "Network.DeleteServer"],
];

/** Returns the required labrpc hooks that are not among `names`. */
export function missingNetworkHooks(names: readonly string[]): readonly string[] {
  return networkHooks.filter((name) => !names.includes(name));
}

/** Returns undefined if the packages are not a lab. */
export function labHooks({ packages, isRace, tested }: Build): Instrumentation | undefined {
  const network = networkIn(packages);
  if (network === undefined) return undefined;
  const helpersOf = (goPackage: GoPackage) => {
    // With the race detector the lab keeps its own codec, because our lock would hide data races.
    if (goPackage.name === "labgob") return isRace ? [] : ["codec"];
    return goPackage === network ? ["network", "notes"] : ["server", "schedule", "notes"];
  };
  const directories = packages
    .filter(({ isOwn }) => isOwn)
    .map((goPackage) => hookedPackage(goPackage, helpersOf(goPackage)))
    .map((directory) => ({
      ...directory,
      sources: directory.sources.map((each) => ({ ...each, isTester: isTesterFile(each.path) })),
    }));
  const filesByHelper = Object.fromEntries([
    ...["codec", "network", "server"].map((name) => [name, labHelperFiles(name, isRace)]),
    ...["notes", "schedule"].map((name) => [name, helperFiles(name)]),
  ]);
  const plans = planSources(packages, network, tested);

  /** If `whyNoPlans` is given, part X is left out. */
  async function apply(place: PlaceHooks, whyNoPlans?: string): Promise<Instrumented> {
    const hasPlans = plans !== undefined && whyNoPlans === undefined;
    const request = { folders: directories, planTests: hasPlans ? plans.tests : {} };
    const found: readonly LabFile[] = await place(request);
    const names = found.flatMap(({ hooks }) => hooks.map(({ name }) => name));
    const missing = missingNetworkHooks(names);
    if (hasPlans && missing.length > 0)
      return apply(place, `labrpc differs from the course's in ${missing.join(", ")}`);
    const files = found.filter(
      ({ hooks }) => missing.length === 0 || hooks[0]?.helper !== "network",
    );
    const overlay = withHelpers(files, directories, filesByHelper);
    if (hasPlans) for (const [path, text] of plans.interpreter) overlay.set(path, text);
    const none = { ...noLab.plans, ...(whyNoPlans && { whyNone: whyNoPlans }) };
    const placed: LabFacts = {
      isLab: true,
      network: network!.name,
      hooks: [...new Set(names)].sort(),
      plans: found.find((file) => file.plans)?.plans ?? none,
      handlers: found.flatMap(({ handlers = [] }) => handlers),
      nodeLayout: found.find((file) => file.nodes)?.nodes,
    };
    return { overlay, placed };
  }

  return {
    identity: [directories, filesByHelper, plans],
    apply: (place) => apply(place),
    // If part X does not compile, the lab's own tests must still run.
    ...(plans && { fallback: apply }),
    isFramework: isTesterFile,
  };
}
