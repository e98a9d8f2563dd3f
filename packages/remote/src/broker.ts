import { spawn } from "node:child_process";
import { chmodSync, mkdirSync } from "node:fs";
import { isIP } from "node:net";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { environmentName } from "@raft-stress/options";
import { userCache } from "@raft-stress/system/cache";
import { errorReason, exitCodes, UserError } from "@raft-stress/system/exit-codes";
import { isExecutable } from "@raft-stress/system/files";
import { isLink } from "@raft-stress/system/own-files";
import { pathsOnPath } from "@raft-stress/system/paths";
import { takeLock } from "@raft-stress/system/process-lock";
import type { Redis } from "ioredis";
import { commandKey, commandsKey } from "./protocol.ts";
import { watchForRefusal } from "./refusal.ts";

/** The directory of the Redis that `serve` starts. Other users of the machine cannot open it. */
const localDirectory = userCache("redis");
/** Workers of the same user connect to it by default. */
const localSocket = join(localDirectory, "socket");
const maxSocketBytes = process.platform === "linux" ? 107 : 103;

const programs = ["valkey-server", "redis-server"] as const;

/** How long to wait for a new Redis to accept connections, in real milliseconds. */
const startTimeoutMs = 5000;
/** How long to wait for Redis to reply to a command, in real milliseconds. */
const replyTimeoutMs = 1000;

/** A connection that owes a reply for this long is replaced. TCP would wait for many minutes. */
export const silenceMs = 30_000;

const restartAfterMs = 1000;

export interface Broker {
  /** The Redis client. Its commands are queued while the connection is down. */
  readonly redis: Redis;
  /**
   * Rejects with UserError when Redis permanently refuses a command. That command never settles.
   */
  readonly refused: Promise<never>;
  /** Closes the duplicate connections that BullMQ has opened. */
  closeCopies(): void;
  /** The URL with the word PASSWORD in place of the password, or the path of the socket. */
  readonly url: string;
  /** Whether it is the Redis that `serve` starts, which only this user can use. */
  readonly isLocal: boolean;
  close(): Promise<void>;
}

type Notify = (line: string) => void;

/**
 * Connects to the Redis or Valkey server at a URL, by default the one that `serve` starts on this
 * machine. Throws UserError.
 */
export async function connect(url: string | undefined, notify: Notify): Promise<Broker> {
  if (url === undefined) checkLocalSocket();
  else checkUrl(url);
  const broker = await tryToConnect(url ?? localSocket, notify);
  if (!("why" in broker)) return { ...broker, isLocal: url === undefined };
  throw new UserError(
    url === undefined
      ? "worker: no `raft-stress serve` is running on this machine; to connect to another " +
          "machine, pass its Redis URL with --redis"
      : `--redis: no Redis or Valkey answers at ${withoutPassword(url)}: ${broker.why}`,
    exitCodes.notLoaded,
  );
}

/** Connects as `connect` does, but starts a Redis if no URL is given. Throws UserError. */
export async function connectOrStart(url: string | undefined, notify: Notify): Promise<Broker> {
  if (url !== undefined) return connect(url, notify);
  checkLocalSocket();
  // A local Redis may already be running: another command may have started it, or a killed one may
  // have left it behind.
  let broker = await tryToConnect(localSocket, notify);
  const stopRestarting = "why" in broker ? startLocalRedis() : undefined;
  for (let waitedMs = 0; "why" in broker; waitedMs += 50) {
    if (waitedMs > startTimeoutMs)
      throw new UserError(`serve: its Redis does not answer at ${localSocket}: ${broker.why}`);
    await sleep(50);
    broker = await tryToConnect(localSocket, notify);
  }
  const { redis, close } = broker;
  return {
    ...broker,
    isLocal: true,
    async close() {
      stopRestarting?.();
      // The last command to exit shuts Redis down. Redis does not reply to SHUTDOWN, but closes the
      // connection.
      const ids = await withTimeout(replyTimeoutMs, redis.smembers(commandsKey));
      const others =
        ids?.length && (await withTimeout(replyTimeoutMs, redis.exists(...ids.map(commandKey))));
      if (others === 0) await withTimeout(replyTimeoutMs, redis.shutdown("NOSAVE"));
      await close();
    },
  };
}

function checkLocalSocket(): void {
  const bytes = Buffer.byteLength(localSocket);
  if (bytes > maxSocketBytes)
    throw new UserError(
      `the Redis socket path, '${localSocket}', has ${bytes} bytes, and the limit is ` +
        `${maxSocketBytes}: set XDG_CACHE_HOME to a shorter path, or give --redis`,
    );
}

/** Why there is no connection. */
interface NotConnected {
  readonly why: string;
}

/** Connects to Redis at a URL or a socket path. Throws UserError if access is denied. */
async function tryToConnect(
  url: string,
  notify: Notify,
): Promise<Omit<Broker, "isLocal"> | NotConnected> {
  const Client = await loadClient();
  let connected = false;
  const parsed = url === localSocket ? undefined : new URL(url);
  const isTls = parsed?.protocol === "rediss:";
  // Proxies select a server by the name that the client sends, which must not be an address.
  const hasName = isTls && !isIP(parsed.hostname.replace(/^\[|\]$/g, ""));
  const redis = new Client(url, {
    ...(isTls && { tls: hasName ? { servername: parsed.hostname } : {} }),
    lazyConnect: true,
    socketTimeout: silenceMs,
    // Commands wait until a lost connection is restored.
    maxRetriesPerRequest: null,
    retryStrategy: (attempts) => (connected ? Math.min(100 * attempts, 1000) : null),
  });
  let isDisconnected = false;
  let lastError: NodeJS.ErrnoException | undefined;
  redis.on("error", (error) => {
    lastError = error;
    // The local Redis shuts down with the last command, so losing that connection is not reported.
    if (connected && !isDisconnected && url !== localSocket)
      notify(`raft-stress: the connection to ${shown} is lost; waiting`);
    isDisconnected = true;
  });
  let wasAccepted = false;
  redis.once("connect", () => (wasAccepted = true));
  redis.on("ready", () => {
    if (connected && isDisconnected && url !== localSocket)
      notify(`raft-stress: connected to ${shown} again`);
    isDisconnected = false;
  });
  const shown = withoutPassword(url);
  const refused = watchForRefusal(redis, shown);
  try {
    await Promise.race([refused, redis.connect()]);
    // BullMQ needs Lua scripts that can access multiple arbitrary keys. Check this now, because
    // otherwise a worker would find out only when it receives work.
    await Promise.race([refused, redis.eval("return 1", 2, commandsKey, commandKey(""))]);
  } catch (error) {
    redis.disconnect();
    if (error instanceof UserError) throw error;
    if (/NOAUTH|WRONGPASS/.test(`${lastError} ${error}`))
      throw new UserError(`--redis: ${shown} rejected the password`);
    const { code = "", message } = lastError ?? (error as NodeJS.ErrnoException);
    const why = parsed && whyRejected(shown, { code, message }, { isTls, wasAccepted });
    if (why) throw new UserError(`--redis: ${why}`, exitCodes.notLoaded);
    return { why: message || code };
  }
  connected = true;
  if (parsed && !isOnThisMachine(parsed) && (await isOpenToAll(redis))) {
    redis.disconnect();
    throw new UserError(
      `--redis: ${shown} also works without a password, so anyone who can reach it can run code ` +
        "on the workers: start it with --requirepass, or turn its default user off",
    );
  }
  return {
    redis,
    refused,
    url: parsed ? withPlaceholder(parsed) : url,
    closeCopies: () => redis.closeCopies(),
    async close() {
      redis.closeCopies();
      redis.disconnect();
    },
  };
}

/** Reports whether a client without a password may use the keys of the commands. */
async function isOpenToAll(redis: Redis): Promise<boolean> {
  const anonymous = redis.duplicate({ username: "", password: "", retryStrategy: () => null });
  try {
    await anonymous.connect();
    await anonymous.exists(commandsKey);
    return true;
  } catch {
    return false;
  } finally {
    anonymous.disconnect();
  }
}

const isOnThisMachine = ({ hostname }: URL) => /^(localhost|127\.[\d.]+|\[::1\])$/.test(hostname);

/** Explains the errors that come from a server that is listening. */
function whyRejected(
  url: string,
  { code, message }: { code: string; message: string },
  { isTls, wasAccepted }: { isTls: boolean; wasAccepted: boolean },
): string | undefined {
  // The server's alert may be lost when it closes the connection.
  const isClosed = wasAccepted && (/EPIPE|ECONNRESET/.test(code) || /is closed/.test(message));
  if (isTls && (isClosed || /ALERT_(CERTIFICATE_REQUIRED|HANDSHAKE_FAILURE)/.test(code)))
    return (
      `${url} closed the connection. It may require a client certificate, which raft-stress ` +
      "cannot send: start Redis with --tls-auth-clients no, and a password"
    );
  if (isClosed) return `${url} closed the connection. If it expects TLS, use rediss://`;
  if (code.includes("ALTNAME")) return `the certificate of ${url} is for another host: ${message}`;
  if (!/CERT|SIGNATURE/.test(code)) return undefined;
  return (
    `the certificate of ${url} is not trusted: ${message}; to trust it, name its file in ` +
    "NODE_EXTRA_CA_CERTS"
  );
}

/**
 * Throws UserError for a Redis on another machine without a password. Anyone who can write to it
 * can run code on the workers.
 */
function checkUrl(text: string): void {
  if (/^rediss?:\/\/.*(?:[/?#]|%(?![\da-f]{2})).*@/is.test(text))
    throw new UserError("--redis: in a password, write / as %2F, ? as %3F, # as %23 and % as %25");
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url === undefined || !/^rediss?:$/.test(url.protocol) || url.host === "")
    throw new UserError(
      "--redis must be a URL such as redis://:PASSWORD@HOST:6379, got " +
        `'${withoutPassword(text)}'`,
    );
  // ioredis takes any of its options from the URL, and BullMQ refuses these.
  const unsupported = ["keyPrefix", "maxRetriesPerRequest"].find((name) =>
    url.searchParams.has(name),
  );
  if (unsupported !== undefined)
    throw new UserError(
      `--redis: remove ${unsupported} from the URL, because the queue does not support it` +
        (unsupported === "keyPrefix" ? "; to keep its keys apart, use redis://HOST/DATABASE" : ""),
    );
  if (url.password !== "" || isOnThisMachine(url)) return;
  throw new UserError(
    `--redis: ${withoutPassword(text)} needs a password, redis://:PASSWORD@${url.host}: anyone ` +
      "who can write to it can run code on the workers",
  );
}

/** Returns a URL without its user and password. The URL may be malformed. */
function withoutPassword(url: string): string {
  return url.replace(/^((?:\w+:)?\/*).*@/s, "$1").replace(/[?&]password=[^&]*/, "");
}

/** Keeps the user's name, which a worker needs as well. */
function withPlaceholder(given: URL): string {
  const url = new URL(given);
  if (url.password !== "") url.password = "PASSWORD";
  if (url.searchParams.has("password")) url.searchParams.set("password", "PASSWORD");
  return url.href;
}

/**
 * Removes the password of a URL from this process's command line and environment, so that it cannot
 * leak into logs, reports, `ps` or other processes.
 */
export function hidePassword(url: string | undefined): void {
  delete process.env[environmentName("redis")];
  if (url === undefined) return;
  process.argv = process.argv.map((word) => word.replace(url, withoutPassword(url)));
  process.title = ["raft-stress", ...process.argv.slice(2)].join(" ");
}

/**
 * Loads the Redis client. The package is optional, and loading it takes a fifth of a second. BullMQ
 * makes copies of a connection and may leave them open. `closeCopies` closes them.
 */
async function loadClient() {
  try {
    const { Redis } = await import("ioredis");
    return class Client extends Redis {
      readonly #copies: Redis[] = [];

      override duplicate(...options: Parameters<Redis["duplicate"]>): Redis {
        const copy = super.duplicate(...options);
        // Without a listener, ioredis prints errors.
        copy.on("error", () => {});
        this.#copies.push(copy);
        return copy;
      }

      closeCopies(): void {
        for (const copy of this.#copies.splice(0)) copy.disconnect();
      }
    };
  } catch {
    throw new UserError(
      "serve and worker need two more packages: npm install bullmq ioredis",
      exitCodes.notLoaded,
    );
  }
}

/**
 * Starts a Redis without persistence, unless another command is already starting one. If it exits,
 * it is restarted until the returned function is called. `serve` then resends the lost data.
 */
function startLocalRedis(): () => void {
  const program = programs.find((name) => pathsOnPath(name).some(isExecutable));
  if (program === undefined)
    throw new UserError(
      "serve needs Redis or Valkey: install redis-server or valkey-server, or give --redis",
      exitCodes.notLoaded,
    );
  try {
    // The directory that it leads to would lose its permissions, its `lock` and its `socket`.
    if (isLink(localDirectory))
      throw new Error("it is a symbolic link: remove it, set XDG_CACHE_HOME, or give --redis");
    mkdirSync(localDirectory, { recursive: true });
    chmodSync(localDirectory, 0o700);
  } catch (error) {
    throw new UserError(`serve: '${localDirectory}' cannot be used: ${errorReason(error)}`);
  }
  // A second Redis would take over the first one's socket.
  if (takeLock(join(localDirectory, "lock")) !== undefined) return () => {};
  const args = ["--port", "0", "--unixsocket", localSocket, "--save", "", "--appendonly", "no"];
  let isStopping = false;
  const start = () => {
    // Detached, so that Ctrl-C does not stop it before the last results have arrived.
    const server = spawn(program, args, { stdio: "ignore", detached: true, cwd: localDirectory });
    server.unref();
    server.on("error", () => {});
    server.on("exit", () => {
      if (!isStopping) setTimeout(start, restartAfterMs).unref();
    });
  };
  start();
  return () => {
    isStopping = true;
  };
}

/** Returns the time on the Redis server's clock, in milliseconds. */
export async function redisTimeMs(redis: Redis): Promise<number> {
  const [seconds, microseconds] = await redis.time();
  return Number(seconds) * 1000 + Number(microseconds) / 1000;
}

/** Returns Redis's reply; undefined after an error or a timeout. */
export function withTimeout<T>(ms: number, reply: Promise<T>): Promise<T | undefined> {
  return Promise.race([reply.catch(() => undefined), sleep(ms, undefined, { ref: false })]);
}
