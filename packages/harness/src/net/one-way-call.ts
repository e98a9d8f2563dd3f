import { ImplementationError } from "../failure.ts";
import { Call } from "./call.ts";
import { isLost, judgeReply, type Transit } from "./rules.ts";

/** A message of `env.send`: a call that ends when it arrives. */
export class OneWayCall extends Call {
  /** A reply gets the delays and losses that the reply of an RPC would. */
  protected override judge(): Transit {
    if (!this.translation!.isReply) return super.judge();
    const transit = judgeReply(this);
    if (isLost(transit)) return transit;
    return transit + (this.network.usedOldMessages?.replyDelayUs(this) ?? 0);
  }

  protected override handled(): void {}

  protected override awaitHandler(result: Promise<unknown>): void {
    result.catch((thrown) => {
      if (!this.server!.incarnation.alive) return;
      const what = `the handler of ${this.method.name}`;
      this.network.simulation.fail(ImplementationError.of(this.end.to, what, thrown));
    });
  }
}
