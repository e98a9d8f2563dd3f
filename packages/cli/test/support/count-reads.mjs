// Loaded into the command: adds a line to the file `reads` each time it has read a Makefile.
import fs from "node:fs";

const { readFileSync } = fs;
fs.readFileSync = (path, options) => {
  const content = readFileSync(path, options);
  if (String(path).endsWith("Makefile")) fs.appendFileSync("reads", "\n");
  return content;
};
