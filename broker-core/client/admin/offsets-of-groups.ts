import { groupedBy } from '../../kafka/base/grouped-by.ts'
import { partitionName, type TopicPartition } from '../../kafka/model/ids.ts'
import { KafkaClientError } from '../client-error.ts'
import type { KafkaClient } from '../kafka-client.ts'
import { type CommittedOffset, committedOffsets, type OffsetFetchOptions, requestOffsetsAt } from './group-offsets.ts'
import { shareOffsets } from './share-offsets.ts'

export interface LocatedGroup {
  readonly groupId: string
  readonly type: string
  /** A hint from a listing. If it is null or outdated, the coordinator is looked up. */
  readonly coordinatorId: number | null
}

type OffsetsOrError = readonly CommittedOffset[] | KafkaClientError

/** A response has an entry for each requested partition of each group, even if nothing is committed there. */
const entriesPerRequest = 8_000
const groupsPerRequestMax = 1_000
/** The assumed size of a group whose offsets are all requested. */
const usualPartitions = 40
const singleRequestsAtOnce = 16

/**
 * Reads the committed offsets of many groups, in batches for each coordinator. A share group has its start offsets instead. Partitions
 * without an offset are omitted. A group that cannot be read has its error, even after a cancellation, so that the others are kept.
 */
export async function readOffsetsOfGroups(
  client: KafkaClient,
  groups: readonly LocatedGroup[],
  options: OffsetFetchOptions = {},
): Promise<ReadonlyMap<string, OffsetsOrError>> {
  const results = new Map<string, OffsetsOrError>()
  const readCoordinator = async ([coordinatorId, own]: [number | null, LocatedGroup[]]) => {
    const ids = own.filter(it => it.type !== 'share').map(it => it.groupId)
    if (coordinatorId !== null) await readBatches(client, coordinatorId, ids, options, results)
    const remaining = own.filter(it => !results.has(it.groupId))
    await readSingly(client, remaining, options, results)
  }
  await Promise.all([...groupedBy(groups, it => it.coordinatorId)].map(readCoordinator))
  return results
}

/** Adds no result for a group with a retriable error, and stops if the broker is too old for batches or unreachable. */
async function readBatches(
  client: KafkaClient,
  coordinatorId: number,
  ids: readonly string[],
  options: OffsetFetchOptions,
  results: Map<string, OffsetsOrError>,
): Promise<void> {
  const size = Math.min(groupsPerRequestMax, Math.ceil(entriesPerRequest / (options.partitions?.length ?? usualPartitions)))
  for (let at = 0; at < ids.length; at += size) {
    const batch = await requestOffsetsAt(client, coordinatorId, ids.slice(at, at + size), options).catch(toClientError)
    if (batch instanceof KafkaClientError) return
    for (const [groupId, result] of batch) {
      if (!(result instanceof KafkaClientError)) results.set(groupId, result.filter(isCommitted))
      else if (!result.retriable) results.set(groupId, result)
    }
  }
}

async function readSingly(
  client: KafkaClient,
  groups: readonly LocatedGroup[],
  options: OffsetFetchOptions,
  results: Map<string, OffsetsOrError>,
): Promise<void> {
  // The concurrent readers share this iterator, so each group is read once.
  const waiting = groups.values()
  // Once the coordinator has used up the timeout, each further group would wait for it again.
  let outage: KafkaClientError | undefined
  const readWaiting = async () => {
    for (const group of waiting) {
      const result = outage ?? (await readGroup(client, group, options).catch(toClientError))
      if (result instanceof KafkaClientError && (result.retriable || result.code === 'CANCELLED')) outage = result
      results.set(group.groupId, result)
    }
  }
  await Promise.all(Array.from({ length: Math.min(singleRequestsAtOnce, groups.length) }, readWaiting))
}

async function readGroup(client: KafkaClient, { groupId, type }: LocatedGroup, options: OffsetFetchOptions) {
  if (type !== 'share') return (await committedOffsets(client, groupId, options)).filter(isCommitted)
  const requested = options.partitions && new Set(options.partitions.map(nameOf))
  return (await shareOffsets(client, groupId, options))
    .filter(it => it.startOffset >= 0 && (requested?.has(nameOf(it)) ?? true))
    .map(
      ({ topic, partition, startOffset, leaderEpoch }): CommittedOffset => ({
        topic,
        partition,
        offset: startOffset,
        leaderEpoch,
        metadata: '',
        error: 'NONE',
      }),
    )
}

const nameOf = ({ topic, partition }: TopicPartition): string => partitionName(topic, partition)

const isCommitted = ({ error, offset }: CommittedOffset): boolean => error === 'NONE' && offset >= 0

function toClientError(error: unknown): KafkaClientError {
  if (error instanceof KafkaClientError) return error
  throw error
}
