// Writes docs/reference/options.md and docs/reference/commands.md from their tables. Build first.
import { readFileSync, writeFileSync } from "node:fs";
import { optionsDocument } from "../../options/dist/document.js";
import { commandsDocument } from "../dist/commands/document.js";

writeFileSync(new URL("../../../docs/reference/options.md", import.meta.url), optionsDocument());

// The sections after the generated part are written by hand.
const commandsPage = new URL("../../../docs/reference/commands.md", import.meta.url);
const sections = readFileSync(commandsPage, "utf8").replace(/^.*?<!-- Generated .*?-->\r?\n/s, "");
writeFileSync(commandsPage, commandsDocument() + sections);
