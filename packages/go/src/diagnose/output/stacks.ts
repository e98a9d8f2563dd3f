/**
 * Returns where a test is, from the stacks of all goroutines: `, the test waits (chan receive) in
 * raft.TestBasic (lab_test.go:17)`. If the test waits for a subtest, this is where the subtest is.
 * Empty if the stacks lack the test.
 */
export function whereTestIs(output: string, test: string): string {
  const [name] = test.split("/") as [string];
  const all = output.split(/\n\n/).filter((block) => /^goroutine \d+ /m.test(block));
  const own = all.filter((block) => block.includes(`.${name}(`) || block.includes(`.${name}.func`));
  const tests = all.filter((block) => block.includes("testing.tRunner("));
  const isParent = (block: string) => /^testing\.\(\*T\)\.Run\(/m.test(block);
  const stack = [...own, ...tests].find((block) => !isParent(block)) ?? own[0] ?? "";
  // A test that waits for the network is in the function that uses it.
  const goSources = /^\s+(\S+\/src\/)testing\/testing\.go:/m.exec(stack)?.[1];
  const isLibrary = (file: string) =>
    file.endsWith("/labrpc.go") || (goSources !== undefined && file.startsWith(goSources));
  const place = topGoFrame(stack, isLibrary);
  if (place === undefined) return "";
  const state = /^goroutine \d+ [^[]*\[([^\],]+)/m.exec(stack)?.[1];
  const isRunning = state === undefined || state.startsWith("run");
  return `, the test ${isRunning ? "is" : `waits (${state})`} in ${place}`;
}

/** The folders of Go's library. No other import path can begin with one of them. */
const goLibrary = new Set(
  (
    "archive bufio bytes cmp compress container context crypto database debug embed encoding " +
    "errors expvar flag fmt go hash html image index internal io iter log maps math mime net os " +
    "panic path plugin reflect regexp runtime slices sort strconv strings sync syscall testing " +
    "text time unicode unique vendor weak"
  ).split(" "),
);

/** Reports whether a function such as `log.Panicf` or `net/http.Get` is Go's own. */
function isGoFunction(name: string): boolean {
  const [path] = name.split(/[([]/) as [string];
  return goLibrary.has(path.split(path.includes("/") ? "/" : ".")[0]!);
}

/** Matches functions that the virtual clock adds to the user's packages. */
const addedFunction = /[.*]raftStress/;

export function isAddedOrGo(name: string): boolean {
  return isGoFunction(name) || addedFunction.test(name);
}

/** Returns the calls in a stack. It has two lines for each: `FUNCTION(ARGUMENTS)`, `FILE:LINE`. */
export function* framesIn(text: string) {
  const calls = /^ *(?!created by )(\S.*)\((?:[^()\n]*|\.\.\.)\)\n\s+(\S+\.go):(\d+)/gm;
  for (const [, name, file, line] of text.matchAll(calls))
    yield { name: name!, file: file!, line: Number(line) };
}

/** Returns the innermost function that is not Go's own: `kv.(*Server).apply (server.go:120)`. */
export function topGoFrame(
  text: string,
  isSkipped?: (file: string) => boolean,
): string | undefined {
  for (const { name, file, line } of framesIn(text)) {
    if (isAddedOrGo(name) || isSkipped?.(file)) continue;
    if (/\/src\/(?:runtime|testing|sync|internal)\//.test(file)) continue;
    return `${shortName(name)} (${file.split("/").at(-1)}:${line})`;
  }
  return undefined;
}

/** Shortens `example.org/lab/raft.(*Raft).tick` to `raft.(*Raft).tick`. */
function shortName(call: string): string {
  return call.split("/").at(-1)!;
}
