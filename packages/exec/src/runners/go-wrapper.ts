// Without -v, Go reports a package whose tests have all skipped themselves as `ok`. To add the flag
// behind a script, the runs find a wrapper of `go` on their PATH. GOFLAGS cannot do that: a script
// may replace it, and it would also change the output that a script parses.
import { mkdirSync, writeFileSync } from "node:fs";
import { delimiter, join, resolve } from "node:path";
import type { Scratch } from "@raft-stress/runner";
import { isExecutable } from "@raft-stress/system/files";
import { pathsOnPath } from "@raft-stress/system/paths";
import { shQuote } from "@raft-stress/system/shell";
import type { Variables } from "./runner.ts";

export const startLine = "raft-stress: adding -v to go test";
export const passLine = "raft-stress: go test has exited with status 0";

/** Returns the variables with which a run uses the wrapper. */
export function installGoWrapper(scratch: Scratch): Variables {
  const go = pathsOnPath("go").find(isExecutable);
  if (go === undefined || process.platform === "win32") return {};
  const directory = join(scratch.path, "bin");
  mkdirSync(directory);
  writeFileSync(join(directory, "go"), script(resolve(go), directory, scratch), { mode: 0o755 });
  return { PATH: directory + delimiter + process.env.PATH };
}

const script = (go: string, directory: string, scratch: Scratch) => `#!/bin/sh
go=${shQuote(go)} own=${shQuote(directory)}
# The go of a version manager may search the PATH again.
case $PATH in *"$own:"*) PATH=\${PATH%%"$own:"*}\${PATH#*"$own:"};; esac

is_shown() {
  for output in ${scratch.outputsPattern}; do [ /dev/fd/1 -ef "$output" ] && return; done
  false
}
case " $* " in *" -v=false "* | *" -test.v=false "*) exec "$go" "$@";; esac
is_shown || exec "$go" "$@"

# -C must be the first flag.
case "$1 $2 $3" in
  "test -C "*) place=-C=$3; shift 3;;
  "test -C="*) place=$2; shift 2;;
  "test "*) place=; shift;;
  "-C "*" test") place=-C=$2; shift 3;;
  "-C="*" test "*) place=$1; shift 2;;
  *) exec "$go" "$@";;
esac
echo '${startLine}'
"$go" test \${place:+"$place"} -v "$@" && echo '${passLine}'
`;

interface OutputPart {
  readonly text: string;
  /** Whether it is all the output of one `go test -v`, which has exited with status 0. */
  readonly isVerbosePass: boolean;
}

/** Splits an output at the wrapper's lines. */
export function splitAtWrapper(output: string): readonly OutputPart[] {
  const parts = output.split(new RegExp(`(${startLine}|${passLine})\n`));
  const lines = parts.filter((_, i) => i % 2 === 1);
  // With `make -j`, the outputs of several commands may be mixed.
  const isMixed = lines.some((line, i) => line === passLine && lines[i + 1] === passLine);
  if (isMixed)
    return [{ text: parts.filter((_, i) => i % 2 === 0).join(""), isVerbosePass: false }];
  return parts.flatMap((text, i) =>
    i % 2 === 0 ? { text, isVerbosePass: parts[i + 1] === passLine } : [],
  );
}
