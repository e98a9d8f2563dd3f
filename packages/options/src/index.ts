export { forCommand, forSubject, noEffect, printNotices, subjectNames } from "./applicable.ts";
export {
  commandLineSource,
  completeOptions,
  environmentSource,
  misspeltVariables,
  type OptionSource,
  type RawOptions,
} from "./complete.ts";
export { configSources } from "./config-file.ts";
export { kindOfCode } from "./configured-code.ts";
export { markdownTable } from "./document.ts";
export { goPlugins } from "./go-plugins.ts";
export { longHelp, shortHelp } from "./help.ts";
export {
  commandForLog,
  commandLine,
  describeOption,
  formatOptions,
  programCommand,
  replayOfLog,
  runCommand,
  setNamedBuiltIns,
  testCommandFor,
  valueText,
  withTest,
} from "./invocation.ts";
export { forLog, nameBuiltIns, withOverrides } from "./of-log.ts";
export {
  type CommandKind,
  defaultOptions,
  differingOptions,
  judging,
  namesWithRole,
  pickOptions,
  scopes,
  settingRoles,
  settingsOf,
  subjectKind,
} from "./scopes.ts";
export { choicesOf, defaultText, type OptionSpec, summaryOf } from "./spec.ts";
export { codeOf, openSuite, subjectFor, subjectTypeOf } from "./subjects.ts";
export {
  builtIn,
  environmentName,
  flagOf,
  flagsOf,
  longName,
  type OptionName,
  type Options,
  optionNames,
  optionTable,
} from "./table.ts";
export {
  type CommandLine,
  chooseCode,
  chooseRaft,
  nearbyCode,
  severalSubjects,
} from "./user-code.ts";
