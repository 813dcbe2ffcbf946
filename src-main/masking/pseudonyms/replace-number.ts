// Chooses the pseudonym of an integer or a decimal. It is picked from the number's *shape*: the range of numbers with the same sign and
// as many digits, such as 1000 to 9999 for 4711. The `Original` has the number as `text`, and two things that restrict its pseudonym:
// - Its `domain` is the group of fields in which equal values get equal pseudonyms. It may limit them to a `range`.
// - If the number is a record key, its `partitionFilter` accepts only the pseudonyms that hash to the same partition.
// Users join masked data with that of earlier runs, so no change in this file may alter a pseudonym.
import type { CandidateFilter, Domain } from './domain.ts'
import { findAcceptable, isTooNarrow, mustKeepPartition, pickFromShape, widen, type Original } from './pick-candidate.ts'
import { createCandidates, createNumberShape, createRangeShape, integerPattern } from './same-shape.ts'

/** Returns undefined unless the text is a number without an exponent. */
export function replacePlainNumber(original: Original): string | undefined {
  const { text, domain, partitionFilter } = original
  const shape = createNumberShape(text)
  if (shape === undefined) return undefined
  const isDecimal = !integerPattern.test(text)
  // Decimals are amounts, which need not stay distinct unless they are keys.
  if (isDecimal) return pickFromShape(original, shape, { mustBeUnique: mustKeepPartition(partitionFilter) })
  if (domain.range !== undefined) return replaceInRange(original, domain.range)
  // Few short numbers hash to each partition, so the partition of a short key would nearly reveal it. `widen` appends digits to it.
  const widenedShape = isTooNarrow(shape, original) ? createNumberShape(widen(text)) : undefined
  return pickFromShape(original, widenedShape ?? shape)
}

/** The pseudonym is in the range, and has the sign of the original. */
function replaceInRange(original: Original, [low, high]: readonly [number, number]): string {
  const { text, secretKey, domain } = original
  const value = Number(text)
  const clamped = Math.min(high, Math.max(low, value))
  const shape = createRangeShape(BigInt(clamped), BigInt(low), BigInt(high))
  // This filter takes the place of the partition filter. The product of two numbers is positive if they have the same sign.
  const sameSign: CandidateFilter = { expectedTries: 1, accepts: candidate => Number(candidate) * value > 0 }
  return findAcceptable(createCandidates(shape, text, secretKey, domain.mustBeUnique), original, sameSign)
}

/** A domain may limit its integers to a range, such as 1 to 12 for months. That does not apply to a number within a longer text. */
export const withoutRange = (domain: Domain): Domain => ({ ...domain, range: undefined })
