packages:
  - packages/*
  - examples
  - tools
# The packages depend on one another by plain version, which npm's workspaces understand too.
linkWorkspacePackages: true
# Any pnpm from 10 on may be used; it must not try to replace itself with the pinned one.
managePackageManagerVersions: false
pmOnFail: ignore
# No question, and so no abort without a terminal, when node_modules was made by another package manager.
confirmModulesPurge: false
updateNotifier: false
# The usual scripts in node_modules/.bin need sed and dirname; links need only Node.
preferSymlinkedExecutables: true
# esbuild works without its install script, so nothing of any package is run while installing.
allowBuilds:
  esbuild: false
  msgpackr-extract: false
# tools/ depends on tslib because pnpm leaves it out otherwise: packages for other platforms need
# it, too, and those are not installed. BullMQ cannot be loaded without it.
# The tools stand in a package of their own, because npm installs all that the root depends on when
# raft-stress is installed from a git URL. They are found from everywhere.
publicHoistPattern:
  - "@bcoe/v8-coverage"
  - "@biomejs/biome"
  - ajv
  - axe-core
  - axios
  - express
  - fast-check
  - fastify
  - knip
  - monocart-coverage-reports
  - playwright-core
  - pnpm
  - turbo
  - vitest
  - yaml
