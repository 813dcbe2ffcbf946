// Finds the range from which the pseudonym of a number is picked. The pseudonym has as many digits as the original, so the range for 4711
// is 1000 to 9999. It must also be valid wherever the original was, so it never crosses certain limits. For example, the integer 200 fits
// into an unsigned byte but not into a signed one, so its range is 128 to 255.
// Users join masked data with that of earlier runs, so no change in this file may alter a pseudonym.

/** The limits of the usual integer types, such as 128 for int8. Each is the first number that no longer fits. */
const typeLimits = [7n, 8n, 15n, 16n, 31n, 32n, 53n, 63n, 64n].map(bits => 2n ** bits)

const limitsByKind = {
  'positive integer': typeLimits,
  // The limits for the magnitude of a negative number are higher by 1: an int8 holds -128, but not 128.
  'negative integer': typeLimits.map(limit => limit + 1n),
  // A decimal may be a latitude or a longitude.
  decimal: [90n, 180n],
}

/**
 * Returns the inclusive range of the numbers that have as many digits as `magnitude`, and lie between the same two limits. The magnitude
 * is the absolute value of an integer, or of the whole part of a decimal.
 */
export function findMagnitudeRange(
  magnitude: bigint,
  kind: keyof typeof limitsByKind,
): { readonly low: bigint; readonly high: bigint } {
  // `end` is exclusive. The range starts as all numbers with this many digits, and each limit inside of it narrows it.
  let end = 10n
  while (end <= magnitude) end *= 10n
  let low = end / 10n
  for (const limit of limitsByKind[kind]) {
    if (limit > low && limit <= magnitude) low = limit
    if (limit > magnitude && limit < end) end = limit
  }
  return { low, high: end - 1n }
}
