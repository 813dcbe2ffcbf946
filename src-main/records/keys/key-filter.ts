// Applies the user's search filter to the records of a topic while they are scanned for the key list.
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { FetchedChunk } from '../../../broker-core/client/reading/read-ranges.ts'
import { parseQuery } from '../../shared/query/parse-query.ts'
import { listTerms } from '../../shared/query/query-node.ts'
import type { Decoding } from '../../formats/decoders/decoding.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import type { Isolation } from '../reading/partition-source.ts'
import { CountingFilter } from '../search/counting-filter.ts'
import type { Filter } from '../search/record-filter.ts'
import { RecordSearch } from '../search/record-search.ts'

/** Applies a filter to records while the keys of a topic are being scanned. */
export interface KeyFilter {
  /** Whether a key need not be stored if its record does not match. That requires a filter that tests only the key. */
  readonly canSkipOtherKeys: boolean
  /** Counts the records on which the filter fails, and explains the result. */
  readonly counting: CountingFilter
  /** Returns the offsets of the matching records. */
  findMatches(chunk: FetchedChunk): Promise<ReadonlySet<number>>
}

interface KeyFilterOptions {
  readonly isolation: Isolation
  /** Allows skipping the keys that a query does not match. They are then not counted either. */
  readonly skipsOtherKeys?: boolean | undefined
}

/** Throws BAD_INPUT for an invalid filter. */
export function createKeyFilter(
  filter: Filter,
  decoding: Decoding,
  { env }: KafkaClient,
  { isolation, skipsOtherKeys }: KeyFilterOptions,
): KeyFilter {
  const counting = new CountingFilter(filter, decoding, [])
  const range = { start: { kind: 'oldest' }, untilMs: null, isolation } as const
  const search = new RecordSearch({ filter: counting, range, clock: env.clock, compression: env.compression })
  const isSkippingAllowed = filter.kind !== 'query' || skipsOtherKeys === true
  return {
    canSkipOtherKeys: testsOnlyKey(filter) && isSkippingAllowed,
    counting,
    async findMatches(chunk) {
      const offsets = new Set<number>()
      await search.read(chunk, {
        found(record) {
          if (record.damage === undefined) offsets.add(record.offset)
        },
      })
      return offsets
    },
  }
}

function testsOnlyKey(filter: Filter): boolean {
  if (filter.kind === 'query')
    return listTerms(parseQuery(filter.text).root).every(({ term }) => term.kind === 'condition' && term.field.root === 'key')
  if (filter.kind === 'text' || filter.kind === 'regex') return filter.in === 'key'
  return filter.kind === 'exactKey'
}

/** Creates a record that has only a key, for filters and decoders that need nothing else. */
export const toKeyRecord = (key: Uint8Array | null): LogRecord => ({
  offset: 0,
  timestampMs: -1,
  timestampType: 'none',
  key,
  value: null,
  headers: [],
  transaction: null,
  control: null,
})
