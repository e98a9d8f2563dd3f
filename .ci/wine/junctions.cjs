// @ts-check
// Wine 8 cannot create junctions. Every Node process loads this file, and copies the directory.
const fs = require("node:fs");
const { syncBuiltinESMExports } = require("node:module");

const { symlinkSync } = fs;
fs.symlinkSync = (target, path, type) => {
  if (type === "junction") fs.cpSync(String(target), String(path), { recursive: true });
  else symlinkSync(target, path, type);
};
syncBuiltinESMExports();
