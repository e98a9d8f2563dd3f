// The values that the steps for real servers take.

export const msRange = [1, 60_000] as const;
/** Up to 30 days. */
export const clockMsRange = [1, 2_592_000_000] as const;
export const oneSet = ["servers"] as const;
export const twoSets = ["servers", "servers"] as const;
export const setAndCount = ["servers", [1, 1000]] as const;

/** L is the leader as of the latest step `leader`. F, G and so on are the members after it. */
export const clusterRoles = "LFGHIJK";

/** The types that a message fault can select. runtime/cluster/links.go has the same names. */
export const messageTypes = [
  "all",
  ...["RequestVote", "PreVote", "AppendEntries", "Heartbeat", "InstallSnapshot"].flatMap((type) => [
    type,
    `${type}Reply`,
  ]),
  "other",
];

/** A step names a server by one digit. */
export const maxServers = 10;
