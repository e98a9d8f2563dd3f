// Draws docs/report.png: the report of the failure that the README shows. Needs Chromium.
import { spawnSync } from "node:child_process";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { chromium } from "playwright-core";

const root = fileURLToPath(new URL("..", import.meta.url));
const logs = "logs-for-picture";
const options = ["--explain-budget", "1h", "-o", logs];
const tests = "TestFigure8Unreliable2C TestElectionsUnderFire2X";
const command = `--raft examples/lab-style-buggy/raft.ts ${tests} -n 20 --seed 1`;
spawnSync(process.execPath, ["scripts/launch.mjs", ...command.split(" "), ...options], {
  cwd: root,
});
const findBrowser = "command -v chromium || command -v chromium-headless-shell";
const executablePath = spawnSync("sh", ["-c", findBrowser]).stdout.toString().trim();
const browser = await chromium.launch({ executablePath });
const page = await browser.newPage({ viewport: { width: 1366, height: 768 } });
await page.goto(pathToFileURL(join(root, logs, "report.html")).href);
await page.locator(".diagram").waitFor();
// The lists are scrolled in later frames.
await page.waitForTimeout(500);
await page.screenshot({ path: join(root, "docs", "report.png") });
await browser.close();
rmSync(join(root, logs), { recursive: true });
