// Connects the subjects, the terminal and the reports to the runner.

import { subjectFor } from "@raft-stress/options";
import type { Reporter } from "@raft-stress/runner";
import type { RunRequest } from "@raft-stress/runner/stages";
import { runTests } from "@raft-stress/runner/stages";
import { frontendFor } from "./frontend.ts";
import { printPlan } from "./plan.ts";
import { startReporting } from "./reporting.ts";

export const runRequest: RunRequest = (request, open) => {
  const frontend = frontendFor(request.options);
  const reporter: Reporter = {
    showPlan: printPlan,
    start: (command) => startReporting(command, frontend.output),
  };
  return runTests(request, { ...frontend, reporter, loadSubject: subjectFor }, open);
};
