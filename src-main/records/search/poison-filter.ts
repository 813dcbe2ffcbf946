import { DecodeError } from '../../formats/decoders/decoder.ts'
import type { Decoding } from '../../formats/decoders/decoding.ts'
import { checkPart } from '../messages/find-poison.ts'
import { keyAndValue } from '../reading/missing-schemas.ts'
import type { RecordFilter } from './combine-filters.ts'

/**
 * Compiles `is:poison`, which finds the records whose key or value does not have the topic's usual format. The term is also an ordinary
 * condition, which `asCondition` tests: it matches a field `is` with the value `poison`, and the text "is:poison".
 */
export function poisonFilter(decoding: Decoding, asCondition: RecordFilter): RecordFilter {
  const matchesCondition: RecordFilter['matches'] = (partition, record) => {
    try {
      return asCondition.matches(partition, record)
    } catch (error) {
      if (error instanceof DecodeError) return false
      throw error
    }
  }
  return {
    // The raw bytes cannot rule out any record.
    screen: undefined,
    parts: keyAndValue,
    matches(partition, record) {
      // Set if a part's format cannot be judged. Unless the record matches anyway, it is then reported instead of being skipped.
      let uncheckedReason: string | undefined
      for (const part of keyAndValue) {
        const verdict = checkPart(record, part, decoding)
        if (verdict !== undefined && 'poison' in verdict) return true
        uncheckedReason ??= verdict?.unknown
      }
      if (matchesCondition(partition, record)) return true
      if (uncheckedReason !== undefined) throw new DecodeError(`the format could not be checked: ${uncheckedReason}`)
      return false
    },
  }
}
