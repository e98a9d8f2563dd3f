/** @typedef {import("@raft-stress/raft/api").MakeRaft} MakeRaft */

const timeoutMs = 3000;

/**
 * Makes a request/reply Raft send its requests and replies as one-way messages. The harness does
 * not know the field `serial`, so it has to find the request of each reply by itself.
 * @param {MakeRaft} makeRaft
 * @param {"send" | "request"} [via] `request` sends each message as a call with an empty result.
 * @returns {MakeRaft}
 */
export function withOneWayMessages(makeRaft, via = "send") {
  return (env) => {
    /** @type {Map<number, (reply: unknown) => void>} */
    const pending = new Map();
    // Replies to an earlier incarnation must not match.
    let nextSerial = env.random.int(0, 2 ** 30);
    /** @type {(to: number, message: object) => void} */
    const post = (to, message) => {
      if (via === "send") env.send?.(to, { ...message, from: env.me });
      else env.peers[to]?.request("Message", { ...message, from: env.me }, () => {});
    };
    const peers = env.peers.map((_, to) => {
      /** @type {import("@raft-stress/raft/api").Peer["request"]} */
      const request = (type, body, onReply) => {
        const serial = nextSerial++;
        const timer = env.clock.setTimeout(() => pending.get(serial)?.(undefined), timeoutMs);
        pending.set(serial, (reply) => {
          pending.delete(serial);
          env.clock.clearTimeout(timer);
          onReply(reply);
        });
        post(to, { type, serial, body });
      };
      /** @type {import("@raft-stress/raft/api").Peer["call"]} */
      const call = (type, body) => new Promise((resolve) => request(type, body, resolve));
      return { request, call };
    });
    const raft = makeRaft({ ...env, peers });
    const { handlers } = raft;
    /** @param {{ type: string; serial: number; from: number; body: unknown }} message */
    const receive = ({ type, serial, from, body }) => {
      /** @param {unknown} reply */
      const answer = (reply) => post(from, { type: `${type}Reply`, serial, body: reply });
      const result = handlers[type]?.(body);
      if (type.endsWith("Reply")) pending.get(serial)?.(body);
      else if (result instanceof Promise) void result.then(answer);
      else answer(result);
    };
    return Object.assign(raft, { handlers: { Message: receive } });
  };
}
