// Gives each folder named `small` room for 48 KB, in blocks of 4 KB. A real mount needs privileges.
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { basename, dirname, join } from "node:path";

const { writeFileSync } = fs;
const blocksOf = (file) => Math.ceil(fs.statSync(file).size / 4096);

fs.writeFileSync = (file, ...rest) => {
  writeFileSync(file, ...rest);
  const folder = dirname(String(file));
  if (basename(folder) !== "small") return;
  const blocks = fs
    .readdirSync(folder)
    .reduce((sum, name) => sum + blocksOf(join(folder, name)), 0);
  if (blocks <= 12) return;
  fs.truncateSync(file, 4096 * (blocksOf(file) - (blocks - 12)));
  throw Object.assign(new Error("ENOSPC: no space left on device, write"), { code: "ENOSPC" });
};
syncBuiltinESMExports();
