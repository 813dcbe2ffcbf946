// Compares the seed records that a topic has with those of the file. The ledger's runs say where they are, and their sequence numbers
// identify them. Records of applications are not compared.
import { OffsetMap } from '../../../broker-core/broker/storage/compaction/offset-map.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { partitionOfKey } from '../../../broker-core/client/producer/partitioners.ts'
import { recordsOf, type RecordView } from '../../../broker-core/kafka/records/record-reader.ts'
import { isObject } from '../../shared/json/is-object.ts'
import { tryParseJson } from '../../shared/json/try-parse-json.ts'
import { plural } from '../../shared/text/numbers.ts'
import type { ContentsReport } from './contents-target.ts'
import { fetchSettledRange, readBatches, type SeedRun } from './seed-ledger.ts'
import type { EncodedSeed, SeedList } from './seed-store.ts'

export interface ComparedTopic {
  readonly name: string
  readonly partitionCount: number
  readonly isCompacted: boolean
  /** The file's records, if it has seeds for the topic. */
  readonly records: SeedList | undefined
  /** Whether they could not be seeded, which has been reported. */
  readonly isBlocked: boolean
  readonly runs: readonly SeedRun[]
  readonly areVersionsOfOneSubject: (storedId: number, declaredId: number) => boolean
}

const isSame = (a: Uint8Array | null, b: Uint8Array | null): boolean => (a && b ? Buffer.compare(a, b) === 0 : a === b)

const readSchemaId = (bytes: Uint8Array | null): number | undefined =>
  bytes?.[0] === 0 && bytes.length >= 5 ? new DataView(bytes.buffer, bytes.byteOffset).getInt32(1) : undefined

function parseRow(value: Uint8Array | null): Readonly<Record<string, unknown>> | undefined {
  const row = value && tryParseJson(Buffer.from(value.subarray(readSchemaId(value) === undefined ? 0 : 5)).toString())
  return isObject(row) ? row : undefined
}

/**
 * A row's id proves that its cells are unchanged, but says nothing about the header or the schema. If those are unchanged too, the
 * values differ only in how the cells were read, which depends on the release and on the other rows.
 */
function isSameRow(stored: Uint8Array | null, declared: Uint8Array | null): boolean {
  if (readSchemaId(stored) !== readSchemaId(declared)) return false
  const storedRow = parseRow(stored)
  if (stored === null || storedRow === undefined) return true
  const declaredRow = parseRow(declared) ?? {}
  const isSingleCell = Object.values(declaredRow).includes(Buffer.from(stored).toString())
  return isSingleCell || Object.keys(storedRow).join() === Object.keys(declaredRow).join()
}

/** This is no failure, because the topic has the file's rows. */
const readDifferently = 'with other columns or types'

/** Returns how a stored record differs from the one that would be seeded now, other than by the version of its schema. */
function describeChange(stored: RecordView, declared: EncodedSeed, topic: ComparedTopic): string | undefined {
  for (const part of ['key', 'value'] as const) {
    if (isSame(stored[part], declared[part])) continue
    if (part === 'value' && declared.source.isTable === true && isSameRow(stored.value, declared.value)) return readDifferently
    const storedId = readSchemaId(stored[part])
    const declaredId = readSchemaId(declared[part])
    if (storedId === undefined || declaredId === undefined || storedId === declaredId)
      return part === 'key' ? 'with another key' : 'in another encoding'
    if (!topic.areVersionsOfOneSubject(storedId, declaredId)) return 'with another schema id'
  }
  return undefined
}

const notDeclared = -1

/** Returns the index of each of a run's records among the declared ones. */
function findIndexes({ ids }: SeedRun, records: SeedList | undefined): Int32Array {
  const indexes = new Int32Array(ids.count)
  let sequence = 0
  for (const id of ids) indexes[sequence++] = records?.findIndex(id) ?? notDeclared
  return indexes
}

/** Whether each partition has got its records in the file's order, so that the records of each key are in that order too. */
function isInDeclaredOrder(runs: readonly { readonly partition: number; readonly indexes: Int32Array }[]): boolean {
  const lastIndexes: number[] = []
  for (const { partition, indexes } of runs)
    for (const index of indexes) {
      if (index === notDeclared) continue
      if (index <= (lastIndexes[partition] ?? -1)) return false
      lastIndexes[partition] = index
    }
  return true
}

function indexKeys(records: SeedList | undefined): OffsetMap {
  const lastIndexes = new OffsetMap(Number.POSITIVE_INFINITY, records?.count ?? 0, 0)
  for (const { key, index } of records ?? []) if (key !== null) lastIndexes.put(key, 0, key.length, index)
  return lastIndexes
}

/** Reports a sentence for each kind of difference. A changed record counts as not applied, because the topic lacks the declared one. */
export async function compareSeeds(client: KafkaClient, topic: ComparedTopic, report: ContentsReport): Promise<void> {
  const { name, partitionCount, isCompacted, records, isBlocked } = topic
  const count = records?.count ?? 0
  const runs = topic.runs.map(run => ({ ...run, indexes: findIndexes(run, records) }))
  const hasHadOtherSeeds = runs.some(it => it.indexes.includes(notDeclared))
  const isInOrder = isInDeclaredOrder(runs)
  // This takes 32 bytes for each record, and is rarely needed.
  let keyIndex: OffsetMap | undefined
  const findLastDeclared = (key: Uint8Array) => (keyIndex ??= indexKeys(records)).get(key, 0, key.length)
  // These have a flag for each declared record.
  const isSeen = new Uint8Array(count)
  const isDeleted = new Uint8Array(count)
  /** Set for the last declared record of a key, if the last stored one is another. */
  const isOvertaken = new Uint8Array(count)
  const changeCounts = new Map<string, number>()
  let undeclaredCount = 0
  let misplacedCount = 0
  for (const { indexes, ...run } of runs) {
    const log = await fetchSettledRange(client, name, run.partition)
    for (const index of indexes.subarray(0, Math.max(0, log.startOffset - run.fromOffset)))
      if (index !== notDeclared) isDeleted[index] = 1
    await readBatches(client, log, [run.fromOffset, run.lastOffset ?? Infinity], ({ header, bytes }) => {
      if (header.producerId !== run.producerId) return
      for (const stored of recordsOf(bytes, client.env.compression)) {
        if (stored.offset < log.startOffset) continue
        const index = indexes[stored.sequence] ?? notDeclared
        if (records === undefined || index === notDeclared || isSeen[index] === 1) {
          undeclaredCount += 1
          continue
        }
        isSeen[index] = 1
        const declared = records.read(index)
        const { key, source } = declared
        if (key !== null && !isInOrder) {
          const lastIndex = findLastDeclared(key)
          isOvertaken[lastIndex] = Number(lastIndex !== index)
        }
        if (source.hasPlaceholders || run.followsTopic === true || isBlocked) continue
        const partition = source.partition ?? (stored.key === null ? run.partition : partitionOfKey(stored.key, partitionCount))
        const change = describeChange(stored, declared, topic)
        if (change !== undefined) changeCounts.set(change, (changeCounts.get(change) ?? 0) + 1)
        else if (partition !== run.partition) misplacedCount += 1
      }
    })
  }
  // Compaction is no loss if an application has replaced the record, or a new cluster would lose it too. Another branch may have done it.
  const isReplaced = (it: EncodedSeed) =>
    isCompacted &&
    it.key !== null &&
    (it.value === null || findLastDeclared(it.key) !== it.index || !(hasHadOtherSeeds || isDeleted[it.index] === 1))
  let missingCount = 0
  let reorderedCount = 0
  for (let index = 0; index < count; index += 1)
    if (isSeen[index] === 1) reorderedCount += isOvertaken[index]!
    else if (records !== undefined && !isReplaced(records.read(index))) missingCount += 1
  const describeChanged = (changedCount: number, change: string) =>
    `${name} has ${plural(changedCount, 'seed record')} ${change} than the file would give.`
  for (const [change, changedCount] of changeCounts) {
    const sentence = describeChanged(changedCount, change)
    if (change === readDifferently) report.notes.push(`${sentence} To start again from the file, run up --fresh.`)
    else report.skipped.push(sentence)
  }
  const sentences = [
    undeclaredCount > 0 && `${name} has ${plural(undeclaredCount, 'seed record')} that the file no longer declares.`,
    !isBlocked &&
      missingCount > 0 &&
      `${name} has lost ${plural(missingCount, 'seed record')} to retention, compaction or deletion.`,
    misplacedCount > 0 && describeChanged(misplacedCount, 'in another partition'),
    reorderedCount > 0 && `${name} has the seed records of ${plural(reorderedCount, 'key')} in another order.`,
  ]
  report.differences.push(...sentences.filter(it => it !== false))
}
