// Applications of hashicorp/raft, in which FAULT selects a bug. Tests must not write to them.
import { readFileSync } from "node:fs";
import { goSourcesIn, replaceIn, sharedFixture } from "../../../go/test/support/go-directories.ts";
import { fileOf } from "./rafts.ts";

const example = fileOf("examples/hashicorp-raft");
const fixture = (path: string) =>
  readFileSync(fileOf(`packages/go/test/fixtures/${path}.txt`), "utf8");

/** Returns the directory of the example, with wrappers around its stores and its transport. */
export function exampleWithFaults(): string {
  const sources = goSourcesIn(example);
  for (const name of ["stores.go", "transport.go"])
    sources.set(name, fixture(`faulty-stores/${name}`));
  const change = (from: string, to: string) => replaceIn(sources, "main.go", from, to);
  change("snapshots, transport)", "snapshots, tracedTransport{transport})");
  change(
    "node, err := raft.NewRaft(config, s, logs, logs",
    "startBefore(config, s, logs, id); " +
      "node, err := raft.NewRaft(config, s, &faultyStore{logs}, &faultyStore{logs}",
  );
  change("AddNonvoter(id, address", 'AddNonvoter(id, learnerAddress(r.PathValue("id"), address)');
  return sharedFixture("faulty-stores", sources);
}

/** Returns the directory of a server in go/test/fixtures, with the modules of the example. */
export function serverWithStateMachine(name: "faulty-fsm" | "disk-fsm"): string {
  const modules = [...goSourcesIn(example)].filter(([file]) => !file.endsWith(".go"));
  const files = ["main.go", "cluster_test.go"].map(
    (file) => [file, fixture(`${name}/${file}`)] as const,
  );
  return sharedFixture(name, new Map([...modules, ...files]));
}
