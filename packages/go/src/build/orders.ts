// The changes of Go's library that give the schedule of a seed its points, for both engines. The
// functions are in runtime/library: runtime/orders.go and sync/points.go.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { type Change, type Changes, declaring, renamed } from "./changes.ts";

/** Makes the function with this head begin with a point, and with further statements. */
function point(head: string, ...statements: readonly string[]): Change {
  const lines = ["raftStressPoint()", ...statements].map((statement) => `\t${statement}\n`);
  return { from: `${head} {\n`, to: `$&${lines.join("")}` };
}

const sends = "raftStressUse(c, true)";
const receives = "raftStressUse(c, false)";

const inBubble = (test: string, versions: Partial<Change>) =>
  declaring("type g struct {\n", "raftStressIsInBubble(gp *g) bool", test, versions);

export const orderChanges: Changes = {
  "runtime/proc.go": [
    // Two goroutines that wake each other must not run in turns before all others.
    {
      from: "func runqput(pp *p, gp *g, next bool) {\n",
      to: "$&\tnext = false\n\traftStressReady(gp)\n",
    },
    {
      from: "\t\tgp := pp.runq[h%uint32(len(pp.runq))].ptr()\n",
      to: "\t\traftStressPick(pp, h, t)\n$&",
    },
    {
      from: "func execute(gp *g, inheritTime bool) {\n",
      to: "$&\traftStressSwitch(gp)\n\tgp.raftStress.hasYielded = false\n",
    },
    // The go statement.
    {
      from: "func newproc(fn *funcval) {\n",
      to: "$&\traftStressGiven := fn\n\tfn = raftStressEntryOf(fn)\n",
    },
    {
      from: "\t\trunqput(pp, newg, true)\n\n\t\tif mainStarted {\n\t\t\twakep()\n\t\t}\n\t})\n",
      to: "\t\traftStressCreated(newg, raftStressGiven)\n$&\traftStressPoint()\n",
    },
  ],
  "runtime/runtime2.go": [
    { from: "\tgcAssistBytes int64\n", to: "$&\traftStress raftStressGoroutine\n" },
    inBubble("false", { until: 23 }),
    inBubble("gp.syncGroup != nil", { since: 24, until: 24 }),
    inBubble("gp.bubble != nil", { since: 25 }),
  ],
  "runtime/chan.go": [
    point("func chansend1(c *hchan, elem unsafe.Pointer)", sends),
    point("func chanrecv1(c *hchan, elem unsafe.Pointer)", receives),
    point("func chanrecv2(c *hchan, elem unsafe.Pointer) (received bool)", receives),
    point("func selectnbsend(c *hchan, elem unsafe.Pointer) (selected bool)", sends),
    point("func selectnbrecv(elem unsafe.Pointer, c *hchan) (selected, received bool)", receives),
    point("func closechan(c *hchan)"),
  ],
  "runtime/select.go": [
    point(
      "func selectgo(cas0 *scase, order0 *uint16, pc0 *uintptr, nsends, nrecvs int, " +
        "block bool) (int, bool)",
    ),
    { from: "\t\t// Omit cases without channels", to: "\t\traftStressUse(cas.c, i < nsends)\n$&" },
  ],
  "sync/mutex.go": ["Lock", "Unlock"].map((name) => renamed(name, "(m *Mutex) ")),
  "sync/rwmutex.go": ["RLock", "RUnlock"].map((name) => renamed(name, "(rw *RWMutex) ")),
  "sync/waitgroup.go": [
    point("func (wg *WaitGroup) Add(delta int)"),
    { from: "\twg.Add(-1)\n", to: "$&\traftStressPoint()\n" },
    point("func (wg *WaitGroup) Wait()"),
  ],
  "sync/cond.go": ["Signal", "Broadcast"].map((name) => point(`func (c *Cond) ${name}()`)),
  "sync/once.go": [point("func (o *Once) Do(f func())")],
  "sync/atomic/value.go": [
    point("func (v *Value) Load() (val any)"),
    point("func (v *Value) Store(val any)"),
    point("func (v *Value) Swap(new any) (old any)"),
    point("func (v *Value) CompareAndSwap(old, new any) (swapped bool)"),
  ],
};

/**
 * Returns the file of sync/atomic with its types, whose methods get points. The compiler replaces
 * calls of functions such as AddInt32 by instructions, so each gets a twin, RaftStressAddInt32. The
 * methods call the twins, and so does the user's code; see hooks/schedule.go.
 */
export function atomicTypes(goRoot: string): readonly [path: string, source: string] {
  const folder = join(goRoot, "src", "sync", "atomic");
  const read = (name: string) => readFileSync(join(folder, name), "utf8");
  const declarations = readdirSync(folder).filter((name) => /^doc(?:_64)?\.go$/.test(name));
  const functions = [
    ...declarations
      .map(read)
      .join("")
      .matchAll(/^func (\w+)\((.*?)\)(.*)$/gm),
  ];
  const twins = functions.map(([, name, parameters, result]) => {
    const call = `${name}(${parameters!.split(", ").map((each) => each.split(" ")[0])})`;
    const body = `raftStressPoint(); ${result ? "return " : ""}${call}`;
    return `\nfunc RaftStress${name}(${parameters})${result} { ${body} }\n`;
  });
  const calls = new RegExp(`(?<!\\.)\\b(?:${functions.map(([, name]) => name).join("|")})\\(`, "g");
  return [join(folder, "type.go"), read("type.go").replace(calls, "RaftStress$&") + twins.join("")];
}
