// Fails in every second run, as a test runner that prints TAP.
const fails = process.argv[2] % 2 === 1;
console.log(`TAP version 13\n${fails ? "not ok" : "ok"} 1 - replicates\n1..1`);
if (fails) console.error("Error: entry 7 is lost");
process.exitCode = Number(fails);
