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
const assumedPartitionsPerGroup = 40
const concurrentRequestsMax = 16

/**
 * Reads the committed offsets of many groups, in batches for each coordinator. Groups that a batch does not deliver are then read
 * one by one. For a share group, it reads the start offsets instead. Partitions without an offset are omitted. An error,
 * including a cancellation, becomes the result of the groups that it affects, so that the other results are kept.
 */
export async function readOffsetsOfGroups(
  client: KafkaClient,
  groups: readonly LocatedGroup[],
  options: OffsetFetchOptions = {},
): Promise<ReadonlyMap<string, OffsetsOrError>> {
  const results = new Map<string, OffsetsOrError>()
  const readCoordinator = async ([coordinatorId, coordinatedGroups]: [number | null, LocatedGroup[]]) => {
    const groupIds = coordinatedGroups.filter(it => it.type !== 'share').map(it => it.groupId)
    if (coordinatorId !== null) await readBatches(client, coordinatorId, groupIds, options, results)
    const remainingGroups = coordinatedGroups.filter(it => !results.has(it.groupId))
    await readOneByOne(client, remainingGroups, options, results)
  }
  await Promise.all([...groupedBy(groups, it => it.coordinatorId)].map(readCoordinator))
  return results
}

/**
 * Adds the results of batched requests to `results`. Leaves out groups with a retriable error, and stops if the broker is
 * unreachable or too old for batches.
 */
async function readBatches(
  client: KafkaClient,
  coordinatorId: number,
  groupIds: readonly string[],
  options: OffsetFetchOptions,
  results: Map<string, OffsetsOrError>,
): Promise<void> {
  const entriesPerGroup = options.partitions?.length ?? assumedPartitionsPerGroup
  const batchSize = Math.min(groupsPerRequestMax, Math.ceil(entriesPerRequest / entriesPerGroup))
  for (let start = 0; start < groupIds.length; start += batchSize) {
    const batchIds = groupIds.slice(start, start + batchSize)
    const batch = await requestOffsetsAt(client, coordinatorId, batchIds, options).catch(toClientError)
    if (batch instanceof KafkaClientError) return
    for (const [groupId, result] of batch) {
      if (!(result instanceof KafkaClientError)) results.set(groupId, result.filter(isCommitted))
      else if (!result.retriable) results.set(groupId, result)
    }
  }
}

/** Sends one request per group, with retries, and adds a result for every group to `results`. */
async function readOneByOne(
  client: KafkaClient,
  groups: readonly LocatedGroup[],
  options: OffsetFetchOptions,
  results: Map<string, OffsetsOrError>,
): Promise<void> {
  // The concurrent readers share this iterator, so each group is read once.
  const pendingGroups = groups.values()
  // Once one group has used up its retries or was cancelled, the remaining groups get the same error. Otherwise each of them
  // would wait for the whole timeout again.
  let coordinatorError: KafkaClientError | undefined
  const readPendingGroups = async () => {
    for (const group of pendingGroups) {
      const result = coordinatorError ?? (await readGroup(client, group, options).catch(toClientError))
      if (result instanceof KafkaClientError && (result.retriable || result.code === 'CANCELLED')) coordinatorError = result
      results.set(group.groupId, result)
    }
  }
  await Promise.all(Array.from({ length: Math.min(concurrentRequestsMax, groups.length) }, readPendingGroups))
}

async function readGroup(client: KafkaClient, { groupId, type }: LocatedGroup, options: OffsetFetchOptions) {
  if (type !== 'share') return (await committedOffsets(client, groupId, options)).filter(isCommitted)
  const requestedNames = options.partitions && new Set(options.partitions.map(toPartitionName))
  const isRequested = (it: TopicPartition) => requestedNames === undefined || requestedNames.has(toPartitionName(it))
  return (await shareOffsets(client, groupId, options))
    .filter(it => it.startOffset >= 0 && isRequested(it))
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

const toPartitionName = ({ topic, partition }: TopicPartition): string => partitionName(topic, partition)

const isCommitted = ({ error, offset }: CommittedOffset): boolean => error === 'NONE' && offset >= 0

/** For `catch`: turns a KafkaClientError into a result, and rethrows any other error. */
function toClientError(error: unknown): KafkaClientError {
  if (error instanceof KafkaClientError) return error
  throw error
}
