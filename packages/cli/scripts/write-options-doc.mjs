// Writes docs/reference/options.md and docs/reference/commands.md from their tables. Build first.
import { writeFileSync } from "node:fs";
import { commandsDocument } from "../dist/commands/document.js";
import { optionsDocument } from "../dist/options/document.js";

writeFileSync(new URL("../../../docs/reference/options.md", import.meta.url), optionsDocument());
writeFileSync(new URL("../../../docs/reference/commands.md", import.meta.url), commandsDocument());
