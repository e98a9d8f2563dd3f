// Loaded into the command: /proc has only the folders of processes, as with systemd's
// ProcSubset=pid. gVisor lacks some of the other files, too.
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";

const { readFileSync } = fs;
fs.readFileSync = (file, options) =>
  readFileSync(/^\/proc\/(?!self\/)[a-z]/.test(file) ? `/missing${file}` : file, options);
syncBuiltinESMExports();
