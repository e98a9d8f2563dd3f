export { filesChangedSince } from "./control/failed-code.ts";
export { rejectedAnswers, scopeOf, stepsOf } from "./page-runs.ts";
export { type RunRequest, runTests } from "./run-tests.ts";
export { projectTexts } from "./tested-code/project.ts";
export { readPaths } from "./tested-code/read-files.ts";
