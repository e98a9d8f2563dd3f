// A Raft that uses real libraries as servers usually do.
import { existsSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { beforeAll, expect, it } from "vitest";
import { project } from "../../../system/test/support/project.ts";
import { runLines, start } from "../support/command.ts";
import { npmEnvironment } from "../support/npm.ts";

const libraries = ["pino@10", "winston@3", "mongoose@9", "dotenv@17", "@grpc/proto-loader@0.8"];

const server = `
  import assert from "node:assert";
  import { fileURLToPath } from "node:url";
  import { loadSync } from "@grpc/proto-loader";
  import dotenv from "dotenv";
  import mongoose from "mongoose";
  import pino from "pino";
  import winston from "winston";
  dotenv.config();
  assert.equal(process.env.GREETING, "hello");
  const definition = loadSync(fileURLToPath(new URL("raft.proto", import.meta.url)));
  assert.equal(definition["raft.Raft"].Vote.path, "/raft.Raft/Vote");
  const Entry = mongoose.model("Entry", new mongoose.Schema({ term: Number }));
  const { Console, File } = winston.transports;
  const transports = [new Console(), new File({ filename: "logs/raft.log" })];
  pino().child({ part: "raft" }).info(new Entry({ term: 1 }).id);
  winston.createLogger({ transports }).info("started");`;

const adapter = `
  import fs from "node:fs";
  import { setTimeout } from "node:timers/promises";
  import { makeRaft as builtIn } from "raft-stress/raft";
  export async function makeRaft(env) {
    fs.mkdirSync("data", { recursive: true });
    await import("./server.js");
    await setTimeout(10);
    return builtIn(env);
  }`;

let cwd: string;

beforeAll(async () => {
  cwd = project({
    "package.json": '{ "type": "module" }',
    ".env": "GREETING=hello",
    "raft.proto": `syntax = "proto3"; package raft;
      message Ballot { int64 term = 1; }
      service Raft { rpc Vote(Ballot) returns (Ballot); }`,
    "server.js": server,
    "adapter.js": adapter,
    "transport.js": `import pino from "pino";
      export { makeRaft } from "raft-stress/raft";
      pino({ transport: { target: "pino/file" } });`,
  });
  const args = ["install", "--prefer-offline", "--no-audit", ...libraries];
  await execa("npm", args, { cwd, env: npmEnvironment });
});

it("runs repeatably, and writes no real file", async () => {
  const args = "--raft adapter.js TestPersist12C -n 2 --check-determinism --json -";
  const { stdout, stderr, exitCode } = await start(args.split(" "), { cwd });
  expect([exitCode, runLines(stdout).length], stderr).toEqual([0, 2]);
  expect(["logs", "data"].filter((name) => existsSync(join(cwd, name)))).toEqual([]);
});

it("names the package that needs a thread", async () => {
  const { stderr } = await start(["--raft", "transport.js", "2A"], { cwd });
  expect(stderr).toContain("the package thread-stream, which pino uses, called");
});
