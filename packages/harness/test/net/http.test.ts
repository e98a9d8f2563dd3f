import type { Raft } from "@raft-stress/raft/api";
import { describe, expect, it } from "vitest";
import { HttpAddresses } from "../../src/net/http-addresses.ts";
import { recognizeHttpRequest, recognizeHttpResponse } from "../../src/net/recognize-http.ts";

describe("the addresses of servers", () => {
  function addressesOf(listens: readonly (readonly [string, number])[], hosts?: string[]) {
    const addresses = new HttpAddresses();
    addresses.booted({ [Symbol.for("raft-stress.hosts")]: hosts } as unknown as Raft);
    for (const [server, [host, port]] of listens.entries()) addresses.add(server, host, port);
    return addresses;
  }

  it("share localhost if their ports differ", () => {
    const addresses = addressesOf([
      ["0.0.0.0", 4000],
      ["localhost", 4001],
    ]);
    expect(addresses.find(0, "127.0.0.1", 4001)).toBe(1);
    expect(addresses.find(0, "localhost", 4000)).toBe(0);
    expect(addresses.find(0, "s1", 4000)).toBeUndefined();
    expect(addresses.find(0, "elsewhere", 4001)).toBeUndefined();
  });

  it("share a port if their hosts differ", () => {
    const listens = [
      ["::", 80],
      ["::", 80],
      ["10.0.0.3", 80],
    ] as const;
    const addresses = addressesOf(listens, ["Alpha", "http://beta:80/raft", "gamma:80"]);
    const hosts = ["alpha", "beta", "gamma", "10.0.0.3", "s2", "localhost"];
    expect(hosts.map((host) => addresses.find(1, host, 80))).toEqual([0, 1, 2, 2, 2, 1]);
    // Three servers fit.
    expect(addresses.find(3, "localhost", 80)).toBeUndefined();
  });

  it("are noted only if no server ever gets them", () => {
    const addresses = addressesOf([]);
    addresses.noteRefused(0, "s1", 80);
    expect(addresses.notes()).toEqual([expect.stringContaining("no server has called listen()")]);
    addresses.add(1, "::", 80);
    expect(addresses.notes()).toEqual([]);
  });

  it("are not noted if the servers reach each other", () => {
    const addresses = addressesOf([], ["a", "b", "c"]);
    addresses.noteRefused(0, "gateway", 80);
    addresses.reached.add(1);
    expect(addresses.notes()).toHaveLength(1);
    addresses.reached.add(2);
    expect(addresses.notes()).toEqual([]);
  });
});

describe("the reader of HTTP messages", () => {
  const vote = { term: 2, lastLogIndex: 0, lastLogTerm: 0 };
  const request = (url: string, body: object | string) =>
    recognizeHttpRequest({ method: "POST", url, port: 80, headers: {}, body });
  const response = (status: number, body: object | string, hasSeparateReplies = false) =>
    recognizeHttpResponse(
      { status, statusText: "", headers: {}, body },
      { type: "RequestVote", ...vote },
      hasSeparateReplies,
    );

  it("takes the name from the path, or else from the body", () => {
    expect(request("/raft/request-vote/?a=b/c", vote)).toEqual({ type: "RequestVote", ...vote });
    expect(request("/preVote", JSON.stringify(vote, null, 1))).toMatchObject({ type: "PreVote" });
    expect(request("/rpc", { type: "vote", ...vote })).toMatchObject({ type: "RequestVote" });
    // It could be a pre-vote.
    expect(request("/poll", vote)).toBeUndefined();
  });

  it("reads a reply with any status", () => {
    const reply = { term: 3, voteGranted: false };
    expect(response(409, reply)).toEqual({ type: "RequestVoteReply", ...reply });
    expect(response(404, "Not Found", true)).toMatch(/^status is 404/);
  });

  it("tells a receipt from a reply that lacks a field", () => {
    expect(response(204, "")).toEqual({ type: "Other" });
    expect(response(200, { ok: true }, true)).toEqual({ type: "Other" });
    expect(response(200, { ok: true })).toBe("term must be an integer");
  });
});
