import { nativeWorker } from "@raft-stress/go/native-worker";
import { testKinds } from "./test-kinds.ts";

export { end } from "@raft-stress/go/native-worker";
export default nativeWorker(testKinds);
