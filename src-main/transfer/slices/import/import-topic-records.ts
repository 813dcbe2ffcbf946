// Fills a new topic of the local cluster with its records from a slice, which is an extract of another cluster. The records must keep
// their offsets, so they are not produced. Instead, their batches are appended directly to the log of each partition's leader.
// The slice is read in "pieces", each of which is a few megabytes of whole batches.
import { offsetRanges } from '../../../../broker-core/client/admin/offsets.ts'
import { describeTopics } from '../../../../broker-core/client/admin/topics.ts'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import type { KafkaErrorName } from '../../../../broker-core/kafka/model/kafka-errors.ts'
import { badInput, refused } from '../../../base/failures.ts'
import type { SlicedTopic } from '../../../contract/slice-contents.ts'
import type { ClusterHost } from '../../../local-cluster/cluster-host.ts'
import { pollUntil } from '../../../local-cluster/metadata-sync.ts'
import type { Slice } from '../bundle/slice.ts'
import { PartitionImport } from './partition-import.ts'
import type { BatchRenumberer } from './renumber-batches.ts'

interface RecordImport {
  readonly slice: Slice
  readonly client: KafkaClient
  readonly host: Pick<ClusterHost, 'broker'>
  /** Rewrites the schema ids in the records. Undefined if all schemas have kept their ids in the local registry. */
  readonly renumberer: BatchRenumberer | undefined
  readonly signal: AbortSignal
  /** Reports the progress after each piece. */
  readonly onPiece: (records: number, bytes: number) => void
}

/** A newly created, empty topic, and the slice's topic that is imported into it. */
export interface LocalTopic {
  readonly name: string
  readonly topicId: string
  readonly source: SlicedTopic
}

/** Resolves with the end offset of each partition, once all in-sync replicas have the records. Throws FailureError. */
export async function importTopicRecords(job: RecordImport, topic: LocalTopic): Promise<readonly number[]> {
  if (job.renumberer !== undefined) await observeAllRecords(job, topic.source, job.renumberer)
  const endOffsets: number[] = []
  for (const partition of topic.source.partitions.keys()) endOffsets.push(await importPartition(job, topic, partition))
  const partitions = endOffsets.map((_end, partition) => ({ topic: topic.name, partition }))
  const isReplicated = async () =>
    (await offsetRanges(job.client, partitions, { signal: job.signal })).every(it => it.endOffset === endOffsets[it.partition])
  await pollUntil(isReplicated, `the followers have not copied ${topic.name}`)
  return endOffsets
}

/** The renumberer has to see all records of a topic before it rewrites any, so that equal keys stay equal. */
async function observeAllRecords(
  { slice, signal }: RecordImport,
  { name, partitions }: SlicedTopic,
  renumberer: BatchRenumberer,
) {
  for (const partition of partitions.keys())
    for await (const piece of slice.batchesOf(name, partition)) {
      signal.throwIfAborted()
      reportErrorsAsDamage(`${name}-${partition}`, () => renumberer.observe(piece))
    }
}

/** Appends the partition's batches to its leader, and returns the new end offset. */
async function importPartition(job: RecordImport, topic: LocalTopic, partition: number): Promise<number> {
  const { client, renumberer, onPiece, slice } = job
  const offsetRange = topic.source.partitions[partition] as SlicedTopic['partitions'][number]
  const partitionImport = new PartitionImport(offsetRange, client.env)
  const append = createLeaderAppender(job, topic, partition)
  for await (const piece of slice.batchesOf(topic.source.name, partition)) {
    const { endOffset, records: recordsBefore } = partitionImport
    const batches = reportErrorsAsDamage(`${topic.source.name}-${partition}`, () => {
      const renumbered = renumberer?.renumber(piece) ?? piece
      // Validates the batches, rewrites their producer ids in place, and advances `endOffset` and `records`.
      partitionImport.take(renumbered)
      return renumbered
    })
    await append({ endOffset, batches, isLast: false })
    onPiece(partitionImport.records - recordsBefore, piece.length)
  }
  const { endOffset } = partitionImport
  // The ending aborts transactions that are still open, or fills the last offsets if they have no records.
  await append({ endOffset, batches: partitionImport.ending(), isLast: true })
  return partitionImport.endOffset
}

function reportErrorsAsDamage<T>(partition: string, check: () => T): T {
  try {
    return check()
  } catch (error) {
    throw badInput(`the records of ${partition} are damaged: ${(error as Error).message}`, 'Take the slice again.')
  }
}

interface AppendRequest {
  /** Where the log must currently end. Otherwise the append fails, as it may after a leader change. */
  readonly endOffset: number
  readonly batches: Uint8Array
  readonly isLast: boolean
}

type Append = (request: AppendRequest) => Promise<void>

const unknownLeader = -1

/** Returns the function that appends to a partition's leader. It waits for a leader if necessary, and follows a leader change. */
function createLeaderAppender({ client, host, signal }: RecordImport, { name, topicId }: LocalTopic, partition: number): Append {
  let leader = unknownLeader
  /** Resolves with false if the append must be retried. */
  async function tryToAppend(request: AppendRequest): Promise<boolean> {
    signal.throwIfAborted()
    if (leader < 0) {
      const [description] = await describeTopics(client, [name], { signal })
      leader = description?.partitions[partition]?.leaderId ?? unknownLeader
    }
    if (leader < 0) return false
    // `place` writes the batches directly into the broker's log, at their own offsets.
    const error = await host.broker(leader).place({ topicId, partition, ...request })
    if (error === 'NONE') return true
    if (error !== 'NOT_LEADER_OR_FOLLOWER') throw createAppendFailure(error, `${name}-${partition}`, leader)
    leader = unknownLeader
    return false
  }
  return request => pollUntil(() => tryToAppend(request), `${name}-${partition} has got no leader`)
}

function createAppendFailure(error: KafkaErrorName, partition: string, leader: number): Error {
  if (error === 'KAFKA_STORAGE_ERROR') return refused(`broker ${leader} could not write ${partition}`, 'Its disk may be full.')
  const reason = error === 'BROKER_NOT_AVAILABLE' ? `broker ${leader} has ended` : 'its leader has changed'
  return refused(`${partition} could not be filled, because ${reason}`, 'Try again when all brokers run.')
}
