// Decodes the half-precision floats of IEEE 754, which CBOR uses. Such a float has a sign bit, 5 bits of exponent and 10 bits of mantissa.
// It has only about three significant digits, so its exact value is misleading: the float that is closest to 0.1 is 0.0999755859375.
// The result is therefore the shortest decimal number that identifies the float, which here is 0.1.

const signBit = 0x8000
/** All five bits are set for infinity and NaN. */
const exponentMax = 0x1f
const exponentBias = 15
const mantissaBits = 10
const mantissaMask = 0x3ff
/** This many significant digits tell all 16-bit floats apart. */
const digitsMax = 5

export function decodeFloat16(bits: number): number {
  const sign = (bits & signBit) === 0 ? 1 : -1
  const exponent = (bits >> mantissaBits) & exponentMax
  const mantissa = bits & mantissaMask
  if (exponent === exponentMax) return mantissa === 0 ? sign * Number.POSITIVE_INFINITY : Number.NaN
  // Subnormal numbers, whose exponent is 0, are scaled like those with exponent 1, but lack the implicit leading bit.
  const leadingBit = exponent === 0 ? 0 : 2 ** mantissaBits
  const gapToNextFloat = 2 ** (Math.max(exponent, 1) - exponentBias - mantissaBits)
  const magnitude = (leadingBit + mantissa) * gapToNextFloat
  if (Number.isInteger(magnitude)) return sign * magnitude
  // The result must be closer to this float than to its neighbours. Below a power of two, floats are twice as dense.
  const gapToNearestFloat = mantissa === 0 ? gapToNextFloat / 2 : gapToNextFloat
  return sign * roundToFewestDigits(magnitude, gapToNearestFloat / 2)
}

/** Rounds to the fewest significant digits that change the number by less than `tolerance`. */
function roundToFewestDigits(magnitude: number, tolerance: number): number {
  for (let digits = 1; digits <= digitsMax; digits += 1) {
    const short = Number(magnitude.toPrecision(digits))
    if (Math.abs(short - magnitude) < tolerance) return short
  }
  return magnitude
}
