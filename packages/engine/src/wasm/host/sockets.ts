import { blocked, type Wake } from "./protocol.ts";

/** The errors, as runtime/library/net/sockets_js.go numbers them. */
export const socketErrors = { closed: -1, addressInUse: -2, noListener: -3, brokenPipe: -4 };

interface Socket {
  readonly handle: number;
  /** The process that has it open. */
  readonly pid: number;
  /** A listener has a path, and connections that it has not accepted yet. */
  readonly path?: string;
  readonly pending: Socket[];
  /** A connection has another end, and bytes from it that have not been read yet. */
  peer?: Socket;
  readonly unread: Uint8Array[];
  readonly waiters: Wake[];
}

/**
 * The Unix stream sockets of a run. A write never blocks. Go creates their files. Each method
 * returns a handle, a number of bytes, one of `socketErrors`, or `blocked`.
 */
export class UnixSockets {
  readonly #open = new Map<number, Socket>();
  readonly #listeners = new Map<string, Socket>();
  #lastHandle = 0;

  listen(pid: number, path: string): number {
    if (this.#listeners.has(path)) return socketErrors.addressInUse;
    const listener = this.#create(pid, path);
    this.#listeners.set(path, listener);
    return listener.handle;
  }

  dial(pid: number, path: string): number {
    const listener = this.#listeners.get(path);
    if (listener === undefined) return socketErrors.noListener;
    const [own, other] = [this.#create(pid), this.#create(listener.pid)];
    [own.peer, other.peer] = [other, own];
    listener.pending.push(other);
    wakeWaiters(listener);
    return own.handle;
  }

  accept(handle: number, wake: Wake): number {
    const listener = this.#open.get(handle);
    if (listener === undefined) return socketErrors.closed;
    return listener.pending.shift()?.handle ?? waitFor(listener, wake);
  }

  /** Returns 0 at the end of the stream. */
  read(handle: number, into: Uint8Array, wake: Wake): number {
    const socket = this.#open.get(handle);
    if (socket === undefined) return socketErrors.closed;
    const { unread } = socket;
    if (unread.length === 0 && into.length > 0 && socket.peer) return waitFor(socket, wake);
    let length = 0;
    while (unread.length > 0 && length < into.length) {
      const chunk = unread.shift()!;
      const room = into.length - length;
      if (chunk.length > room) unread.unshift(chunk.subarray(room));
      into.set(chunk.subarray(0, room), length);
      length += Math.min(room, chunk.length);
    }
    return length;
  }

  write(handle: number, bytes: Uint8Array): number {
    const socket = this.#open.get(handle);
    if (socket === undefined) return socketErrors.closed;
    if (socket.peer === undefined) return socketErrors.brokenPipe;
    if (bytes.length === 0) return 0;
    // `Buffer.from` copies the bytes, and is fast because it takes small buffers from a pool.
    socket.peer.unread.push(Buffer.from(bytes));
    wakeWaiters(socket.peer);
    return bytes.length;
  }

  close(handle: number): number {
    const socket = this.#open.get(handle);
    if (socket === undefined) return socketErrors.closed;
    this.#open.delete(handle);
    if (socket.path !== undefined) this.#listeners.delete(socket.path);
    for (const connection of socket.pending) this.close(connection.handle);
    wakeWaiters(socket);
    if (socket.peer !== undefined) {
      delete socket.peer.peer;
      wakeWaiters(socket.peer);
    }
    return 0;
  }

  /** Closes the sockets of a process that has ended. */
  closeAll(pid: number): void {
    for (const socket of this.#open.values()) if (socket.pid === pid) this.close(socket.handle);
  }

  #create(pid: number, path?: string): Socket {
    const handle = ++this.#lastHandle;
    const socket = { handle, pid, ...(path && { path }), pending: [], unread: [], waiters: [] };
    this.#open.set(handle, socket);
    return socket;
  }
}

function waitFor(socket: Socket, wake: Wake): number {
  socket.waiters.push(wake);
  return blocked;
}

function wakeWaiters(socket: Socket): void {
  for (const wake of socket.waiters.splice(0)) wake();
}
