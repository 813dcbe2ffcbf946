// A scan, such as a search, reads a whole range of a topic. The scan cache keeps the fetched batches, so that later scans need not fetch
// them again. It has one "log" of batches per partition, identified by an id. This module checks those logs against the broker.
import { describeConfigs } from '../../../../broker-core/client/admin/configs.ts'
import { type CancelSignal, orCancelled, throwIfCancelled } from '../../../../broker-core/client/cancel.ts'
import { KafkaClientError } from '../../../../broker-core/client/client-error.ts'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import { type FetchedPartition, fetchPartitions } from '../../../../broker-core/client/reading/fetch-partitions.ts'
import { isOtherTopic } from '../../../../broker-core/client/reading/read-partition.ts'
import { type RangeReading, scanConnectionName } from '../../../../broker-core/client/reading/read-ranges.ts'
import { zeroUuid } from '../../../../broker-core/kafka/base/bytes/uuid.ts'
import { groupedBy } from '../../../../broker-core/kafka/base/grouped-by.ts'
import { batchBaseOffset, batchHeaderBytes } from '../../../../broker-core/kafka/records/batch-header.ts'
import type { RpcClient } from '../../../base/process/thread-rpc.ts'
import type { CacheAccess, LogVersion, OpenedLog } from './scan-cache.ts'

export type RemoteCache = Pick<RpcClient<CacheAccess>, 'call' | 'notify'>

/** A cached log that must be compared with the leader's. Its `LogVersion` is the partition, the topic id and the leader epoch. */
interface LogCheck extends LogVersion {
  readonly leaderId: number
  /** The log's id in the cache. */
  readonly id: number
  /** The header and size of the log's last cached batch. */
  readonly newest: NonNullable<OpenedLog['newest']>
}

const policyTimeoutMs = 3_000
/** The same for every topic, so that the requests of a topic set can be combined. */
const checkBytesMax = 8_388_608
/** A throttled response has no partitions, so the request is repeated. After this many empty responses, the check gives up. */
const emptyResponsesMax = 8

/**
 * Decides, once per scan and partition, whether the cached batches are still those of the broker. The topic must not be compacted, and must
 * have the same id and leader epoch. The newest cached batch is then fetched again, for three reasons. The fetch proves that the user may
 * still read the topic, it returns the log start offset, and it reveals other records in a cluster that was restored with the same ids.
 */
export class VerifiedLogs {
  readonly #client: KafkaClient
  readonly #topic: string
  readonly #cache: RemoteCache
  readonly #cacheableTopics: Promise<ReadonlySet<string>>
  /** The partitions whose check has begun. `verifiedLogId` stays undefined until the cached log may be used. */
  readonly #checkedPartitions = new Map<number, { readonly leaderEpoch: number; readonly verifiedLogId: number | undefined }>()

  constructor(client: KafkaClient, topic: string, cache: RemoteCache, cacheableTopics: Promise<ReadonlySet<string>>) {
    this.#client = client
    this.#topic = topic
    this.#cache = cache
    this.#cacheableTopics = cacheableTopics
  }

  /** Returns the ids of the cached logs that may be read and written, by partition. */
  async verify(partitions: readonly number[], reading: Pick<RangeReading, 'known' | 'signal'>): Promise<Map<number, number>> {
    const { known: knownTopic, signal } = reading
    if (!(await orCancelled(this.#cacheableTopics, signal)).has(this.#topic)) return new Map()
    const { topicId, partitions: leaders } = await this.#client.topic(this.#topic, { signal })
    // Old brokers report no topic id, so a recreated topic would go unnoticed.
    if (topicId === zeroUuid) return new Map()
    // `knownTopic` has the id that the scan has seen so far.
    const wasRecreated = isOtherTopic(knownTopic, topicId)
    if (wasRecreated) return new Map()
    const versions = partitions.flatMap(partition => {
      const leader = leaders[partition]
      const hasKnownLeader = leader !== undefined && leader.leaderId >= 0 && leader.leaderEpoch >= 0
      return hasKnownLeader ? [{ partition, topicId, leaderEpoch: leader.leaderEpoch, leaderId: leader.leaderId }] : []
    })
    const uncheckedVersions = versions.filter(it => this.#checkedPartitions.get(it.partition)?.leaderEpoch !== it.leaderEpoch)
    if (uncheckedVersions.length > 0) await this.#checkLogs(uncheckedVersions, signal)
    return new Map(
      versions.flatMap(({ partition }) => {
        const id = this.#checkedPartitions.get(partition)?.verifiedLogId
        return id === undefined ? [] : [[partition, id] as const]
      }),
    )
  }

  async #checkLogs(versions: readonly Omit<LogCheck, 'id' | 'newest'>[], signal: CancelSignal): Promise<void> {
    const openedLogs = await orCancelled(this.#cache.call('open', this.#topic, versions), signal)
    const checks: LogCheck[] = []
    for (const [index, version] of versions.entries()) {
      const { id, newest } = openedLogs[index] as OpenedLog
      const { partition, leaderEpoch } = version
      // An empty log has nothing to verify, and can be used right away.
      this.#checkedPartitions.set(partition, { leaderEpoch, verifiedLogId: newest === undefined ? id : undefined })
      if (newest !== undefined) checks.push({ ...version, id, newest })
    }
    const byLeader = groupedBy(checks, it => it.leaderId)
    await Promise.all([...byLeader].map(([leaderId, leaderChecks]) => this.#checkLeader(leaderId, leaderChecks, signal)))
  }

  /** Fetches the newest cached batch of each log from one leader. That may take several requests. */
  async #checkLeader(leaderId: number, checks: readonly LogCheck[], signal: CancelSignal): Promise<void> {
    const pendingChecks = new Map(checks.map(it => [it.partition, it]))
    let emptyResponses = 0
    try {
      while (pendingChecks.size > 0 && emptyResponses < emptyResponsesMax) {
        const countBefore = pendingChecks.size
        for (const fetched of await this.#fetchNewest(leaderId, [...pendingChecks.values()], signal)) {
          const check = pendingChecks.get(fetched.partition)
          if (check === undefined || isCutOff(check, fetched)) continue
          pendingChecks.delete(fetched.partition)
          this.#acceptOrDiscard(check, fetched)
        }
        if (pendingChecks.size === countBefore) emptyResponses += 1
      }
    } catch (error) {
      throwIfCancelled(signal)
      // A Kafka error is ignored, and leaves the logs unverified. The scan then fetches these partitions itself, and reports the error.
      if (!(error instanceof KafkaClientError)) throw error
    }
  }

  #fetchNewest(leaderId: number, checks: readonly LogCheck[], signal: CancelSignal): Promise<readonly FetchedPartition[]> {
    const positions = checks.map(({ partition, leaderEpoch, newest }) => ({
      topic: this.#topic,
      partition,
      leaderEpoch,
      offset: batchBaseOffset(newest.header, 0),
      bytesMax: newest.sizeBytes,
    }))
    const options = {
      isolation: 'read_uncommitted',
      waitMs: 0,
      bytesMax: checkBytesMax,
      connectionName: scanConnectionName,
      signal,
    } as const
    return fetchPartitions(this.#client, leaderId, positions, options)
  }

  /**
   * Accepts a cached log if the broker still has its newest batch, and discards it otherwise. Comparing the batch headers is enough,
   * because they contain the offset, the leader epoch and the checksum.
   */
  #acceptOrDiscard({ id, partition, leaderEpoch, newest }: LogCheck, { error, records, logStartOffset }: FetchedPartition): void {
    const isSameBatch = error === 'NONE' && Buffer.compare(newest.header, records.subarray(0, batchHeaderBytes)) === 0
    if (isSameBatch) {
      this.#cache.notify('trim', id, logStartOffset)
      this.#checkedPartitions.set(partition, { leaderEpoch, verifiedLogId: id })
    } else {
      this.#cache.notify('discard', id)
      // The partition counts as unchecked again, so the next call of `verify` opens an empty log for it.
      this.#checkedPartitions.delete(partition)
    }
  }
}

/** Whether the response had no room for the batch, which must then be requested again. */
const isCutOff = ({ newest }: LogCheck, { error, records, highWatermark }: FetchedPartition): boolean =>
  error === 'NONE' && records.length < batchHeaderBytes && batchBaseOffset(newest.header, 0) < highWatermark

/**
 * Compaction rewrites batches without any sign that a client could check, so a topic is cacheable only if its `cleanup.policy` is plain
 * `delete`. One with another or a denied policy is disabled in the cache. After any other failure, the next scan tries again.
 */
export async function findCacheableTopics(
  client: KafkaClient,
  topics: readonly string[],
  cache: RemoteCache,
): Promise<ReadonlySet<string>> {
  const cacheable = new Set<string>()
  const disabled = new Set(await cache.call('listDisabled').catch(() => topics))
  const resources = topics.filter(it => !disabled.has(it)).map(name => ({ type: 'topic', name }) as const)
  const options = { names: ['cleanup.policy'], synonyms: false, timeoutMs: policyTimeoutMs }
  const uncacheable: string[] = []
  for (const { resource, error, configs } of await describeConfigs(client, resources, options).catch(() => [])) {
    if (error === 'NONE' && configs.find(it => it.name === 'cleanup.policy')?.value === 'delete') cacheable.add(resource.name)
    else if (error === 'NONE' || error === 'TOPIC_AUTHORIZATION_FAILED') uncacheable.push(resource.name)
  }
  if (uncacheable.length > 0) cache.notify('disable', uncacheable)
  return cacheable
}
