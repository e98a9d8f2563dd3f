// Explains the failure of a lab from what its run has recorded.
export { explainNotes } from "./explain-notes.ts";
export { explainGo } from "./messages.ts";
