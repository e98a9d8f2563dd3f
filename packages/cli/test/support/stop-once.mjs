// Loaded into the command and its children: the first process of a Raft stops itself before it
// reports its second batch, and creates the file `stopped`.
import { existsSync, writeFileSync } from "node:fs";

const { send } = process;
let batches = 0;

if (send !== undefined && !existsSync("stopped"))
  process.send = (message) => {
    if (message.type === "end" && ++batches === 2) {
      writeFileSync("stopped", "");
      process.kill(process.pid, "SIGSTOP");
    }
    return send.call(process, message);
  };
