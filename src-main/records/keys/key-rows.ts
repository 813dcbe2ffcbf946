// Builds the rows of a topic's key list. The key table has only the position of each key's newest record, so the records are fetched here.
// A key is represented by its id, which is its index in the table's columns. When two points in time are compared, a row also has the
// key's earlier record (`before`) and the fields that differ from its newest one (`now`), such as `status: "open" → "paid"`.
import { minifyJson } from '../../shared/json/json-scanner.ts'
import { formatPath } from '../../shared/fields/field-path.ts'
import { findExactValues, buildPathTree } from '../../formats/json/json-path.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { setNewest } from '../../../broker-core/kafka/base/newest-entries.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import { isObject } from '../../shared/json/is-object.ts'
import type { KeyRow, FieldChange } from '../../contract/views/keys.ts'
import type { RecordRow } from '../../contract/views/records.ts'
import type { Decoding } from '../../formats/decoders/decoding.ts'
import { recordRow } from '../messages/record-row.ts'
import { rowColumns } from '../messages/row-columns.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import { getKeyState } from './key-table.ts'
import { toKeyRecord } from './key-filter.ts'
import type { TopicKeys } from './read-keys.ts'
import { DecodeError } from '../../formats/decoders/decoder.ts'
import { comparePartitionOffsets, type PartitionOffset, TopicReader } from '../reading/topic-reader.ts'

/** Enough records for a few screens, so that scrolling back and sorting rarely fetch them again. */
const cachedRecordsMax = 1_000
const cachedRecordBytesMax = 65_536

export interface KeyRows {
  /** Fetches the newest record of each key id, and builds its row. */
  rows(ids: readonly number[], fields: ParsedOf<'keys.page'>['fields']): Promise<readonly KeyRow[]>
}

export interface RowsSource {
  readonly client: KafkaClient
  readonly topic: string
  readonly keys: TopicKeys
  readonly decoding: Decoding
  readonly signal: AbortSignal
}

export function createKeyRows({ client, topic, keys, decoding, signal }: RowsSource): KeyRows {
  // `keyChanges` is set if two points in time are compared. It has the earlier offset of each key.
  const { table, changes: keyChanges, found: scannedRanges } = keys
  const reader = new TopicReader(client, { topic, isolation: 'read-uncommitted' })
  const cachedRecords = new Map<string, LogRecord>()
  /** Returns the records at these positions, keyed by `positionName`. Fetches those that are not cached. */
  const read = async (positions: readonly PartitionOffset[]): Promise<ReadonlyMap<string, LogRecord>> => {
    const missing = positions.filter(it => !cachedRecords.has(positionName(it)))
    const fetched = await fetchRecords(reader, missing, signal)
    const records = new Map([...cachedRecords, ...fetched])
    // Copy the bytes, so that the cache doesn't retain the whole fetch response.
    for (const [name, record] of fetched)
      if ((record.key?.length ?? 0) + (record.value?.length ?? 0) <= cachedRecordBytesMax)
        setNewest(cachedRecords, name, copyRecord(record), cachedRecordsMax)
    return records
  }
  const toKeyRow = (id: number, { now, before }: KeyRecords, toRow: (record: LogRecord) => RecordRow): KeyRow => {
    const partition = table.partitions[id]!
    const existsIn = (otherPartition: number) => table.findIn(otherPartition, id) >= 0
    const changedFields = now === undefined || before === undefined ? undefined : listChangedFields(before, now, decoding)
    // If the record has been deleted since the scan, the row shows what the table knows about it.
    const placeholder = { ...toKeyRecord(table.key(id)), offset: table.offsets[id]!, timestampMs: table.times[id]! }
    return {
      record: toRow(now ?? placeholder),
      state: getKeyState(table, keyChanges, id),
      versions: table.versions[id]!,
      before: before === undefined ? null : toRow(before),
      ...(changedFields === undefined ? {} : { changes: changedFields }),
      otherPartitions: scannedRanges.partitions.filter(other => other !== partition && existsIn(other)),
      isGone: now === undefined,
    }
  }
  const findPositions = (id: number) => {
    const partition = table.partitions[id]!
    const state = getKeyState(table, keyChanges, id)
    const earlierOffset = state === 'changed' || state === 'removed' ? keyChanges?.offsets[id] : undefined
    return {
      now: { partition, offset: table.offsets[id]! },
      before: earlierOffset === undefined ? undefined : { partition, offset: earlierOffset },
    }
  }
  return {
    async rows(ids, fields) {
      const positions = ids.map(findPositions)
      const records = await read(positions.flatMap(({ now, before }) => (before === undefined ? [now] : [now, before])))
      await Promise.all([decoding.prepare(records.values()), decoding.loadUsualFormats()])
      const columns = rowColumns({ fields, batchFacts: false }, decoding)
      const findRecord = (at: PartitionOffset | undefined) => (at === undefined ? undefined : records.get(positionName(at)))
      return ids.map((id, index) => {
        const { now, before } = positions[index]!
        const toRow = (record: LogRecord) => recordRow(table.partitions[id]!, record, decoding, columns)
        return toKeyRow(id, { now: findRecord(now), before: findRecord(before) }, toRow)
      })
    },
  }
}

/** A field is undefined if the topic no longer has that record. */
interface KeyRecords {
  readonly now: LogRecord | undefined
  readonly before: LogRecord | undefined
}

function copyRecord(record: LogRecord): LogRecord {
  const copy = (bytes: Uint8Array | null) => bytes && Uint8Array.from(bytes)
  const headers = record.headers.map(({ name, value }) => ({ name, value: copy(value) }))
  return { ...record, key: copy(record.key), value: copy(record.value), headers }
}

/** Larger values are compared in the inspector only. */
const valueBytesMax = 262_144
const changedFieldsMax = 12
const comparedFieldsMax = 500
const depthMax = 4
const tokenCharsMax = 80

/** Returns the fields that differ between two values, with their original JSON text. Undefined unless both are JSON objects. */
function listChangedFields(before: LogRecord, now: LogRecord, decoding: Decoding): readonly FieldChange[] | undefined {
  const oldJson = parseJsonObject(before, decoding)
  const newJson = parseJsonObject(now, decoding)
  if (oldJson === undefined || newJson === undefined) return undefined
  const allPaths = [...listLeafPaths(oldJson.value), ...listLeafPaths(newJson.value)]
  const distinctPaths = new Map(allPaths.map(path => [JSON.stringify(path), path]))
  const paths = [...distinctPaths.values()].slice(0, comparedFieldsMax)
  const tree = buildPathTree(paths)
  // A token is the JSON text of a field, as it was written. There is a list of them for each path.
  const oldTokens = findExactValues(oldJson.text, tree, paths.length)
  const newTokens = findExactValues(newJson.text, tree, paths.length)
  return paths
    .map((path, index) => ({
      path: formatPath(path),
      before: formatFirstToken(oldTokens[index]),
      now: formatFirstToken(newTokens[index]),
    }))
    .filter(field => field.before !== field.now)
    .slice(0, changedFieldsMax)
    .map(field => ({ path: field.path, before: shorten(field.before), now: shorten(field.now) }))
}

interface Json {
  readonly text: string
  readonly value: object
}

function parseJsonObject(record: LogRecord, decoding: Decoding): Json | undefined {
  if (record.value === null || record.value.length > valueBytesMax) return undefined
  try {
    const text = decoding.compact('value', record.value, record)
    if (!text.trimStart().startsWith('{')) return undefined
    return { text, value: JSON.parse(text) as object }
  } catch (error) {
    if (error instanceof DecodeError || error instanceof SyntaxError) return undefined
    throw error
  }
}

/** Yields the path of every field. Arrays and empty objects are compared as a whole. */
function* listLeafPaths(value: object, path: readonly string[] = []): Generator<readonly string[]> {
  for (const [name, child] of Object.entries(value)) {
    const childPath = [...path, name]
    const hasMembers = isObject(child) && Object.keys(child).length > 0
    if (hasMembers && childPath.length < depthMax) yield* listLeafPaths(child as object, childPath)
    else yield childPath
  }
}

const formatFirstToken = (tokens: readonly string[] | undefined): string | null =>
  tokens?.[0] === undefined ? null : minifyJson(tokens[0])

const shorten = (text: string | null): string | null =>
  text === null || text.length <= tokenCharsMax ? text : `${text.slice(0, tokenCharsMax - 1)}…`

/** Fetches run concurrently, because latency dominates with a remote cluster. */
const readsAtOnce = 16
/** Brokers still return a larger batch in full if it is the first one. */
const readBytes = 65_536

const positionName = ({ partition, offset }: PartitionOffset): string => `${partition} ${offset}`

/** Fetches individual records from across a topic, keyed by `positionName`. Deleted records are absent from the result. */
async function fetchRecords(
  reader: TopicReader,
  positions: readonly PartitionOffset[],
  signal: AbortSignal,
): Promise<ReadonlyMap<string, LogRecord>> {
  const recordsByPosition = new Map<string, LogRecord>()
  async function readSlice(slice: readonly PartitionOffset[]): Promise<void> {
    for await (const [position, record] of reader.recordsAt(slice, { bytesMax: readBytes, signal }))
      if (record !== undefined) recordsByPosition.set(positionName(position), record)
  }
  // Sorted first, so that records of the same batch end up in the same slice and share a fetch.
  const sorted = positions.toSorted(comparePartitionOffsets)
  const sliceSize = Math.ceil(sorted.length / readsAtOnce)
  const slices = Array.from({ length: readsAtOnce }, (_, index) => sorted.slice(index * sliceSize, (index + 1) * sliceSize))
  await Promise.all(slices.map(readSlice))
  return recordsByPosition
}
