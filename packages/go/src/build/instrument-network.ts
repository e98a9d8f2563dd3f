import { type Change, changeCode } from "./go-text.ts";

/**
 * Inserts calls into the labs' package labrpc that report requests, replies, connections and
 * servers, and that delay replies.
 */
export function instrumentNetwork(source: string): string {
  // Such values have no room for the number of a ClientEnd.
  if (/\b(?:ClientEnd|Network)\{\s*[\w.]+\s*[,}]/.test(source)) return source;
  const instrumented = changeCode(source, [call]);
  return instrumented === source ? source : changeCode(instrumented, points);
}

/** `ClientEnd.Call` numbers its request. */
const call: Change = [
  /^func \((\w+) \*ClientEnd\) Call\((\w+) string, (\w+) [^,]+, \w+ [^,)]+\) bool \{/gm,
  (found, end, method, args) =>
    `${found.replace(/bool \{$/, "(raftStressOk bool) {")} raftStressId, raftStressEnded := ` +
    `raftStressCall(${end}.raftStressId, ${method}, ${args}, &raftStressOk); ` +
    "defer raftStressEnded(); _ = raftStressId;",
];

const points: readonly Change[] = [
  [/^type reqMsg struct \{/gm, (found) => `${found} raftStressId int32;`],
  [/\breqMsg\{/g, (found) => `${found}raftStressId: raftStressId, `],
  // The handler of a request, in `Service.dispatch`.
  [
    /(\w+)\.Call\(\[\]reflect\.Value\{([^},]+)[^}]*, (\w+)\}\)/g,
    (found, method, receiver, reply) =>
      `raftStressArrived(req.raftStressId, ${receiver}); ${found}; ` +
      `raftStressAnswered(req.raftStressId, ${method}, ${reply})`,
  ],
  [
    /^func MakeService\((\w+) [^()]+\) \*Service \{/gm,
    (found, receiver) => `${found} raftStressMakeService(${receiver});`,
  ],
  // Connections and servers.
  [/^type (?:ClientEnd|Network) struct \{/gm, (found) => `${found} raftStressId int32;`],
  [
    /^func MakeNetwork\(\) \*Network \{/gm,
    (found) =>
      `${found.replace("*Network", "(raftStressMade *Network)")} ` +
      "defer raftStressMakeNetwork(&raftStressMade);",
  ],
  [
    /^func \((\w+) \*Network\) MakeEnd\((\w+) [^()]+\) \*ClientEnd \{/gm,
    (found, net, end) =>
      `${found.replace(/\*ClientEnd \{$/, "(raftStressMade *ClientEnd) {")} ` +
      `defer raftStressMakeEnd(${net}, ${end}, &raftStressMade);`,
  ],
  [
    /^func \((\w+) \*Network\) Connect\((\w+)(?: [^,()]+)?, (\w+) [^()]+\) \{/gm,
    (found, net, end, server) => `${found} raftStressConnect(${net}, ${end}, ${server});`,
  ],
  [
    /^func \((\w+) \*Network\) Enable\((\w+)(?: [^,()]+)?, (\w+) bool\) \{/gm,
    (found, net, end, isEnabled) => `${found} raftStressEnable(${net}, ${end}, ${isEnabled});`,
  ],
  [
    /^func \((\w+) \*Network\) DeleteServer\((\w+) [^()]+\) \{/gm,
    (found, net, server) => `${found} raftStressDeleteServer(${net}, ${server});`,
  ],
];

/** Replaces gob in the labs' package labgob by a faster codec, which also counts the bytes. */
export function instrumentCodec(source: string): string {
  const names = /\bgob\.(?=(?:Encoder|Decoder|NewEncoder|NewDecoder)\b)/g;
  const instrumented = changeCode(source, [[names, () => "raftStress"]]);
  // Go rejects unused imports.
  return instrumented === source ? source : `${instrumented}\nvar _ = gob.Register\n`;
}
