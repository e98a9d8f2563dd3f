// Loaded into the command: gives it SIGINT at the moment at which it offers Ctrl-C.
const { write } = process.stderr;

process.stderr.write = (text, ...rest) => {
  const result = write.call(process.stderr, text, ...rest);
  if (`${text}`.includes("Ctrl-C to exit")) process.kill(process.pid, "SIGINT");
  return result;
};
