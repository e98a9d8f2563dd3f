import { exitCodes, UserError } from "@raft-stress/system/exit-codes";
import type { Redis } from "ioredis";

/** Errors that retrying cannot fix: missing permissions or commands, and Redis Cluster errors. */
const permanentError =
  /^(?:NOPERM|CROSSSLOT|MOVED|CLUSTERDOWN|ERR (?:unknown command|ACL failure|The user executing))/;

/** The clients can work without these commands. */
const optional = ["client", "hello", "shutdown"];

/**
 * Rejects with UserError when Redis permanently refuses a command on this connection or a duplicate
 * of it. The command never settles, because BullMQ would retry it in a busy loop.
 */
export function watchForRefusal(redis: Redis, url: string): Promise<never> {
  const refused = new Promise<never>((_, reject) =>
    watch(redis, (name, { message }) => {
      const text =
        `--redis: ${url} refuses ${name.toUpperCase()} (${message.trim()}): serve and worker ` +
        "need a single server, not a cluster, that allows scripts, INFO and all keys";
      reject(new UserError(text, exitCodes.notLoaded));
    }),
  );
  // The rejection may come before anything awaits the promise.
  refused.catch(() => {});
  return refused;
}

function watch(redis: Redis, onRefusal: (command: string, error: Error) => void): Redis {
  const send = redis.sendCommand.bind(redis);
  const duplicate = redis.duplicate.bind(redis);
  redis.duplicate = ((options) => watch(duplicate(options), onRefusal)) as Redis["duplicate"];
  redis.sendCommand = (command, stream) => {
    const { name, reject } = command;
    command.reject = (error) =>
      permanentError.test(error.message) && !optional.includes(name)
        ? onRefusal(name, error)
        : reject(error);
    return send(command, stream);
  };
  return redis;
}
