// Compares the seed records that a topic has with those of the file. The ledger's runs say where they are, and their sequence numbers
// identify them. Records of applications are not compared.
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { partitionOfKey } from '../../../broker-core/client/producer/partitioners.ts'
import { recordsOf, type RecordView } from '../../../broker-core/kafka/records/record-reader.ts'
import { plural } from '../../shared/text/numbers.ts'
import { fetchSettledRange, readBatches, type SeedRun } from './seed-ledger.ts'
import type { EncodedSeed } from './seed-records.ts'

export interface ComparedTopic {
  readonly name: string
  readonly partitionCount: number
  readonly isCompacted: boolean
  /** The file's records. */
  readonly records: readonly EncodedSeed[]
  /** Whether they could not be seeded, which has been reported. */
  readonly isBlocked: boolean
  readonly runs: readonly SeedRun[]
}

const toText = (bytes: Uint8Array): string => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('latin1')
const isSame = (a: Uint8Array | null, b: Uint8Array | null): boolean => (a && b ? Buffer.compare(a, b) === 0 : a === b)

const hasOtherSchemaId = (a: Uint8Array | null, b: Uint8Array | null): boolean =>
  a?.[0] === 0 && b?.[0] === 0 && !isSame(a.subarray(1, 5), b.subarray(1, 5))

/** Returns how a stored record differs from the one that would be seeded now, if it does. */
function describeChange(stored: RecordView, declared: EncodedSeed, isInRightPartition: boolean): string | undefined {
  if (declared.hasPlaceholders) return undefined
  if (hasOtherSchemaId(stored.key, declared.key) || hasOtherSchemaId(stored.value, declared.value))
    return 'with another schema id'
  if (!isSame(stored.key, declared.key)) return 'with another key'
  if (!isSame(stored.value, declared.value)) return 'in another encoding'
  return isInRightPartition ? undefined : 'in another partition'
}

/** Returns a sentence for each kind of difference. */
export async function compareSeeds(client: KafkaClient, topic: ComparedTopic): Promise<string[]> {
  const { name, partitionCount, isCompacted, records, isBlocked } = topic
  const unseen = new Map(records.map(it => [it.id, it]))
  const runs = topic.runs.map(run => ({ ...run, ids: run.ids.split(' ') }))
  const hasHadOtherSeeds = runs.some(({ ids }) => ids.some(id => !unseen.has(id)))
  const lastDeclared = new Map(records.flatMap(it => (it.key === null ? [] : [[toText(it.key), it] as const])))
  const lastStored = new Map<string, EncodedSeed>()
  const changeCounts = new Map<string, number>()
  const deletedIds = new Set<string>()
  let undeclaredCount = 0
  for (const { ids, ...run } of runs) {
    const log = await fetchSettledRange(client, name, run.partition)
    for (const id of ids.slice(0, Math.max(0, log.startOffset - run.fromOffset))) deletedIds.add(id)
    await readBatches(client, log, [run.fromOffset, run.lastOffset ?? Infinity], ({ header, bytes }) => {
      if (header.producerId !== run.producerId) return
      for (const stored of recordsOf(bytes, client.env.compression)) {
        if (stored.offset < log.startOffset) continue
        const declared = unseen.get(ids[stored.sequence] ?? '')
        if (declared === undefined) {
          undeclaredCount += 1
          continue
        }
        unseen.delete(declared.id)
        const { key } = declared
        if (key !== null) lastStored.set(toText(key), declared)
        const partition = declared.partition ?? (key === null ? run.partition : partitionOfKey(key, partitionCount))
        const change = describeChange(stored, declared, partition === run.partition)
        if (change !== undefined) changeCounts.set(change, (changeCounts.get(change) ?? 0) + 1)
      }
    })
  }
  // Compaction is no loss if an application has replaced the record, or a new cluster would lose it too. Another branch may have done it.
  const isReplaced = (it: EncodedSeed) =>
    isCompacted &&
    it.key !== null &&
    (it.value === null || lastDeclared.get(toText(it.key)) !== it || !(hasHadOtherSeeds || deletedIds.has(it.id)))
  const missingCount = [...unseen.values()].filter(it => !isReplaced(it)).length
  const reorderedCount = [...lastStored].filter(([key, stored]) => {
    const declared = lastDeclared.get(key) as EncodedSeed
    return stored !== declared && !unseen.has(declared.id)
  }).length
  const sentences = [
    undeclaredCount > 0 && `${name} has ${plural(undeclaredCount, 'seed record')} that the file no longer declares.`,
    !isBlocked &&
      missingCount > 0 &&
      `${name} has lost ${plural(missingCount, 'seed record')} to retention, compaction or deletion.`,
    ...[...changeCounts].map(
      ([change, count]) => !isBlocked && `${name} has ${plural(count, 'seed record')} ${change} than the file would give.`,
    ),
    reorderedCount > 0 && `${name} has the seed records of ${plural(reorderedCount, 'key')} in another order.`,
  ]
  return sentences.filter(it => it !== false)
}
