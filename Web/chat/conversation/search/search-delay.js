/** A search finds a new message within this time. */
export const INDEXED_AFTER_MS = 1500
