import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { CrashOutput } from "../../src/workers/child-pool.ts";

const outOfMemory = `
<--- Last few GCs --->

[13996:0x7ffad0000f00]      602 ms: Mark-Compact 121.7 (154.3) -> 120.1 (186.3) MB, \
75.01 / 0.01 ms allocation failure

<--- JS stacktrace --->

FATAL ERROR: invalid table size Allocation failed - JavaScript heap out of memory
----- Native stack trace -----

 1: 0xb78db3 node::OOMErrorHandler(char const*, v8::OOMDetails const&) [node]
 2: 0xee8300 v8::Utils::ReportOOMFailure(v8::internal::Isolate*, char const*, \
v8::OOMDetails const&) [node]
11: 0xf55510 v8::internal::Builtin_ArrayPrototypeFill(int, unsigned long*, \
v8::internal::Isolate*) [node]
`;

const invalidSize = `

#
# Fatal error in , line 0
# Fatal JavaScript invalid size error 134217728 (see crbug.com/1201626)
#
#
#
#FailureMessage Object: 0x7f074d7f7890
----- Native stack trace -----

 4: 0x1546df2 v8::internal::Runtime_StringToArray(int, unsigned long*, \
v8::internal::Isolate*) [node]
`;

const check = `

#
# Fatal error in , line 0
# Check failed: handle_->IsValid().
#
`;

/** Writes some pieces of output. Returns what was printed. */
function outputOf(...pieces: readonly string[]) {
  let printed = "";
  const output = new CrashOutput((text) => {
    printed += text;
  });
  for (const piece of pieces) output.write(piece);
  return { printed: () => printed, output };
}

describe("V8's crash message", () => {
  it.each([
    [outOfMemory, "invalid table size Allocation failed - JavaScript heap out of memory"],
    [invalidSize, "Fatal JavaScript invalid size error 134217728 (see crbug.com/1201626)"],
    [check, "Check failed: handle_->IsValid()."],
  ])("is parsed, and not printed", (crashMessage, cause) => {
    const { printed, output } = outputOf("a line of the Raft's\n", crashMessage);
    expect(printed()).toBe("a line of the Raft's\n");
    expect(output.cause).toBe(cause);
  });

  it("may arrive in any pieces after its beginning", () => {
    fc.assert(
      fc.property(fc.array(fc.nat(outOfMemory.length - 30), { maxLength: 8 }), (cuts) => {
        const at = [
          0,
          ...cuts.map((cut) => cut + 30).toSorted((a, b) => a - b),
          outOfMemory.length,
        ];
        const { printed, output } = outputOf(
          ...at.slice(1).map((end, i) => outOfMemory.slice(at[i], end)),
        );
        expect(printed()).toBe("");
        expect(output.cause).toMatch(/^invalid table size /);
      }),
    );
  });

  it("is not found in other output", () => {
    fc.assert(
      fc.property(fc.array(fc.string()), (pieces) => {
        const { printed, output } = outputOf(...pieces);
        expect(printed()).toBe(pieces.join(""));
        expect(output.cause).toBe(undefined);
      }),
    );
  });
});
