export { FailureAcceptance, type UnusedEntries } from "./acceptance.ts";
export { withFailuresOf, withKnownBug, withKnownBugs } from "./add-entries.ts";
export { type EditedEntries, writeAccepted } from "./edit-file.ts";
export {
  defaultAcceptedFile,
  failureTextOf,
  findAcceptedFile,
  labelOf,
  readAccepted,
} from "./file.ts";
export { counterOf } from "./lookup.ts";
export { hasRisen, type NamedTest, testNameOf, whyUnacceptable } from "./matching.ts";
