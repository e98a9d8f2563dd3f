// Explains the failure of a lab from what its run has recorded.
export { explainGo } from "./explain-go.ts";
export { explainNotes } from "./explain-notes.ts";
