export const minuteMs = 60_000
export const hourMs = 60 * minuteMs
export const dayMs = 24 * hourMs

/** The steps of a time axis, from short to long. */
export const roundDurationsMs: readonly number[] = [
  [1, 2, 5, 10, 20, 50, 100, 200, 500],
  [1, 2, 5, 10, 15, 30].map(seconds => seconds * 1_000),
  [1, 2, 5, 10, 15, 30].map(minutes => minutes * minuteMs),
  [1, 2, 4, 6, 12].map(hours => hours * hourMs),
  [1, 2, 5, 10, 30, 60, 180, 360, 1_800].map(days => days * dayMs),
].flat()
