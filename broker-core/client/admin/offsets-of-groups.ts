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

/** Limits the size of a response. It has an entry for each requested partition of each group, even if nothing is committed there. */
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
  const reader = new OffsetsReader(client, options)
  const groupsByCoordinator = [...groupedBy(groups, it => it.coordinatorId)]
  await Promise.all(groupsByCoordinator.map(([coordinatorId, itsGroups]) => reader.readCoordinator(coordinatorId, itsGroups)))
  return reader.results
}

/** Collects the results for all coordinators. */
class OffsetsReader {
  /** By group id. */
  readonly results = new Map<string, OffsetsOrError>()
  readonly #client: KafkaClient
  readonly #options: OffsetFetchOptions

  constructor(client: KafkaClient, options: OffsetFetchOptions) {
    this.#client = client
    this.#options = options
  }

  async readCoordinator(coordinatorId: number | null, groups: readonly LocatedGroup[]): Promise<void> {
    // OffsetFetch does not cover share groups, so they are always read one by one.
    const batchableIds = groups.filter(it => it.type !== 'share').map(it => it.groupId)
    if (coordinatorId !== null) await this.#readBatches(coordinatorId, batchableIds)
    await this.#readOneByOne(groups.filter(it => !this.results.has(it.groupId)))
  }

  /** Groups with a retriable error get no result yet. Stops if the broker is unreachable or too old for batches. */
  async #readBatches(coordinatorId: number, groupIds: readonly string[]): Promise<void> {
    const entriesPerGroup = this.#options.partitions?.length ?? assumedPartitionsPerGroup
    const batchSize = Math.min(groupsPerRequestMax, Math.ceil(entriesPerRequest / entriesPerGroup))
    for (let start = 0; start < groupIds.length; start += batchSize) {
      const batchIds = groupIds.slice(start, start + batchSize)
      const batch = await requestOffsetsAt(this.#client, coordinatorId, batchIds, this.#options).catch(toClientError)
      if (batch instanceof KafkaClientError) return
      for (const [groupId, result] of batch) {
        if (result instanceof KafkaClientError) {
          if (!result.retriable) this.results.set(groupId, result)
        } else this.results.set(groupId, result.filter(isCommitted))
      }
    }
  }

  /** Sends one request per group, with retries. Every group gets a result. */
  async #readOneByOne(groups: readonly LocatedGroup[]): Promise<void> {
    // The concurrent loops share this iterator, so each group is read once.
    const pendingGroups = groups.values()
    // Once one group has used up its retries or was cancelled, the remaining groups get the same error. Otherwise each of them
    // would wait for the whole timeout again.
    let sharedError: KafkaClientError | undefined
    const readPendingGroups = async () => {
      for (const group of pendingGroups) {
        const result = sharedError ?? (await readGroup(this.#client, group, this.#options).catch(toClientError))
        // `readGroup` retries by itself, so a retriable error means that it has used up its retries.
        if (result instanceof KafkaClientError && (result.retriable || result.code === 'CANCELLED')) sharedError = result
        this.results.set(group.groupId, result)
      }
    }
    await Promise.all(Array.from({ length: Math.min(concurrentRequestsMax, groups.length) }, readPendingGroups))
  }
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
