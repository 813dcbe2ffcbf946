// Consumes topics as a member of a share group (KIP-932), whose members acquire individual records instead of owning whole partitions.
// A record's acquisition lock starts to expire when it is fetched, so nothing is prefetched: only `poll` starts fetches, one for each
// leader. It returns as soon as one of them has brought records, and buffers the later responses for the next poll.
// `KafkaShareConsumer` builds on this class, and adds Kafka's properties, deserializers and acknowledgement modes.
import { errorName } from '../../kafka/model/kafka-errors.ts'
import { type CancelSignal, pause } from '../cancel.ts'
import { Canceller } from '../canceller.ts'
import { KafkaClientError, toLeaderError } from '../client-error.ts'
import { WakeablePause } from '../consumer/wakeable-pause.ts'
import type { KafkaClient } from '../kafka-client.ts'
import type { ClusterMetadata } from '../metadata/cluster-metadata.ts'
import { retryAfterMs, TopicLeaders } from '../topic-leaders.ts'
import { type AcknowledgementType, acquiredRecords, type ShareRecord } from './acquired-records.ts'
import { ShareMembership, type AssignedSharePartition, type ShareMembershipSettings } from './share-membership.ts'
import { type FetchedShare, type SessionSettings, ShareSessionHandler } from './share-session.ts'

export type ShareReaderSettings = ShareMembershipSettings & Omit<SessionSettings, 'memberId'>

const missingTopicRetryMs = 1_000
/** A waiting poll checks at least this often whether it can start a fetch. */
const pollCheckIntervalMs = 1_000

/** Records of one partition, and the function that acknowledges them. */
export interface SharedRecords {
  readonly records: readonly ShareRecord[]
  /** Takes effect with the next `poll`, `commit` or `close`. A record is acknowledged once, except after `renew`. */
  acknowledge(record: ShareRecord, type: Exclude<AcknowledgementType, 'gap'>): void
}

export class ShareReader {
  readonly #client: KafkaClient
  readonly #settings: SessionSettings
  readonly #membership: ShareMembership
  readonly #leaders: TopicLeaders
  /** `poll` sleeps on this, and is woken when there are new records, partitions, leaders or errors. */
  readonly #pollWait: WakeablePause
  readonly #closing = new Canceller()
  /** The share session with each broker, by broker id. A session collects acknowledgements and sends them with its next request. */
  readonly #sessions = new Map<number, ShareSessionHandler>()
  /** The brokers with a fetch in flight. */
  readonly #fetchingBrokers = new Set<number>()
  #assignment: readonly AssignedSharePartition[] = []
  /** The fetched records that the next poll returns. */
  readonly #buffered: SharedRecords[] = []
  /** The error that `poll` throws next. */
  #failure: unknown
  /** False after an error has ended the membership. The next poll joins the group again. */
  #isMember = false
  #lockMs: number | undefined

  /** Joins the group at once. */
  constructor(client: KafkaClient, settings: ShareReaderSettings) {
    this.#client = client
    this.#membership = new ShareMembership(client, settings)
    this.#settings = { ...settings, memberId: this.#membership.memberId }
    this.#pollWait = new WakeablePause(client.env.timers)
    this.#leaders = new TopicLeaders(client, {
      changed: () => this.#pollWait.wake(),
      onError: (_, error) => this.#handleError(error),
    })
    this.#join()
  }

  /** The duration of acquisition locks, according to the last response. */
  get lockMs(): number | undefined {
    return this.#lockMs
  }

  /** Runs the membership in the background, which sends heartbeats and reports each new assignment. */
  #join(): void {
    this.#isMember = true
    const onAssigned = (partitions: readonly AssignedSharePartition[]): void => {
      this.#assignment = partitions
      this.#pollWait.wake()
    }
    this.#membership.run(this.#closing.signal, onAssigned).catch((error: unknown) => {
      this.#isMember = false
      this.#fail(error)
    })
  }

  /**
   * Requests the topics' metadata until they all exist. The group would silently wait for a missing topic, whereas a Metadata request
   * auto-creates it or leads to a warning.
   */
  async lookForTopics(names: readonly string[]): Promise<void> {
    const { signal } = this.#closing
    try {
      let missing = names
      while (missing.length > 0) {
        const cluster = await this.#client.refresh(missing, { timeoutMs: Number.POSITIVE_INFINITY, signal })
        const errors = listTopicErrors(cluster, missing)
        for (const error of errors) this.#handleError(error)
        // A topic with a permanent error, such as a missing permission, is not requested again.
        missing = missing.filter(topic => errors.some(it => it.context.topic === topic && it.retriable))
        await pause(this.#client.env.timers, missingTopicRetryMs, signal)
      }
    } catch (error) {
      this.#fail(error)
    }
  }

  /** Waits for records. Returns none after `timeoutMs` or if the signal aborts. Throws a fatal error once; the next poll tries again. */
  async poll(timeoutMs: number, signal: CancelSignal): Promise<readonly SharedRecords[]> {
    const { clock } = this.#client.env
    const endMs = clock.monotonicMs() + timeoutMs
    // Acknowledgements usually go with the next fetch. If records are already buffered, this poll does not fetch, so they are sent now.
    if (this.#buffered.length > 0) void this.commit()
    while (this.#buffered.length === 0 && !signal.aborted) {
      this.#throwFailure()
      if (!this.#isMember) this.#join()
      this.#startFetches()
      const leftMs = endMs - clock.monotonicMs()
      if (leftMs <= 0) break
      // `sleep` rejects if the signal aborts, which the loop's condition handles.
      await this.#pollWait.sleep(Math.min(leftMs, pollCheckIntervalMs), signal).catch(() => undefined)
    }
    return signal.aborted ? [] : this.#buffered.splice(0)
  }

  /** Sends the pending acknowledgements but keeps the sessions open. Resolves when the `acknowledged` callback has all results. */
  async commit(): Promise<void> {
    await Promise.all([...this.#sessions.values()].map(session => session.acknowledge('keep')))
  }

  /** Sends the last acknowledgements, releases all other records and leaves the group. */
  async close(): Promise<void> {
    this.#closing.abort()
    await Promise.all([...this.#sessions.values()].map(session => session.acknowledge('close')))
    await this.#membership.leave().catch(() => undefined)
    this.#client.closeConnections(this.#membership.memberId)
  }

  /** Ends like a crashed process: the brokers see its connections close, and the group waits for its session to time out. */
  abandon(): void {
    this.#closing.abort()
    this.#client.closeConnections(this.#membership.memberId)
  }

  #throwFailure(): void {
    const failure = this.#failure
    this.#failure = undefined
    if (failure !== undefined) throw failure
  }

  #startFetches(): void {
    const partitionsByLeader = this.#groupAssignmentByLeader()
    // A broker that no longer leads an assigned partition gets no fetch, so its acknowledgements are sent on their own.
    for (const [brokerId, session] of this.#sessions) if (!partitionsByLeader.has(brokerId)) void session.acknowledge('keep')
    for (const [brokerId, partitions] of partitionsByLeader)
      if (!this.#fetchingBrokers.has(brokerId)) void this.#fetchFrom(brokerId, partitions)
  }

  /** Leaves out the partitions whose leader is not known. */
  #groupAssignmentByLeader(): ReadonlyMap<number, readonly AssignedSharePartition[]> {
    const nowMs = this.#client.env.clock.monotonicMs()
    const partitionsByLeader = new Map<number, AssignedSharePartition[]>()
    for (const assigned of this.#assignment) {
      const leaderId = this.#leaders.leaderOf(assigned.topic, assigned.partition, nowMs)
      if (leaderId !== undefined) partitionsByLeader.set(leaderId, [...(partitionsByLeader.get(leaderId) ?? []), assigned])
    }
    return partitionsByLeader
  }

  async #fetchFrom(brokerId: number, partitions: readonly AssignedSharePartition[]): Promise<void> {
    const session = this.#sessions.get(brokerId) ?? new ShareSessionHandler(this.#client, brokerId, this.#settings)
    this.#sessions.set(brokerId, session)
    this.#fetchingBrokers.add(brokerId)
    try {
      const responses = await session.fetch(partitions)
      this.#lockMs = session.lockMs
      this.#bufferAllPartitions(session, responses)
      throwOnPartitionError(responses)
    } catch (error) {
      // `toLeaderError` makes the error retriable if the broker has left the cluster, since fresh metadata will name another leader.
      this.#handleError(error instanceof KafkaClientError ? toLeaderError(error) : error)
      this.#markLeadersStale(partitions)
      await pause(this.#client.env.timers, retryAfterMs)
    }
    this.#fetchingBrokers.delete(brokerId)
    this.#pollWait.wake()
  }

  #markLeadersStale(partitions: readonly AssignedSharePartition[]): void {
    for (const { topic } of partitions) {
      // A connection error names no topic, so it would not invalidate the client's cached leader. Reporting this error does.
      this.#client.noteFailure(new KafkaClientError('NOT_LEADER_OR_FOLLOWER', { topic }))
      this.#leaders.markStale(topic)
    }
  }

  /** A damaged partition must not stop the others. Their records are already acquired, and would be stuck until their locks expire. */
  #bufferAllPartitions(session: ShareSessionHandler, responses: readonly FetchedShare[]): void {
    for (const response of responses) {
      try {
        this.#bufferRecords(session, response)
      } catch (error) {
        this.#fail(error)
      }
    }
  }

  #bufferRecords(session: ShareSessionHandler, response: FetchedShare): void {
    if (response.acquiredRecords.length === 0) return
    // The response has whole batches, of which this member has acquired only the offsets in `response.acquiredRecords`.
    const bytes = response.records?.chunks[0] ?? new Uint8Array(0)
    const { records, gaps } = acquiredRecords(response, bytes, response.acquiredRecords, this.#client.env)
    // A gap is an acquired offset without a record, such as a transaction marker. It is acknowledged automatically.
    for (const gap of gaps) session.add(response, { ...gap, type: 'gap' })
    if (records.length === 0) return
    this.#buffered.push({
      records,
      acknowledge: ({ offset }, type) => session.add(response, { firstOffset: offset, lastOffset: offset, type }),
    })
  }

  /** A retriable error only marks the client's metadata as stale. Any other error is thrown by `poll`. */
  #handleError(error: unknown): void {
    // Kafka classifies CORRUPT_MESSAGE as retriable, but a damaged batch stays damaged.
    if (error instanceof KafkaClientError && error.retriable && error.code !== 'CORRUPT_MESSAGE') this.#client.noteFailure(error)
    else this.#fail(error)
  }

  /** Makes `poll` throw this error, unless an earlier error is still pending. */
  #fail(error: unknown): void {
    this.#failure ??= error
    this.#pollWait.wake()
  }
}

/** Returns an error for each of the named topics that is missing or cannot be used. */
function listTopicErrors({ topics }: ClusterMetadata, names: readonly string[]): readonly KafkaClientError[] {
  return names.flatMap(topic => {
    const code = topics.get(topic)?.error ?? 'UNKNOWN_TOPIC_OR_PARTITION'
    return code === 'NONE' ? [] : [new KafkaClientError(code, { topic })]
  })
}

function throwOnPartitionError(responses: readonly FetchedShare[]): void {
  const failedResponse = responses.find(it => it.errorCode !== 0)
  if (failedResponse === undefined) return
  const { errorCode, errorMessage, topic, partition } = failedResponse
  throw new KafkaClientError(errorName(errorCode), { topic, partition }, errorMessage)
}
