// Loaded into each thread of the command. A Raft under test cannot use node:fs, so these functions
// let it tell a test where it is.
const { readFileSync, writeFileSync } = require("node:fs");

globalThis.hostFiles = {
  read: (name) => readFileSync(name, "utf8"),
  create: (name) => writeFileSync(name, ""),
};
