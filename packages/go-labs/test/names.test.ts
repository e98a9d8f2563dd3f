import { expect, it } from "vitest";
import { isNameList } from "../src/names.ts";

it.each([
  { list: "CurrentTerm=hard.epoch, Role=mode:Primary:2", isValid: true },
  { list: "CurrentTerm=epoch:1", isValid: false },
  { list: "Role=mode:a:b:c", isValid: false },
  { list: "Log=a.", isValid: false },
  { list: "Log=journal,Term=Epoch", isValid: false },
])("--go-names $list is valid: $isValid", ({ list, isValid }) => {
  expect(isNameList(list)).toBe(isValid);
});
