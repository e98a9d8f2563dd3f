import type { Redis } from "ioredis";
import { exitCodes, UserError } from "../terminal/exit-codes.ts";

/** Replies that no later attempt changes: missing rights or commands, and those of a cluster. */
const forGood =
  /^(?:NOPERM|CROSSSLOT|MOVED|CLUSTERDOWN|ERR (?:unknown command|ACL failure|The user executing))/;

/** The clients go on without these commands. */
const optional = ["client", "hello", "shutdown"];

/**
 * Rejects with UserError when Redis refuses a command of a connection, or of a copy of it, for
 * good. That command never ends, because BullMQ would repeat it without a pause.
 */
export function watchForRefusal(redis: Redis, url: string): Promise<never> {
  const refused = new Promise<never>((_, reject) =>
    watch(redis, (name, { message }) => {
      const sentence =
        `--redis: ${url} refuses ${name.toUpperCase()} (${message.trim()}): serve and worker ` +
        "need a single server, not a cluster, that allows scripts, INFO and all keys";
      reject(new UserError(sentence, exitCodes.notLoaded));
    }),
  );
  // Nobody may wait for it at that moment.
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
      forGood.test(error.message) && !optional.includes(name)
        ? onRefusal(name, error)
        : reject(error);
    return send(command, stream);
  };
  return redis;
}
