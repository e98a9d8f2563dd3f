import { environment } from "./command.ts";

/** npm reads settings from the environment, and `npm test` writes its own there. */
const withoutNpm = Object.fromEntries(
  Object.keys(process.env).flatMap((name) => (/^npm_/i.test(name) ? [[name, undefined]] : [])),
);
const { NODE_EXTRA_CA_CERTS } = process.env;
export const npmEnvironment = { ...environment, ...withoutNpm, NODE_EXTRA_CA_CERTS, NO_COLOR: "1" };
