#!/usr/bin/env node
const code = new URL("../dist/bundles.js", import.meta.url);
// npm only warns about `engines`.
if (process.getBuiltinModule === undefined) {
  console.error(
    `raft-stress needs Node 20.19, or 22.3 or newer; this is Node ${process.versions.node}`,
  );
  process.exitCode = 3;
} else if (process.getBuiltinModule("node:fs").existsSync(code)) {
  const { startCommand } = await import(code.href);
  startCommand();
} else {
  console.error(
    "raft-stress: npm has not built this package, because it ran no scripts: install it with " +
      "npm install --ignore-scripts=false",
  );
  process.exitCode = 3;
}
