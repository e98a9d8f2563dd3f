import { wasmWorker } from "@raft-stress/go/wasm-worker";
import { testKinds } from "./test-kinds.ts";

export default wasmWorker(testKinds);
