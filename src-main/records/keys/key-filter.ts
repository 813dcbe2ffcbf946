// The key list shows the newest record of each key in a topic. It is built by scanning the topic, and storing an entry for each key.
// The user can filter the list. The scan normally stores the keys that don't match too, so that they are counted in the totals. It can save
// memory by skipping them, but only if the filter tests nothing but the key: with `status:paid`, a key's next record may match after all.
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { FetchedChunk } from '../../../broker-core/client/reading/read-ranges.ts'
import { parseQuery } from '../../shared/query/parse-query.ts'
import { listTerms } from '../../shared/query/query-node.ts'
import type { Decoding } from '../../formats/decoders/decoding.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import type { Isolation } from '../reading/partition-source.ts'
import { CountingFilter } from '../search/filters/counting-filter.ts'
import type { Filter } from '../search/filters/record-filter.ts'
import { RecordSearch } from '../search/record-search.ts'

/** Applies the user's search filter to the records of that scan. */
export interface KeyFilter {
  /** Whether the scan may skip the keys that don't match. */
  readonly canSkipOtherKeys: boolean
  /** The compiled filter. It also counts the records that it cannot be applied to, such as those that cannot be decoded. */
  readonly counting: CountingFilter
  /** Returns the offsets of the matching records. */
  findMatches(chunk: FetchedChunk): Promise<ReadonlySet<number>>
}

/** Throws BAD_INPUT for an invalid filter. */
export function createKeyFilter(
  filter: Filter,
  decoding: Decoding,
  { env }: KafkaClient,
  { isolation }: { readonly isolation: Isolation },
): KeyFilter {
  // Only the offsets of matches are needed, so neither their keys nor their values are decoded.
  const partsToDecode = [] as const
  const counting = new CountingFilter(filter, decoding, partsToDecode)
  // The search is only given the chunks that the scan has fetched, so its own range excludes nothing.
  const range = { start: { kind: 'oldest' }, untilMs: null, isolation } as const
  const search = new RecordSearch({ filter: counting, range, clock: env.clock, compression: env.compression })
  return {
    canSkipOtherKeys: testsOnlyKey(filter),
    counting,
    async findMatches(chunk) {
      const offsets = new Set<number>()
      await search.read(chunk, {
        found(record) {
          const standsForCorruptBatch = record.damage !== undefined
          if (!standsForCorruptBatch) offsets.add(record.offset)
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
