export { type Routine, routineOf } from "./routine.ts";
