import type { TestApi, TestFunction, TestOptions } from "@raft-stress/raft/test";
import type { OptionalMethod } from "@raft-stress/results";
import { MessageRules } from "../net/message-rules.ts";
import type { Lab } from "../scenarios/lab/lab.ts";
import type { LabTest } from "../scenarios/lab/lab-test.ts";
import {
  checkArgument,
  checkArgumentCount,
  checkFunction,
  checkOptions,
  checkServers,
} from "./arguments.ts";
import { CallSite, UsageError } from "./errors.ts";
import { facadeOf } from "./facade.ts";
import { resetCluster } from "./faults.ts";
import { methodOfFeature } from "./features.ts";
import { Script } from "./script.ts";
import { ClusterView } from "./view.ts";

/** A compiled file of `--tests`. */
export interface TestFile {
  /** The file's name in stack traces. */
  readonly scriptName: string;
  /**
   * Evaluates the file with fresh module-level state. `test` is what it imports from
   * raft-stress/test.
   */
  evaluate(test: TestApi): void;
}

export interface UserTest extends LabTest {
  /** The optional Raft methods that the test needs. It is skipped if one is missing. */
  readonly methods: readonly OptionalMethod[];
  readonly isSkipped: boolean;
}

interface Declaration {
  readonly name: string;
  readonly options: TestOptions;
  readonly run: TestFunction;
  readonly site: CallSite;
  readonly isSkipped: boolean;
}

const maxServers = 25;
const maxNameLength = 100;

/** Returns the tests of a file. Throws what its evaluation throws. */
export function declaredTests(file: TestFile): readonly UserTest[] {
  return declarationsOf(file).map((declared) => {
    const { name, options, site, isSkipped } = declared;
    const { servers = 3, voters, needs = [] } = options;
    const line = site.line ?? file.scriptName;
    return {
      name,
      alias: name,
      part: "",
      title: isSkipped ? `${line} (skipped)` : line,
      isSkipped,
      servers: typeof servers === "number" ? servers : servers.toSorted((a, b) => a - b),
      initialVoters: voters && [...voters],
      methods: needs.map((feature) => methodOfFeature[feature]),
      reliable: true,
      snapshots: true,
      run: (lab) => run(lab, file, declared),
    };
  });
}

/** With `only`, returns just the test of that name, which saves a stack for each of the others. */
function declarationsOf(file: TestFile, only?: string): readonly Declaration[] {
  const declarations: Declaration[] = [];
  let isLoading = true;
  const declarer = (isSkipped: boolean) =>
    function test(name: string, ...rest: [TestFunction] | [TestOptions, TestFunction]) {
      if (isLoading && only !== undefined && name !== only) return;
      const [options, run] = rest.length === 1 ? [{}, rest[0]] : rest;
      const declaration = { name, options, run, isSkipped, site: CallSite.of(test) };
      try {
        if (!isLoading)
          throw new UsageError("must be called while its file is loaded, not in a test");
        checkDeclaration(declaration);
        checkArgumentCount([name, ...rest], ["name", "options", "run"], declaration);
      } catch (error) {
        if (!(error instanceof UsageError)) throw error;
        const typeError = new TypeError(`${isSkipped ? "test.skip" : "test"}() ${error.message}`);
        typeError.stack = `${typeError}\n${declaration.site.frames}`;
        throw typeError;
      }
      declarations.push(declaration);
    };
  file.evaluate(Object.assign(declarer(false), { skip: declarer(true) }) as TestApi);
  isLoading = false;
  return declarations;
}

function checkDeclaration({ name, options, run }: Declaration): void {
  // The name must be usable on a command line and in a log header.
  const isName = typeof name === "string" && /^(?![-\s])[^\p{Cc}]*[^\p{Cc}\s]$/u.test(name);
  const expected = `a name of 1 to ${maxNameLength} characters on one line, not starting with -`;
  checkArgument(isName && name.length <= maxNameLength, expected, name);
  if (typeof options === "function") throw new UsageError("needs its options before the function");
  checkFunction(run);
  checkOptions(options, "servers", "voters", "needs");
  const { servers = 3, voters, needs = [] } = options;
  const sizes = [servers].flat();
  const isSize = (size: number) => Number.isInteger(size) && size >= 1 && size <= maxServers;
  checkArgument(sizes.length > 0 && sizes.every(isSize), `1 to ${maxServers} servers`, servers);
  if (voters !== undefined) {
    const isList = Array.isArray(voters) && voters.length > 0;
    const areDistinct = isList && checkServers(voters, Math.min(...sizes)).length === voters.length;
    checkArgument(areDistinct, "a list of different servers as voters", voters);
  }
  const features = Object.keys(methodOfFeature);
  const areFeatures = Array.isArray(needs) && needs.every((name) => features.includes(name));
  checkArgument(areFeatures, `a list of ${features.join(", ")} as needs`, needs);
}

async function run(lab: Lab, file: TestFile, { name, options, site }: Declaration): Promise<void> {
  const { cluster, simulation } = lab;
  const script = new Script(simulation, file.scriptName, site);
  const view = new ClusterView(cluster, options.voters);
  const messages = MessageRules.of(cluster.network);
  const clocks = { clockRates: cluster.servers.map(() => 1), slowed: new Set<number>() };
  const context = {
    lab,
    cluster,
    script,
    view,
    messages,
    ...clocks,
    initialVoters: options.voters,
  };
  lab.userScript = script;
  resetCluster(context);
  lab.begin(`Test: ${name} ...`);
  await script.run(() => {
    const { voters = cluster.servers } = options;
    if (voters.length < cluster.size && view.state(voters[0]!)?.members === undefined)
      throw site.mistake(
        "the option voters needs a Raft with members in its state",
        'to skip the test on others, add needs: ["membership"]',
      );
    // Evaluate the file again, so that module-level variables do not carry over from earlier runs.
    const [declared] = declarationsOf(file, name);
    if (declared !== undefined) return declared.run(facadeOf(context));
    throw site.mistake("the name of the test differs each time that its file is loaded");
  });
  lab.end(Infinity);
}
