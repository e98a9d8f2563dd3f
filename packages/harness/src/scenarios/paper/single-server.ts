import type { Lab } from "../lab/lab.ts";

/** A single server is its own majority, so no reply will prompt it to lead or to commit. */
export async function singleServer(lab: Lab): Promise<void> {
  await lab.checkOneLeader();
  await lab.one(101, 1, { retry: false });
  await lab.one(102, 1, { retry: false });

  lab.step("the server restarts");
  await lab.crashAndRestartAll();
  await lab.checkOneLeader();
  await lab.one(103, 1, { retry: false });
}
