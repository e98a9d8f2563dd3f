// @ts-check
// The test runners that docs/guides/exec.md has a recipe for, and the faults that their projects
// can have.

/**
 * @typedef {object} Recipe
 * @property {string} project A directory of `projects`.
 * @property {string} version A command that prints the runner's version.
 * @property {string} [before] A command for --before.
 * @property {string} command The command for --exec, exactly as the manual gives it.
 * @property {boolean} [shell] Whether it needs --shell.
 * @property {string} [retry] The arguments with which the runner retries a failed test.
 * @property {readonly string[]} [lacks] The scenarios that the runner or its language cannot have.
 */

const maven = { project: "java", lacks: ["other-crash"] };
const cargo = { project: "rust", before: "cargo test --no-run" };
const js = { project: "js", lacks: ["other-crash"] };
const pytest = {
  project: "python",
  version: "pytest --version",
  retry: "--reruns 1",
  lacks: ["other-crash"],
};
const vitest = { ...js, version: "npx vitest --version", retry: "--retry 1" };

/** @type {Readonly<Record<string, Recipe>>} */
export const recipes = {
  surefire: {
    ...maven,
    version: "grep -A1 maven-surefire-plugin pom.xml",
    before: "mvn test-compile",
    command: "mvn surefire:test -Dreports={junit} -DtempDir=tmp{worker}",
    retry: "-Dsurefire.rerunFailingTestsCount=1",
  },
  failsafe: {
    ...maven,
    version: "grep -A1 maven-failsafe-plugin pom.xml",
    before: "mvn test-compile",
    command:
      "mvn failsafe:integration-test failsafe:verify -Dreports={junit} -DtempDir=tmp{worker}",
    retry: "-Dfailsafe.rerunFailingTestsCount=1",
  },
  gradle: {
    project: "java",
    version: "gradle --version",
    before: "gradle --no-daemon testClasses",
    command: "gradle --no-daemon -I stress.gradle test -Preports={junit}",
    retry: "-Pretries=1",
    lacks: ["other-crash"],
  },
  gotestsum: {
    project: "go",
    version: "gotestsum --version",
    command: "gotestsum --junitfile {junit} --packages ./... -- -count=1",
    retry: "--rerun-fails=1",
  },
  cargo: {
    ...cargo,
    version: "cargo --version",
    command: "cargo test --no-fail-fast",
    lacks: ["other-crash"],
  },
  nextest: {
    ...cargo,
    version: "cargo nextest --version",
    shell: true,
    command:
      'printf "profile.default.junit.path = \\"%s\\"" {junit} >"$TMPDIR/c" && ' +
      'cargo nextest run --no-fail-fast --tool-config-file "stress:$TMPDIR/c"',
    retry: "--retries 1",
    lacks: ["other-crash"],
  },
  ctest: {
    project: "cpp",
    version: "ctest --version",
    before: "cmake -B build && cmake --build build",
    command: "ctest --test-dir build --output-on-failure --output-junit {junit}",
    retry: "--repeat until-pass:2",
  },
  jest: {
    ...js,
    version: "npx jest --version",
    command:
      "env JEST_JUNIT_OUTPUT_FILE={junit} JEST_JUNIT_REPORT_TEST_SUITE_ERRORS=true " +
      "npx jest --verbose --reporters=default --reporters=jest-junit",
    retry: "",
  },
  vitest: { ...vitest, command: "npx vitest run" },
  "vitest-junit": {
    ...vitest,
    command: "npx vitest run --reporter=verbose --reporter=junit --outputFile={junit}",
  },
  node: {
    ...js,
    version: "node --version",
    command:
      "node --test --test-reporter=spec --test-reporter-destination=stdout " +
      "--test-reporter=junit --test-reporter-destination={junit}",
  },
  pytest: { ...pytest, command: "pytest" },
  "pytest-junit": { ...pytest, command: "pytest --junitxml={junit}" },
};

/**
 * The projects read FAULT. `retried` fails once and `stubborn` every time, with retries turned on.
 * @type {Readonly<Record<string, { fault: string, retries?: boolean }>>}
 */
export const scenarios = {
  pass: { fault: "" },
  slow: { fault: "slow" },
  lost: { fault: "lost" },
  crash: { fault: "crash" },
  "other-crash": { fault: "other-crash" },
  retried: { fault: "flaky", retries: true },
  stubborn: { fault: "lost", retries: true },
  load: { fault: "load" },
};
