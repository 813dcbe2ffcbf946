// Records how one term of a search query, such as `status:PAID`, has fared, so that the result can be explained.
// The scan applies a term only to records that no other term has ruled out, so its counts are incomplete. The term is therefore also
// applied to a sample of all records. If the term is a condition on a field, such as `status`, the field's values are collected too.
import { DecodeError } from '../../formats/decoders/decoder.ts'
import type { JsonToken } from '../../formats/json/json-path.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import type { RecordFilter } from '../search/filters/combine-filters.ts'
import type { JsonReader } from '../search/record-field.ts'
import { listElements, toText } from '../search/filters/value-test.ts'

/** The number of distinct values that are kept. */
const valuesMax = 300
const valueCharsMax = 1_000
/** Limits the values that are taken from one record, and the elements that are taken from one array. */
const elementsMax = 20

/** Collects the matches and mismatches of one query term, both in the scan itself and in the sample. */
export class WatchedTerm {
  /** The filter for the scan to use. It works like the one passed to the constructor, but also counts its results here. */
  readonly filter: RecordFilter
  /** The matches in the scan itself. Unless this is the only term, it is a lower bound, because other terms skip records. */
  scanMatches = 0
  /** Whether any record has matched, in the scan or in the sample. */
  hasMatched = false
  hasMismatched = false
  /** The number of matches among all scanned records, as estimated from the sample. */
  estimatedMatches = 0
  /** The first distinct values of the field in the sample, with their counts. A value is JSON text such as `"PAID"`, or a number. */
  readonly values = new Map<JsonToken, number>()
  /** Whether a sampled record lacks the field. */
  lacksField = false
  #sampleCount = 0
  readonly #matches: RecordFilter['matches']
  /** Reads the values of a condition's field. Undefined for other terms. */
  readonly #readField: JsonReader | undefined

  constructor(filter: RecordFilter, readField?: JsonReader) {
    const { matches } = filter
    this.#matches = matches
    this.#readField = readField
    this.filter = {
      ...filter,
      matches: (partition, record) => {
        const isMatch = matches(partition, record)
        this.#noteResult(isMatch)
        if (isMatch) this.scanMatches += 1
        return isMatch
      },
    }
  }

  /** Applies the term to a sampled record. `weight` is the number of scanned records that it represents: 10 if every tenth is sampled. */
  sample(partition: number, record: LogRecord, weight: number): void {
    try {
      const isMatch = this.#matches(partition, record)
      this.#noteResult(isMatch)
      if (isMatch) this.estimatedMatches += weight
      this.#sampleCount += 1
      if (this.#readField !== undefined && this.#needsMoreValues()) this.#addValues(this.#readField(partition, record))
    } catch (error) {
      // The scan itself reports records that cannot be decoded.
      if (!(error instanceof DecodeError)) throw error
    }
  }

  /** The values mainly explain why a term matches nothing or everything. For any other term, those of the first records are enough. */
  #needsMoreValues(): boolean {
    const hasMixedResults = this.hasMatched && this.hasMismatched
    return !hasMixedResults || this.#sampleCount <= valuesMax
  }

  #noteResult(isMatch: boolean): void {
    if (isMatch) this.hasMatched = true
    else this.hasMismatched = true
  }

  /** Counts the values that the field has in one record. The elements of an array count as separate values. */
  #addValues(tokens: readonly JsonToken[]): void {
    if (tokens.length === 0) this.lacksField = true
    for (const token of tokens.slice(0, elementsMax)) {
      const isArray = typeof token === 'string' && token.startsWith('[')
      const values = isArray ? listElements(token).slice(0, elementsMax) : [token]
      for (const value of values) this.#addValue(shorten(value))
    }
  }

  #addValue(value: JsonToken): void {
    const count = this.values.get(value)
    if (count !== undefined || this.values.size < valuesMax) this.values.set(value, (count ?? 0) + 1)
  }
}

/** Truncates a long value. The result is a JSON string, so that it is still valid JSON. */
const shorten = (value: JsonToken): JsonToken =>
  typeof value === 'string' && value.length > valueCharsMax ? JSON.stringify(toText(value).slice(0, valueCharsMax)) : value
