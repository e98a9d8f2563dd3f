// fixtures/portable compares these sockets with those of a real machine.
import fc from "fast-check";
import { describe, expect, it, vi } from "vitest";
import { blocked } from "../src/wasm/host/protocol.ts";
import { socketErrors, UnixSockets } from "../src/wasm/host/sockets.ts";

const [clientPid, serverPid] = [1, 2];

function dialled() {
  const sockets = new UnixSockets();
  const listener = sockets.listen(serverPid, "/s");
  return { sockets, listener, client: sockets.dial(clientPid, "/s") };
}

describe("the Unix sockets of a WebAssembly run", () => {
  it("deliver all bytes in order, however they are written and read", () => {
    const property = fc.property(fc.array(fc.uint8Array()), fc.nat(20), (writes, extra) => {
      const { sockets, listener, client } = dialled();
      for (const bytes of writes) {
        const memory = bytes.slice();
        expect(sockets.write(client, memory)).toBe(bytes.length);
        memory.fill(0);
      }
      sockets.close(client);
      const server = sockets.accept(listener, () => {});
      const [buffer, received] = [new Uint8Array(1 + extra), [] as number[]];
      for (let length = 1; length > 0; received.push(...buffer.subarray(0, length)))
        length = sockets.read(server, buffer, () => {});
      expect(received).toEqual(writes.flatMap((bytes) => [...bytes]));
    });
    fc.assert(property, { seed: 1 });
  });

  it("end a connection that a killed process has not accepted, and free its address", () => {
    const { sockets, client } = dialled();
    const wake = vi.fn();
    expect(sockets.read(client, new Uint8Array(1), wake)).toBe(blocked);
    expect(sockets.listen(clientPid, "/s")).toBe(socketErrors.addressInUse);
    sockets.closeAll(serverPid);
    expect(wake).toHaveBeenCalledOnce();
    expect(sockets.read(client, new Uint8Array(1), wake)).toBe(0);
    expect(sockets.write(client, new Uint8Array(1))).toBe(socketErrors.brokenPipe);
    expect(sockets.dial(clientPid, "/s")).toBe(socketErrors.noListener);
    expect(sockets.listen(clientPid, "/s")).toBeGreaterThan(0);
  });
});
