// Makes the command take the branches for macOS.
Object.defineProperty(process, "platform", { value: "darwin" });
