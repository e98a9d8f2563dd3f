import pc from "picocolors";

/**
 * Returns functions that colour text, or leave it plain. Bypasses picocolors' own colour detection.
 */
export const createPaints = (on: boolean) => ({ ...pc.createColors(on), on });

export type Paints = ReturnType<typeof createPaints>;
