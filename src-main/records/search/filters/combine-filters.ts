import { DecodeError } from '../../../formats/decoders/decoder.ts'
import type { LogRecord } from '../../../formats/log-record.ts'
import { keyAndValue, type PayloadPart } from '../../reading/missing-schemas.ts'
import { anyScreen, everyScreen, type Screen } from '../screens/raw-screen.ts'

/** A compiled query, or one of its terms. */
export interface RecordFilter {
  /** Throws DecodeError, or whatever the user's expression throws. Callers count such records and continue. */
  readonly matches: (partition: number, record: LogRecord) => boolean
  /** A quick check of the raw bytes that rules out records before they are decoded. Undefined if the filter has no such check. */
  readonly screen: Screen | undefined
  /** Which of the key and the value the filter may have to decode. */
  readonly parts: readonly PayloadPart[]
}

const listParts = (filters: readonly RecordFilter[]) => keyAndValue.filter(part => filters.some(it => it.parts.includes(part)))

export function allOf(filters: readonly RecordFilter[]): RecordFilter {
  if (filters.length === 1 && filters[0] !== undefined) return filters[0]
  return {
    screen: everyScreen(filters.map(it => it.screen)),
    parts: listParts(filters),
    matches(partition, record) {
      for (const filter of filters) if (!filter.matches(partition, record)) return false
      return true
    },
  }
}

/** Matches if any of the filters does. If one of them cannot decode the record, its error is thrown only if no other one matches. */
export function anyOf(filters: readonly RecordFilter[]): RecordFilter {
  return {
    screen: anyScreen(filters.map(it => it.screen)),
    parts: listParts(filters),
    matches(partition, record) {
      let firstDecodeError: DecodeError | undefined
      for (const filter of filters)
        try {
          if (filter.matches(partition, record)) return true
        } catch (error) {
          if (!(error instanceof DecodeError)) throw error
          firstDecodeError ??= error
        }
      if (firstDecodeError !== undefined) throw firstDecodeError
      return false
    },
  }
}

/** A DecodeError is passed on, so a record that cannot be decoded matches neither a filter nor its negation. */
export const negate = ({ matches, parts }: RecordFilter): RecordFilter => ({
  screen: undefined,
  parts,
  matches: (partition, record) => !matches(partition, record),
})
