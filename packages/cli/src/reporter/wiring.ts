// Connects the subjects, the terminal and the reports to the runner.

import { startReporting } from "../reports/reporting.ts";
import type { Reporter } from "../running/reporter.ts";
import type { RunRequest } from "../sessions/run-tests.ts";
import { runTests } from "../sessions/run-tests.ts";
import { subjectFor } from "../subjects/choose.ts";
import { frontendFor } from "./frontend.ts";
import { printPlan } from "./plan.ts";

export const runRequest: RunRequest = (request, open) => {
  const frontend = frontendFor(request.options);
  const reporter: Reporter = {
    showPlan: printPlan,
    start: (command) => startReporting(command, frontend.output),
  };
  return runTests(request, { ...frontend, reporter, loadSubject: subjectFor }, open);
};
