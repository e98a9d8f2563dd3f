export { writeFaultyLab as writeBuggyLab } from "./faulty-lab.ts";
