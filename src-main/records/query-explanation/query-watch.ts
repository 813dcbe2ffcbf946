// Observes a scan, so that its query can be explained afterwards: which terms match how many records?
// The scan itself cannot tell. It stops at the first term that fails, and it rules out most records by their raw bytes without decoding
// them. So every term is also applied to a sample. A sampled record's "weight" is the number of scanned records that it stands for.
// To sample a record that its raw bytes have ruled out, the scan "claims" it: the record is then decoded anyway, and passed to `observe`.
import type { QueryNode } from '../../shared/query/query-node.ts'
import { type LogRecord, sizeOf } from '../../formats/log-record.ts'
import type { RecordFilter } from '../search/combine-filters.ts'
import type { JsonReader } from '../search/record-field.ts'
import type { QuerySettings } from '../search/value-test.ts'
import { findForeignSyntax, type ForeignSyntax } from './foreign-syntax.ts'
import { ThinningSampler } from './thinning-sampler.ts'
import { WatchedTerm } from './watched-term.ts'

/** A rare match may be missing from the sample, so this many are also checked for text that looks like another language. */
const checkedMatchesMax = 1_000

/** Collects which terms of one query have matched during a scan. */
export class WatchedQuery {
  readonly text: string
  readonly root: QueryNode
  readonly settings: QuerySettings
  /** From left to right. */
  readonly terms: WatchedTerm[] = []
  /** The pieces of the query that look like another language, such as `lower(status)`. If a record contains one, it was meant as text. */
  readonly excerpts: readonly { readonly syntax: ForeignSyntax; readonly asText: WatchedTerm }[]

  constructor(text: string, root: QueryNode, settings: QuerySettings, compilePhrase: (phrase: string) => RecordFilter) {
    this.text = text
    this.root = root
    this.settings = settings
    this.excerpts = findForeignSyntax(text).map(syntax => ({ syntax, asText: new WatchedTerm(compilePhrase(syntax.excerpt)) }))
  }

  /** Call it for each term from left to right, and use the result instead of `filter`. */
  track(filter: RecordFilter, read?: JsonReader): RecordFilter {
    const term = new WatchedTerm(filter, read)
    this.terms.push(term)
    return term.filter
  }

  checkExcerpts(partition: number, record: LogRecord): void {
    // Only whether an excerpt occurs is of interest, not how often.
    const weight = 0
    for (const { asText } of this.excerpts) if (!asText.hasMatched) asText.sample(partition, record, weight)
  }
}

/** Applies every term of a filter's queries to a sample of the scanned records. */
export class QueryWatch {
  readonly queries: WatchedQuery[] = []
  /** The matches of the whole filter. */
  matchCount = 0
  /** The number of records that the sample stands for. */
  weight = 0
  /** Samples the records that pass the check of their raw bytes. They are often few, and would be missed by a common sampler. */
  readonly #passedSampler = new ThinningSampler()
  readonly #ruledOutSampler = new ThinningSampler()
  /** The weights of the records that `claim` has chosen and that have not arrived yet, by offset and partition. */
  readonly #claimedWeights = new Map<number, Map<number, number>>()

  get recordCount(): number {
    return this.#passedSampler.count + this.#ruledOutSampler.count
  }

  /** Whether the sample has every record. */
  get isComplete(): boolean {
    return this.#passedSampler.isComplete && this.#ruledOutSampler.isComplete
  }

  /** Call it for each record that is ruled out by its raw bytes. If it returns true, `claim` the record. */
  isClaimDue(): boolean {
    return this.#ruledOutSampler.isDue()
  }

  /** Adds a record that its raw bytes rule out to the sample. It must be passed to `observe` later. */
  claim(partition: number, offset: number, sizeBytes: number): void {
    const weights = this.#claimedWeights.get(offset) ?? new Map<number, number>()
    weights.set(partition, this.#ruledOutSampler.choose(sizeBytes))
    this.#claimedWeights.set(offset, weights)
  }

  /** Call it for each decoded record. Returns false for a record that was only decoded because it was claimed, and so cannot match. */
  observe(partition: number, record: LogRecord): boolean {
    const claimedWeight = this.#claimedWeights.size === 0 ? undefined : this.#takeClaim(partition, record.offset)
    if (claimedWeight !== undefined) this.#sample(partition, record, claimedWeight)
    else if (this.#passedSampler.isDue()) this.#sample(partition, record, this.#passedSampler.choose(sizeOf(record)))
    return claimedWeight === undefined
  }

  noteMatch(partition: number, record: LogRecord): void {
    this.matchCount += 1
    if (this.matchCount <= checkedMatchesMax) for (const query of this.queries) query.checkExcerpts(partition, record)
  }

  #takeClaim(partition: number, offset: number): number | undefined {
    const weights = this.#claimedWeights.get(offset)
    const weight = weights?.get(partition)
    weights?.delete(partition)
    if (weights?.size === 0) this.#claimedWeights.delete(offset)
    return weight
  }

  #sample(partition: number, record: LogRecord, weight: number): void {
    this.weight += weight
    for (const query of this.queries) {
      for (const term of query.terms) term.sample(partition, record, weight)
      query.checkExcerpts(partition, record)
    }
  }
}
