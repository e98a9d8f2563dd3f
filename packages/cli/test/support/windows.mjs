// Makes the command take the branches for Windows.
// Loaded first, so that it keeps the paths of this system.
import "node:os";

Object.defineProperty(process, "platform", { value: "win32" });
