// Loaded into the command: each SIGINT is followed by a second one, before the command can finish.
const never = new Int32Array(new SharedArrayBuffer(4));
const { emit } = process;

process.emit = function (name, ...args) {
  if (name === "SIGINT") {
    emit.call(this, name, ...args);
    // The command takes signals within 20 ms of each other for one.
    Atomics.wait(never, 0, 0, 50);
  }
  return emit.call(this, name, ...args);
};
