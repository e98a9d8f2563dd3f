import { execa } from "execa";

/** Shows a text in `$PAGER` or less. Returns false if there is no terminal or no pager. */
export async function showInPager(input: string): Promise<boolean> {
  const { PAGER, LESS = "FRX" } = process.env;
  if (!process.stdout.isTTY || PAGER === "") return false;
  // The pager handles Ctrl-C itself.
  process.on("SIGINT", () => {});
  // Without -R, less shows colour codes as text.
  const env = { LESS: `-R ${LESS}` };
  // `more` reads its keys from stderr.
  const options = { input, stdout: "inherit", stderr: "inherit", env, reject: false } as const;
  const { exitCode } = await execa(PAGER ?? "less", { ...options, shell: PAGER !== undefined });
  return exitCode === 0;
}
