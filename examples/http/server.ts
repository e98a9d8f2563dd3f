// An ordinary server, which knows nothing about raft-stress. Its settings are variables:
// NODE_URL=http://localhost:4000 PEERS=http://localhost:4001,http://localhost:4002
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { RaftNode } from "./node.ts";

async function post(url: string, body: object): Promise<unknown> {
  const signal = AbortSignal.timeout(1000);
  const response = await fetch(url, { method: "POST", body: JSON.stringify(body), signal });
  if (!response.ok) throw new Error(`${url} has answered with status ${response.status}`);
  return response.json();
}

const url = process.env.NODE_URL!;
export const node = new RaftNode(url, process.env.PEERS!.split(","), post);

function route(path: string | undefined, body: never): [status: number, reply: object] {
  if (path === "/raft/request-vote") return [200, node.requestVote(body)];
  if (path === "/raft/append-entries") return [200, node.appendEntries(body)];
  if (path !== "/commands") return [404, { error: "no such route" }];
  const { command } = body as { command: unknown };
  return node.propose(command) ? [202, {}] : [503, { error: "not the leader" }];
}

createServer(async (request, response) => {
  const body = await json(request).catch(() => {});
  const [status, reply] = body ? route(request.url, body as never) : [400, { error: "no JSON" }];
  response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(reply));
}).listen(Number(new URL(url).port), new URL(url).hostname);
