// Builds the rows of a topic's key list. A scan of the topic has filled the key table, which has one array per property, indexed by a
// key's id. It holds only the position of each key's newest record, so the records are fetched here.
// When two points in time are compared, a row also has the key's earlier record, and the fields that have changed since.
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { setNewest } from '../../../broker-core/kafka/base/newest-entries.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import type { KeyRow } from '../../contract/views/keys.ts'
import type { Decoding } from '../../formats/decoders/decoding.ts'
import { recordRow } from '../messages/record-row.ts'
import { rowColumns, type RowColumns } from '../messages/row-columns.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import { listChangedFields } from './changed-fields.ts'
import { getKeyState } from './key-changes.ts'
import { noKeyId } from './key-table.ts'
import { toKeyRecord } from './key-filter.ts'
import type { TopicKeys } from './read-keys.ts'
import { comparePositionsInTopic, type PositionInTopic, TopicReader } from '../reading/topic-reader.ts'

/** Enough records for a few screens, so that scrolling back and sorting rarely fetch them again. */
const cachedRecordsMax = 1_000
const cachedRecordBytesMax = 65_536

export interface KeyRows {
  /** Fetches the newest record of each key, and builds its row. `fields` are the record fields to show as columns. */
  rows(ids: readonly number[], fields: ParsedOf<'keys.page'>['fields']): Promise<readonly KeyRow[]>
}

export interface RowsSource {
  readonly client: KafkaClient
  readonly topic: string
  readonly keys: TopicKeys
  readonly decoding: Decoding
  readonly signal: AbortSignal
}

/** What a row shows of one key. `before` is undefined unless the key has changed or was removed since the earlier point in time. */
interface KeyVersions<Version> {
  readonly now: Version
  readonly before: Version | undefined
}

export function createKeyRows({ client, topic, keys, decoding, signal }: RowsSource): KeyRows {
  // The scan has already applied the user's isolation level, so the records at its offsets are fetched without restriction.
  const readRecords = createCachedReader(new TopicReader(client, { topic, isolation: 'read-uncommitted' }), signal)
  return {
    async rows(ids, fields) {
      const positions = ids.map(id => findPositions(keys, id))
      const records = await readRecords(positions.flatMap(({ now, before }) => (before === undefined ? [now] : [now, before])))
      // Decoding needs the records' schemas, and the topic's usual formats so that it can point out records that differ from them.
      await Promise.all([decoding.prepare(records.values()), decoding.loadUsualFormats()])
      const includesBatchMetadata = false
      const columns = rowColumns({ fields, batchFacts: includesBatchMetadata }, decoding)
      const findRecord = (at: PositionInTopic | undefined) => (at === undefined ? undefined : records.get(toPositionId(at)))
      return ids.map((id, index) => {
        const { now, before } = positions[index]!
        return buildKeyRow(id, { now: findRecord(now), before: findRecord(before) }, { keys, decoding, columns })
      })
    },
  }
}

function findPositions({ table, changes }: TopicKeys, id: number): KeyVersions<PositionInTopic> {
  const partition = table.partitions[id]!
  const state = getKeyState(table, changes, id)
  const earlierOffset = state === 'changed' || state === 'removed' ? changes?.offsets[id] : undefined
  return {
    now: { partition, offset: table.offsets[id]! },
    before: earlierOffset === undefined ? undefined : { partition, offset: earlierOffset },
  }
}

interface RowContext {
  readonly keys: TopicKeys
  readonly decoding: Decoding
  readonly columns: RowColumns
}

function buildKeyRow(
  id: number,
  { now, before }: KeyVersions<LogRecord | undefined>,
  { keys, decoding, columns }: RowContext,
): KeyRow {
  const { table, changes, keyRanges } = keys
  const partition = table.partitions[id]!
  const toRow = (record: LogRecord) => recordRow(partition, record, decoding, columns)
  const isKeyInPartition = (otherPartition: number) => table.findInPartition(otherPartition, id) !== noKeyId
  const changedFields = now === undefined || before === undefined ? undefined : listChangedFields(before, now, decoding)
  // If the record has been deleted since the scan, the row shows what the table knows about it.
  const placeholder = { ...toKeyRecord(table.key(id)), offset: table.offsets[id]!, timestampMs: table.timestampsMs[id]! }
  return {
    record: toRow(now ?? placeholder),
    state: getKeyState(table, changes, id),
    versions: table.versions[id]!,
    before: before === undefined ? null : toRow(before),
    ...(changedFields === undefined ? {} : { changes: changedFields }),
    otherPartitions: keyRanges.partitions.filter(other => other !== partition && isKeyInPartition(other)),
    isGone: now === undefined,
  }
}

/** Returns a function that gets the records at some positions, keyed by `toPositionId`. It fetches only those that are not cached. */
function createCachedReader(reader: TopicReader, signal: AbortSignal) {
  const cachedRecords = new Map<string, LogRecord>()
  return async (positions: readonly PositionInTopic[]): Promise<ReadonlyMap<string, LogRecord>> => {
    const missing = positions.filter(it => !cachedRecords.has(toPositionId(it)))
    const fetched = await fetchRecords(reader, missing, signal)
    const records = new Map([...cachedRecords, ...fetched])
    for (const [positionId, record] of fetched) {
      const sizeBytes = (record.key?.length ?? 0) + (record.value?.length ?? 0)
      // `setNewest` evicts the oldest entry when the cache is full.
      if (sizeBytes <= cachedRecordBytesMax) setNewest(cachedRecords, positionId, copyRecord(record), cachedRecordsMax)
    }
    return records
  }
}

/** Without a copy, the cache would retain the whole fetch response. */
function copyRecord(record: LogRecord): LogRecord {
  const copy = (bytes: Uint8Array | null) => bytes && Uint8Array.from(bytes)
  const headers = record.headers.map(({ name, value }) => ({ name, value: copy(value) }))
  return { ...record, key: copy(record.key), value: copy(record.value), headers }
}

/** Fetches run concurrently, because latency dominates with a remote cluster. */
const concurrentReads = 16
/** The size limit of each fetch. It can be small, because brokers always return the first batch in full. */
const readBytes = 65_536

const toPositionId = ({ partition, offset }: PositionInTopic): string => `${partition} ${offset}`

/** Fetches individual records from across a topic, keyed by `toPositionId`. Deleted records are absent from the result. */
async function fetchRecords(
  reader: TopicReader,
  positions: readonly PositionInTopic[],
  signal: AbortSignal,
): Promise<ReadonlyMap<string, LogRecord>> {
  const recordsByPosition = new Map<string, LogRecord>()
  async function readSlice(slice: readonly PositionInTopic[]): Promise<void> {
    for await (const [position, record] of reader.recordsAt(slice, { bytesMax: readBytes, signal }))
      if (record !== undefined) recordsByPosition.set(toPositionId(position), record)
  }
  // Sorted first, so that records of the same batch end up in the same slice and share a fetch.
  const sorted = positions.toSorted(comparePositionsInTopic)
  const sliceSize = Math.ceil(sorted.length / concurrentReads)
  const slices = Array.from({ length: concurrentReads }, (_, index) => sorted.slice(index * sliceSize, (index + 1) * sliceSize))
  await Promise.all(slices.map(readSlice))
  return recordsByPosition
}
