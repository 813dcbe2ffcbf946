import { DecodeError } from '../../../formats/decoders/decoder.ts'
import type { Decoding } from '../../../formats/decoders/decoding.ts'
import { checkPart } from '../../messages/find-poison.ts'
import { keyAndValue } from '../../reading/missing-schemas.ts'
import type { RecordFilter } from './combine-filters.ts'

/**
 * Compiles the search term `is:poison`, which finds the records whose key or value does not have the topic's usual format.
 * The user may also mean the term literally, so the records that match `literalFilter` are found too: those that have a field `is`
 * with the value `poison`, or that contain the text "is:poison".
 */
export function poisonFilter(decoding: Decoding, literalFilter: RecordFilter): RecordFilter {
  const matchesLiterally: RecordFilter['matches'] = (partition, record) => {
    try {
      return literalFilter.matches(partition, record)
    } catch (error) {
      if (error instanceof DecodeError) return false
      throw error
    }
  }
  return {
    // A screen rules out records by their raw bytes, before they are decoded. That is not possible here.
    screen: undefined,
    // The parts of a record that this filter may have to decode.
    parts: keyAndValue,
    matches(partition, record) {
      // Set if the format of the key or value could not be checked. Unless the record matches for another reason, an error is then
      // thrown, so that the search reports the record instead of silently skipping it.
      let uncheckedReason: string | undefined
      for (const part of keyAndValue) {
        // The verdict is undefined if the part is fine. Otherwise it says what is wrong (`poison`), or why the check failed (`unknown`).
        const verdict = checkPart(record, part, decoding)
        if (verdict === undefined) continue
        if ('poison' in verdict) return true
        uncheckedReason ??= verdict.unknown
      }
      if (matchesLiterally(partition, record)) return true
      if (uncheckedReason !== undefined) throw new DecodeError(`the format could not be checked: ${uncheckedReason}`)
      return false
    },
  }
}
