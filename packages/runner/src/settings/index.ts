export type { ChosenOptions, Notice } from "./chosen.ts";
export { configName, isSharedDirectory, nearestConfig } from "./config-location.ts";
export {
  checkedFieldsOf,
  isAdversarial,
  isBareReplay,
  runSettings,
  runTimeoutMs,
} from "./run-settings.ts";
export type { RateClaim, SettingName, Settings } from "./settings.ts";
export { formatShard, parseShard, rangesOf, type Shard } from "./shard.ts";
export type { CodePaths, SubjectType } from "./subject-type.ts";
