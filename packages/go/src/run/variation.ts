/** What a run does otherwise than its seed alone would have it. The texts are those of options. */
export interface Variation {
  /** The steps of a test of part X, instead of those that the seed chooses. */
  readonly plan?: string | undefined;
}
