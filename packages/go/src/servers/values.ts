// The values that the steps for real servers take.

export const ms = [1, 60_000] as const;
export const some = ["servers"] as const;
export const pair = ["servers", "servers"] as const;
export const someAndCount = ["servers", [1, 1000]] as const;

/** L is the leader as of the latest step `leader`. F, G and so on are the members after it. */
export const clusterRoles = "LFGHIJK";
