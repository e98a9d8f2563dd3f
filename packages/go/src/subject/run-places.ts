// Decides in which directory the Go runs in real time work.
import { CannotCompile } from "@raft-stress/engine/build/go-tool";
import type { GoPackage } from "@raft-stress/engine/build/packages";
import { RealTimeCopies, TooLargeToCopy } from "@raft-stress/engine/programs/real-time-copies";
import type { RunPlace, RunPlaces } from "@raft-stress/processes";
import type { OpenRequest } from "@raft-stress/runner";
import { compileError, loadError } from "./go-package.ts";

interface GoPlaces extends RunPlaces {
  readonly warnings: readonly string[];
  /** Whether `runtime.Caller` must be made to return paths in the run's copy. */
  readonly usesCaller: boolean;
  readonly packages: readonly GoPackage[];
}

/**
 * Returns a copy of the user's files for each run. If they are too large, a whole package runs as
 * under `go test`. Single tests and control runs do not, because the simulated runs would copy what
 * they change.
 */
export async function openPlaces(
  { options }: OpenRequest,
  directory: string,
  scope: "package" | "tests",
): Promise<GoPlaces> {
  try {
    return await RealTimeCopies.open(directory, options);
  } catch (error) {
    if (error instanceof CannotCompile) throw compileError(directory, error.message);
    if (!(error instanceof TooLargeToCopy)) throw error;
    if (scope === "package") return oneAtATime(directory, error.message);
    throw loadError(`${error.message}. With --clock real, such tests run in their own directory.`);
  }
}

/** Two runs that each change a fixture and put it back could leave it changed. */
function oneAtATime(directory: string, why: string): GoPlaces {
  let lastRelease = Promise.resolve();
  let isClosed = false;
  return {
    usesCaller: false,
    packages: [],
    warnings: [`as with go test, runs work in the package's directory, one at a time: ${why}`],
    async acquire(): Promise<RunPlace | undefined> {
      const turn = lastRelease;
      let release = () => {};
      lastRelease = new Promise((resolve) => {
        release = resolve;
      });
      await turn;
      if (!isClosed) return { directory, release };
      release();
      return undefined;
    },
    close() {
      isClosed = true;
    },
  };
}
