import { shownPath } from "@raft-stress/results";
import { isBelow } from "@raft-stress/system/paths";

const maxListed = 3;

/**
 * What the sandbox has noticed in one run that may explain a failure, although a correct Raft can
 * do the same. It never changes a run, and is ignored if the run passes.
 *
 * For example, a server looks for `servers.json`, which is hidden, and so knows no peers. Another
 * looks for its `state.json`, which a real run has left, but later writes it: that is no finding.
 */
export class SandboxFindings {
  /** A hidden file or directory that servers can read in this run, which is an experiment. */
  readonly revealedPath: string | undefined;
  /** The first use of a transport that is not simulated, and what to do. */
  unsupportedTransport: string | undefined = undefined;
  /** The first HTTP message whose Content-Length was not that of its body. */
  wrongLength: string | undefined = undefined;
  /** The project's hidden files and directories that a server has looked for. */
  readonly missedPaths = new Set<string>();
  /** The modules that a server has required, but that are not in its bundle. */
  readonly missedModules = new Set<string>();
  /** The paths that a server has created, changed or removed. */
  readonly changedPaths = new Set<string>();

  constructor(revealedPath: string | undefined) {
    this.revealedPath = revealedPath;
  }

  /** Returns the missed paths that are not the servers' own data. */
  hiddenInputs(): readonly string[] {
    const changed = [...this.changedPaths];
    return [...this.missedPaths].filter((path) => !changed.some((each) => isBelow(each, path)));
  }

  /** Returns sentences for the report of a failure. */
  notes(): readonly string[] {
    const inputs = this.hiddenInputs().slice(0, maxListed);
    const hidden = inputs.map((path) => `a server looked for ${describeHidden(path)}`);
    return [this.unsupportedTransport ?? [], this.wrongLength ?? [], hidden].flat();
  }
}

export function describeHidden(path: string): string {
  return (
    `'${shownPath(path) || "."}', which exists in the project but is hidden from servers, in ` +
    "case it has the data of a real run. If it is an input, move it into a directory named " +
    "config, or let makeRaft write it to the simulated disk (raft-stress help typescript)"
  );
}
