// Runs the checks of `go vet` on which `go test` fails. They depend on the version of Go and on
// GOFLAGS, so the go tool is asked for them. `go test` itself would link a second binary.
import { CannotCompile, type GoSettings, go } from "./go-tool.ts";
import { cachedAnswer } from "./library-answers.ts";

/** Returns the findings, or "" if there are none. `args` are build flags, and then packages. */
export async function vetFindings(
  directory: string,
  args: readonly string[],
  settings: GoSettings,
  environment?: Readonly<Record<string, string>>,
): Promise<string> {
  if (settings.flags.get("vet") === "off") return "";
  // Go has other checks for its own packages.
  const input = ["the checks of go test", directory.startsWith(settings.goRoot)];
  try {
    const checks = await cachedAnswer(settings, { input, directories: [] }, async () =>
      checksIn((await go(directory, ["test", "-n", "-a", ...args], environment)).all),
    );
    const { exitCode, all } = await go(directory, ["vet", ...checks, ...args], environment);
    return exitCode === 0 ? "" : all;
  } catch (error) {
    if (error instanceof CannotCompile) return error.message;
    throw error;
  }
}

/**
 * Returns the flags of vet in the commands that `go test -n` prints. The earlier calls of vet are
 * for dependencies. Throws CannotCompile with the output if there is no call.
 */
function checksIn(commands: string): readonly string[] {
  const last = [...commands.matchAll(/vet(?:\.exe)?["']?((?: -\S+)*) \S*vet\.cfg/g)].at(-1);
  if (last === undefined) throw new CannotCompile(commands);
  return last[1]!.split(" ").slice(1);
}
