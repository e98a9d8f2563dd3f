// Loaded into the command: the machine has a load of 99, whatever else runs on it.
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import os from "node:os";

const { readFileSync } = fs;
fs.readFileSync = (file, options) =>
  file === "/proc/loadavg" ? "99.00 99.00 99.00 100/200 300\n" : readFileSync(file, options);
os.loadavg = () => [99, 99, 99];
syncBuiltinESMExports();
