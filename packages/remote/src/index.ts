export {
  type Broker,
  connect,
  connectOrStart,
  hidePassword,
  redisTimeMs,
  silenceMs,
  withTimeout,
} from "./broker.ts";
export { Checkout, type FromCheckout, type ToCheckout, type UnitExecutor } from "./checkout.ts";
export { CheckoutRuns } from "./checkout-runs.ts";
export {
  commandKey,
  commandsKey,
  dataExpiresInS,
  ownBuild,
  type RemoteCommand,
  type Unit,
  type UnitEnd,
  unpack,
  type WorkerStatus,
  workersKey,
} from "./protocol.ts";
export { type Receiver, RemoteExecutor } from "./remote-executor.ts";
export { ResultReceiver } from "./result-receiver.ts";
export { simulationsOf, toServedSubject, workerArguments } from "./subject.ts";
export { builtInUnits } from "./unit-runner.ts";
