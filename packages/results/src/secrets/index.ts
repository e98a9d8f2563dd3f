export { hideInBytes, hideInFiles } from "./files.ts";
export { forgetVariables, revealed, Secrets } from "./secrets.ts";
