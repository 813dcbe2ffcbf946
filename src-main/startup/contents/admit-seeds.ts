import { offsetRanges } from '../../../broker-core/client/admin/offsets.ts'
import type { TopicToCreate } from '../../../broker-core/client/admin/topics.ts'
import { partitionOfKey } from '../../../broker-core/client/producer/partitioners.ts'
import { nodeEnv } from '../../../broker-core/kafka/env/node/node-env.ts'
import { topicConfig, topicConfigText } from '../../../broker-core/kafka/model/topic-configs.ts'
import { badInput } from '../../base/failures.ts'
import { collectGarbage } from '../../base/process/heap-trimmer.ts'
import type { SerializedRecord } from '../../records/produce/encode-record.ts'
import type { PartHandling } from '../../records/produce/write-check/part-check.ts'
import { checkPartition } from '../../records/produce/write-check/placement.ts'
import { Rejection } from '../../records/produce/write-check/rejection.ts'
import { createLimitCheck, readBatchLimit } from '../../records/produce/write-check/target-limits.ts'
import { isText } from '../../records/produce/write-check/topic-encoder.ts'
import { WriteCheck } from '../../records/produce/write-check/write-check.ts'
import { type AdmittedRecord, WriteGate } from '../../records/produce/write-check/write-gate.ts'
import { type ApplyContext, prefixOrigin } from './contents-target.ts'
import type { IdList } from './seed-ledger.ts'
import type { EncodedSeed, SeedList } from './seed-store.ts'

/** From this many records on, a low memory peak is worth some CPU time. */
export const largeSeedCount = 100_000

/** Some of each record's garbage reaches the old generation, which V8 would let grow to several times its live size. */
const isCollectionDue = ({ index }: EncodedSeed): boolean => (index + 1) % largeSeedCount === 0

const describeRejection = (topic: string, { source, line }: EncodedSeed, { problem }: Rejection): string =>
  prefixOrigin(source.locate(line), `the record cannot be written to ${topic}: ${problem}`)

/** Applies the gate's checks that need no cluster, so that a mistake in the file changes nothing. Throws BAD_INPUT. */
export function checkDeclaredLimits(
  { name, partitions, configs: declared = {} }: TopicToCreate,
  properties: Readonly<Record<string, string>>,
  seeds: SeedList,
): void {
  const readConfig = (config: string) =>
    declared[config] ?? properties[topicConfig(config)?.brokerProperty ?? ''] ?? topicConfigText({}, config)
  const configs = Object.fromEntries(['cleanup.policy', 'max.message.bytes', 'segment.bytes'].map(it => [it, readConfig(it)]))
  const checkLimits = createLimitCheck(configs, { client: { env: nodeEnv() }, compression: 'none', keepsOldRecords: true })
  const partitionCount = partitions ?? Number(properties['num.partitions'] ?? 1)
  for (const seed of seeds) {
    const rejection = checkLimits(seed, undefined) ?? checkPartition(seed.source.partition ?? 0, partitionCount)
    if (rejection !== undefined) throw badInput(describeRejection(name, seed, rejection))
  }
}

/** Returns an upper bound for the size of a batch with only this record. */
export const measureBatchBytes = ({ key, value, headers }: SerializedRecord): number =>
  headers.reduce(
    (sum, it) => sum + Buffer.byteLength(it.key) + (it.value?.length ?? 0) + 8,
    80 + (key?.length ?? 0) + (value?.length ?? 0),
  )

/** The ids of a partition's records, as a linked list of their indexes. The partitions of a topic share `nextIndexes`. */
class PartitionIds implements IdList {
  count = 0
  readonly #seeds: SeedList
  readonly #nextIndexes: Int32Array
  #firstIndex = 0
  #lastIndex = 0

  constructor(seeds: SeedList, nextIndexes: Int32Array) {
    this.#seeds = seeds
    this.#nextIndexes = nextIndexes
  }

  add(index: number): void {
    if (this.count === 0) this.#firstIndex = index
    else this.#nextIndexes[this.#lastIndex] = index
    this.#lastIndex = index
    this.count += 1
  }

  *[Symbol.iterator](): Generator<string, void> {
    for (let left = this.count, index = this.#firstIndex; left > 0; left -= 1, index = this.#nextIndexes[index]!)
      yield this.#seeds.formatId(index)
  }
}

interface PartitionSeeds {
  readonly topic: string
  readonly topicId: string
  readonly partition: number
  /** The end of the log before seeding. */
  readonly fromOffset: number
  readonly ids: PartitionIds
  /** As in `SeedRun`. */
  followsTopic: boolean
}

interface AdmissionOptions {
  /** Without it, all records are written as they are. */
  readonly encodesText: boolean
  readonly isMissing: (index: number) => boolean
  readonly lacksSubject: ((name: string) => boolean) | undefined
}

interface RejectedSeeds {
  readonly problem: string
  readonly hint?: string | undefined
}

const binaryHint =
  'Export the records as JSON lines. To seed these bytes on purpose, put them under “records” with valueEncoding or keyEncoding: base64.'

export interface AdmittedSeeds {
  /** Only those that get records. */
  readonly partitions: readonly PartitionSeeds[]
  readonly count: number
  /** The sum of `measureBatchBytes`. */
  readonly bytes: number
  readonly batchBytesMax: number
  /** Whether any text was encoded with a schema that the file does not declare. */
  readonly hasEncodedText: boolean
  /** Admits the records again, because keeping them would fill the memory. */
  readmit(onRecord: (record: AdmittedRecord, partition: PartitionSeeds) => Promise<void> | undefined): Promise<void>
}

/** Checks the records that are missing. Returns why the topic cannot be seeded, if one is rejected. */
export async function admitSeeds(
  { client, registryAddress }: ApplyContext,
  topic: string,
  seeds: SeedList,
  { encodesText, isMissing, lacksSubject }: AdmissionOptions,
): Promise<AdmittedSeeds | RejectedSeeds> {
  const { topicId, partitions: metadata } = await client.topic(topic)
  const ranges = await offsetRanges(
    client,
    metadata.map((_, partition) => ({ topic, partition })),
    { isolation: 'read_uncommitted' },
  )
  const chooseFormat = (seed: EncodedSeed, part: 'key' | 'value'): PartHandling => {
    const isFinal = !encodesText || seed.hasDeclaredSchema[part] || seed.source.fixedParts?.includes(part) === true
    if (isFinal || !seed[part]?.length) return 'as-is'
    return isText(seed[part]) ? 'encode' : 'check'
  }
  function* readMissing() {
    for (let index = 0; index < seeds.count; index += 1) if (isMissing(index)) yield seeds.read(index)
  }
  let needsRegistry = false
  for (const seed of readMissing()) {
    needsRegistry = chooseFormat(seed, 'key') !== 'as-is' || chooseFormat(seed, 'value') !== 'as-is'
    if (needsRegistry) break
  }
  const isEmpty = ranges.every(it => it.startOffset === it.endOffset)
  const check = await WriteCheck.open({
    client,
    topic,
    registry: needsRegistry ? registryAddress : null,
    ...(lacksSubject && { lacksSubject }),
    ...(isEmpty && { readSample: async () => [] }),
  })
  const gate = await WriteGate.open(check, { audience: 'test', origin: { schemas: undefined } })
  const { partitionCount, configs } = gate
  const nextIndexes = new Int32Array(seeds.count)
  const partitions = ranges.map(
    ({ endOffset }, partition): PartitionSeeds => ({
      topic,
      topicId,
      partition,
      fromOffset: endOffset,
      ids: new PartitionIds(seeds, nextIndexes),
      followsTopic: false,
    }),
  )
  const admit = (seed: EncodedSeed) => {
    const { key, value, headers, source } = seed
    const formats = { key: chooseFormat(seed, 'key'), value: chooseFormat(seed, 'value') } as const
    return gate.admit({ key, value, headers, partition: source.partition ?? undefined, formats })
  }
  const findPartition = (admitted: AdmittedRecord, { index }: EncodedSeed) =>
    partitions[admitted.partition ?? index % partitionCount] as PartitionSeeds
  let hasEncodedText = false
  let count = 0
  let bytes = 0
  for (const seed of readMissing()) {
    const { key, source, index } = seed
    const verdict = admit(seed)
    const admitted = verdict instanceof Promise ? await verdict : verdict
    if (admitted instanceof Rejection) {
      const isBinary = admitted.part !== undefined && chooseFormat(seed, admitted.part) === 'check'
      return { problem: describeRejection(topic, seed, admitted), hint: isBinary && admitted.canConfirm ? binaryHint : undefined }
    }
    const target = findPartition(admitted, seed)
    target.ids.add(index)
    count += 1
    bytes += measureBatchBytes(seed)
    const isEncoded = admitted.encodedAs !== undefined
    const isMoved =
      !isEmpty && key !== null && source.partition === null && target.partition !== partitionOfKey(key, partitionCount)
    hasEncodedText ||= isEncoded
    target.followsTopic ||= isEncoded || isMoved
    if (isCollectionDue(seed)) await collectGarbage()
  }
  const batchBytesMax = Math.min(readBatchLimit(configs), 2 ** 30)
  return {
    partitions: partitions.filter(it => it.ids.count > 0),
    count,
    bytes,
    batchBytesMax,
    hasEncodedText,
    async readmit(onRecord) {
      for (const seed of readMissing()) {
        const verdict = admit(seed)
        const admitted = verdict instanceof Promise ? await verdict : verdict
        if (admitted instanceof Rejection) throw badInput(describeRejection(topic, seed, admitted))
        const pause = onRecord(admitted, findPartition(admitted, seed))
        if (pause !== undefined) await pause
        if (isCollectionDue(seed)) await collectGarbage()
      }
    },
  }
}
