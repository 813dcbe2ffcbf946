// Records how one term of a search query, such as `status:PAID`, has fared, so that the result can be explained.
// The scan applies a term only to records that no other term has ruled out. So `sample` also applies it to a sample of all records,
// where each record has a "weight": the number of scanned records that it stands for.
import { DecodeError } from '../../formats/decoders/decoder.ts'
import type { JsonToken } from '../../formats/json/json-path.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import type { RecordFilter } from '../search/combine-filters.ts'
import type { JsonReader } from '../search/record-field.ts'
import { listElements, toText } from '../search/value-test.ts'

const valuesMax = 300
const valueCharsMax = 1_000
/** Limits the values that are taken from one record, and the elements that are taken from one array. */
const elementsMax = 20

/** Collects the matches and mismatches of one query term, both in the scan itself and in the sample. */
export class WatchedTerm {
  /** The term's filter, which also notes its results. */
  readonly filter: RecordFilter
  /** The matches in the scan itself. Unless this is the only term, it is a lower bound, because other terms skip records. */
  scanMatches = 0
  hasMatched = false
  hasMismatched = false
  /** The number of records that the sampled matches stand for. */
  estimatedMatches = 0
  /** The first distinct values of a condition's field in the sample, with their counts. */
  readonly values = new Map<JsonToken, number>()
  /** Whether a sampled record lacks the field. */
  lacksField = false
  #sampleCount = 0
  readonly #matches: RecordFilter['matches']
  /** Reads the values of a condition's field. Undefined for other terms. */
  readonly #readField: JsonReader | undefined

  constructor(filter: RecordFilter, read?: JsonReader) {
    const { matches } = filter
    this.#matches = matches
    this.#readField = read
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

  sample(partition: number, record: LogRecord, weight: number): void {
    try {
      const isMatch = this.#matches(partition, record)
      this.#noteResult(isMatch)
      if (isMatch) this.estimatedMatches += weight
      this.#sampleCount += 1
      // The values are mostly needed to explain a term that matches nothing or everything, so collecting them stops early for others.
      const hasEnoughValues = this.hasMatched && this.hasMismatched && this.#sampleCount > valuesMax
      if (this.#readField !== undefined && !hasEnoughValues) this.#addValues(this.#readField(partition, record))
    } catch (error) {
      // The scan itself reports records that cannot be decoded.
      if (!(error instanceof DecodeError)) throw error
    }
  }

  #noteResult(isMatch: boolean): void {
    if (isMatch) this.hasMatched = true
    else this.hasMismatched = true
  }

  /** Takes the JSON of each value that the field has in one record. */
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

const shorten = (value: JsonToken): JsonToken =>
  typeof value === 'string' && value.length > valueCharsMax ? JSON.stringify(toText(value).slice(0, valueCharsMax)) : value
