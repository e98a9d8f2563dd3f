export { parseLabLine } from "./lab-line.ts";
export { judgeProcess, type ProcessExit, type RunOutput } from "./outcome.ts";
export { prepareProcesses, processSuite } from "./process-suite.ts";
export { RunLog } from "./run-log.ts";
export { shellWords, simpleCommands } from "./shell.ts";
export {
  type ExternalJob,
  type Judgement,
  namedTest,
  type ProcessSpec,
  type ProcessTarget,
  type RunPlace,
  type RunPlaces,
} from "./target.ts";
