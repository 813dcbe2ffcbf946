// Reads one group's past from `__consumer_offsets`: the requested period, newest first, and then as much around it as is needed to know
// the offsets at its start.
import { partitionFor } from '../../../../broker-core/broker/coordinator/runtime/partitioner.ts'
import { describeGroup } from '../../../../broker-core/client/admin/describe-group.ts'
import { committedOffsets } from '../../../../broker-core/client/admin/group-offsets.ts'
import { throwIfCancelled } from '../../../../broker-core/client/cancel.ts'
import { KafkaClientError } from '../../../../broker-core/client/client-error.ts'
import { groupedBy } from '../../../../broker-core/kafka/base/grouped-by.ts'
import type { TopicPartition } from '../../../../broker-core/kafka/model/ids.ts'
import { hasReason, reasonOf } from '../../../base/failures.ts'
import { isDenial } from '../../../base/missing-permission.ts'
import { mapConcurrently } from '../../../base/scheduling/async.ts'
import { createTimeSlicer } from '../../../base/scheduling/time-slicer.ts'
import type { PastOmission } from '../../../contract/views/past-lag.ts'
import { offsetsTopic } from '../../groups/offline-coordinators.ts'
import type { CommitChunk, GroupLocation } from './commit-log-chunk.ts'
import { type ReplayContext, type ReplayedPast, replayChunks, type UnknownPeriod } from './commit-log-replay.ts'
import {
  type CommitLogSource,
  commitLogTimeoutMs,
  type GroupPastRequest,
  type LogWindow,
  openLogWindow,
} from './commit-log-window.ts'
import { hasTopicSurvived, toDeletionKey } from './deleted-offsets.ts'
import { findCommitted, type GroupPast } from './group-past.ts'
import { createLogProbe } from '../log-probe.ts'
import { unitePeriods } from '../periods.ts'

type Explanation = Pick<PastOmission, 'reason' | 'message'>

const shareGroup: Explanation = { reason: 'share-group', message: 'The past lag of a share group cannot be rebuilt.' }
const hidden: Explanation = {
  reason: 'hidden',
  message: `This cluster does not expose the group’s past commits in ${offsetsTopic}.`,
}
const overBudget: Explanation = { reason: 'budget', message: 'Earlier commits exceed the limit for automatic downloads.' }

const fetchDenialKey = `Fetch ${offsetsTopic}`
/** How much is read outside the period only to name or count members. */
const memberSearchBytesMax = 262_144
/** The offsets before further deletions stay unknown. */
const checkedDeletionsMax = 100

/** Each item replaces the previous one. Throws only on cancellation: other failures become omissions. */
export async function* readGroupPast(source: CommitLogSource, request: GroupPastRequest): AsyncGenerator<GroupPast> {
  const reader = new GroupPastReader(source, request)
  let obstacle: Explanation | undefined
  try {
    obstacle = yield* reader.read()
  } catch (error) {
    throwIfCancelled(request.signal)
    rememberDenial(source, error)
    obstacle = explainFailure(error)
  }
  yield await reader.finish(obstacle)
}

export async function loadGroupPast(source: CommitLogSource, request: GroupPastRequest): Promise<GroupPast> {
  let last: GroupPast | undefined
  for await (const past of readGroupPast(source, request)) last = past
  return last as GroupPast
}

/** A group's committed offsets at one moment. */
export interface PastOffsets {
  readonly offsets: readonly (TopicPartition & { readonly offset: number | 'none' | 'unknown' })[]
  /** Sentences that explain the unknown offsets. */
  readonly reasons: readonly string[]
  readonly remainingBytes: number | null
}

export async function loadPastOffsets(
  source: CommitLogSource,
  atMs: number,
  request: Omit<GroupPastRequest, 'fromMs' | 'toMs'>,
): Promise<PastOffsets> {
  const { partitions, omissions, remainingBytes } = await loadGroupPast(source, {
    ...request,
    fromMs: atMs,
    toMs: atMs,
    isForReset: true,
  })
  const offsets = partitions.map(it => ({ topic: it.topic, partition: it.partition, offset: findCommitted(it, atMs) }))
  return { offsets, reasons: omissions.map(it => it.message), remainingBytes }
}

class GroupPastReader {
  readonly #source: CommitLogSource
  readonly #request: GroupPastRequest
  readonly #topicIds = new Map<string, string | null>()
  readonly #survivals = new Map<string, boolean>()
  #committed: ReplayContext['committed'] = []
  #members: ReplayContext['members']
  #window: LogWindow | undefined

  constructor(source: CommitLogSource, request: GroupPastRequest) {
    this.#source = source
    this.#request = request
  }

  /** Returns why the group has no readable past, if so. */
  async *read(): AsyncGenerator<GroupPast, Explanation | undefined> {
    const { polling, denials } = this.#source
    const { group, signal } = this.#request
    const options = { signal, timeoutMs: commitLogTimeoutMs }
    const [described, committed, location] = await Promise.allSettled([
      denials.guard(`DescribeGroups ${group}`, () => describeGroup(polling, group, options)),
      committedOffsets(polling, group, options),
      locateGroup(this.#source, this.#request),
    ])
    if (described.status === 'fulfilled') {
      if (described.value.type === 'share') return shareGroup
      this.#members = new Map(described.value.members.map(it => [it.memberId, it.instanceId ?? it.clientId]))
    }
    if (committed.status === 'rejected') throw committed.reason
    this.#committed = committed.value.filter(it => it.error === 'NONE' && it.offset >= 0)
    if (location.status === 'rejected') throw location.reason
    const [window] = await Promise.all([
      openLogWindow(this.#source, location.value, this.#request),
      this.#lookUpTopics(this.#committed.map(it => it.topic)),
    ])
    this.#window = window
    yield* this.#readPeriod(window)
    if (!this.#request.isPeriodOnly) yield* this.#readAround(window)
    return this.#checkPartition(window) === 'wrong' ? hidden : undefined
  }

  async finish(obstacle: Explanation | undefined): Promise<GroupPast> {
    const { fromMs, toMs } = this.#request
    if (obstacle === hidden) this.#window = undefined
    const window = this.#window
    const { partitions, events, activity, unknown } = await this.#replay(fromMs)
    const omissions = listOmissions(unknown, obstacle ?? hidden)
    const lacksPeriod = window === undefined || window.fromOffset > window.bounds.periodStart
    if (obstacle !== undefined && lacksPeriod && !omissions.some(it => it.reason === obstacle.reason))
      omissions.unshift({ ...obstacle, fromMs, toMs: Math.min(toMs, this.#findReadSinceMs()) })
    const isOverBudget = window !== undefined && omissions.some(it => it.reason === 'budget')
    const remainingBytes = isOverBudget ? estimateRemainingBytes(window) : null
    return {
      fromMs,
      toMs,
      partitions,
      events,
      activity,
      omissions,
      remainingBytes,
      downloadedBytes: window?.bytesBeyondBudget ?? 0,
      isDone: true,
    }
  }

  async *#readPeriod(window: LogWindow): AsyncGenerator<GroupPast> {
    const { periodStart, periodEnd } = window.bounds
    let reportedBytes = 0
    while (window.fromOffset > periodStart && this.#checkPartition(window) !== 'wrong') {
      // Reporting whenever the window has doubled keeps the total cost of the replays linear.
      if (window.bytes > 2 * reportedBytes) {
        reportedBytes = window.bytes
        const fromMs = Math.min(this.#findReadSinceMs(), this.#request.toMs)
        yield this.#toProgress(await this.#replay(fromMs), fromMs)
      }
      await this.#extend(window, window.extendBack(periodStart, periodEnd))
    }
  }

  /** A partition's offset at the start is that of its previous commit, or else the current one if no commit follows at all. */
  async *#readAround(window: LogWindow): AsyncGenerator<GroupPast> {
    const { fromMs } = this.#request
    const { logStart, logEnd, periodStart } = window.bounds
    const periodBytes = window.bytes
    while (this.#checkPartition(window) !== 'wrong') {
      const replayed = await this.#replay(fromMs)
      const extraBytes = window.bytes - periodBytes
      // A group whose offsets have been deleted has no known partitions until a record names them.
      const lacksDetails = replayed.lacksMembers || replayed.partitions.length === 0
      const lacksOffsets = replayed.unknown.some(it => it.cause === 'unread')
      if (!lacksOffsets && !(lacksDetails && extraBytes < memberSearchBytesMax)) return
      if (extraBytes > memberSearchBytesMax) yield this.#toProgress(replayed, fromMs)
      const isEndNear = window.toOffset < logEnd && window.estimateBytes(window.toOffset, logEnd) < 2 * extraBytes
      if (isEndNear) await this.#extend(window, window.extendToEnd())
      else if (window.fromOffset <= logStart) return
      else
        do await this.#extend(window, window.extendBack(logStart, periodStart))
        while (window.fromOffset > logStart && window.bytes - periodBytes < 1.5 * extraBytes)
    }
  }

  async #extend(window: LogWindow, extension: Promise<void>): Promise<void> {
    await extension
    await this.#lookUpTopics(window.chunks.flatMap(it => [...it.topics]))
  }

  async #lookUpTopics(topics: readonly string[]): Promise<void> {
    const { client, denials } = this.#source
    const names = [...new Set(topics)].filter(it => !this.#topicIds.has(it) && denials.get(`Metadata ${it}`) === undefined)
    if (names.length === 0) return
    const metadata = await client.refresh(names, { signal: this.#request.signal, timeoutMs: commitLogTimeoutMs })
    for (const topic of names) {
      const { error = 'UNKNOWN_TOPIC_OR_PARTITION', topicId = null } = metadata.topics.get(topic) ?? {}
      // OffsetFetch leaves out a denied topic too.
      if (error === 'TOPIC_AUTHORIZATION_FAILED') denials.markDenied(`Metadata ${topic}`, new KafkaClientError(error, { topic }))
      else this.#topicIds.set(topic, error === 'UNKNOWN_TOPIC_OR_PARTITION' ? null : topicId)
    }
  }

  /** Other brokers than Kafka's assign groups to partitions differently. In the wrong partition, every group would look stalled. */
  #checkPartition({ chunks, fromOffset, toOffset, bounds }: LogWindow): 'right' | 'wrong' | 'unknown' {
    if (chunks.some(it => it.hasOwnRecords)) return 'right'
    const lacksCurrentCommits = fromOffset === 0 && toOffset >= bounds.logEnd && this.#committed.length > 0
    if (lacksCurrentCommits || chunks.some(it => it.usesKafkaHash === false)) return 'wrong'
    // With Redpanda's hash, another group can only match by chance.
    const isRedpanda = this.#source.client.cluster().clusterId?.startsWith('redpanda') === true
    return !isRedpanda && chunks.some(it => it.usesKafkaHash) ? 'right' : 'unknown'
  }

  #findReadSinceMs(): number {
    const window = this.#window
    if (window === undefined) return Number.POSITIVE_INFINITY
    const { periodStart, logStart } = window.bounds
    const mayBeDeleted = logStart > 0 && periodStart === logStart
    if (window.fromOffset <= periodStart && !mayBeDeleted) return this.#request.fromMs
    return window.chunks.reduce((min, it) => Math.min(min, it.firstMs), Number.POSITIVE_INFINITY)
  }

  async #replay(fromMs: number): Promise<ReplayedPast> {
    const window = this.#window
    const context: ReplayContext = {
      fromMs,
      toMs: this.#request.toMs,
      committed: this.#committed,
      members: this.#members,
      topicIds: this.#topicIds,
      survivals: this.#survivals,
      earlierRecords: classifyEarlierRecords(window),
      readSinceMs: this.#findReadSinceMs(),
      reachesEnd: window !== undefined && window.toOffset >= window.bounds.logEnd && this.#checkPartition(window) === 'right',
    }
    const replay = () => replayChunks(window?.chunks ?? [], context, createTimeSlicer(this.#source.client.env))
    const replayed = await replay()
    if (this.#request.isForReset) return replayed
    const unchecked = [...groupedBy(replayed.deleted.toReversed(), toDeletionKey)]
      .filter(([key]) => !this.#survivals.has(key))
      .slice(0, checkedDeletionsMax - this.#survivals.size)
    await mapConcurrently(unchecked, 4, async ([key, deleted]) => {
      this.#survivals.set(key, await hasTopicSurvived(createLogProbe(this.#source), deleted, this.#request.signal))
    })
    return unchecked.some(([key]) => this.#survivals.get(key)) ? await replay() : replayed
  }

  #toProgress({ partitions, events, activity, unknown }: ReplayedPast, fromMs: number): GroupPast {
    const omissions = listOmissions(unknown, undefined)
    const downloadedBytes = this.#window?.bytesBeyondBudget ?? 0
    return {
      fromMs,
      toMs: this.#request.toMs,
      partitions,
      events,
      activity,
      omissions,
      remainingBytes: null,
      downloadedBytes,
      isDone: false,
    }
  }
}

/** The newest part of a group's records. `isEnough` can end the read before `request.fromMs`. Throws if they cannot be read. */
export async function readRecentChunks(
  source: CommitLogSource,
  request: GroupPastRequest,
  isEnough: (chunks: readonly CommitChunk[]) => boolean,
): Promise<readonly CommitChunk[]> {
  try {
    const window = await openLogWindow(source, await locateGroup(source, request), request)
    const { periodStart, periodEnd } = window.bounds
    while (window.fromOffset > periodStart && !isEnough(window.chunks)) await window.extendBack(periodStart, periodEnd)
    return window.chunks
  } catch (error) {
    rememberDenial(source, error)
    throw error
  }
}

function rememberDenial({ denials }: CommitLogSource, error: unknown): void {
  if (isDenial(error) && error.code === 'TOPIC_AUTHORIZATION_FAILED') denials.markDenied(fetchDenialKey, error)
}

async function locateGroup({ client, denials }: CommitLogSource, { group, signal }: GroupPastRequest): Promise<GroupLocation> {
  const denial = denials.get(fetchDenialKey)
  if (isDenial(denial)) throw denial
  // `client.topic` would keep retrying for a hidden topic.
  const topic = (await client.refresh([offsetsTopic], { signal, timeoutMs: commitLogTimeoutMs })).topics.get(offsetsTopic)
  if (topic?.error !== 'NONE') throw new KafkaClientError(topic?.error ?? 'UNKNOWN_TOPIC_OR_PARTITION', { topic: offsetsTopic })
  const partitionCount = topic.partitions.length
  return { group, partition: partitionFor(group, partitionCount), partitionCount }
}

function classifyEarlierRecords(window: LogWindow | undefined): ReplayContext['earlierRecords'] {
  if (window === undefined || window.fromOffset > window.bounds.logStart) return 'unread'
  return window.fromOffset === 0 ? 'none' : 'deleted'
}

/** Includes a margin, so that agreeing once is usually enough. The distance to a previous commit is unknown, so the most is assumed. */
function estimateRemainingBytes(window: LogWindow): number {
  const { periodStart, logStart } = window.bounds
  const bytes = window.estimateBytes(window.fromOffset > periodStart ? periodStart : logStart, window.fromOffset)
  return Math.ceil(bytes * 1.15) + memberSearchBytesMax
}

const hiddenTopicErrors: ReadonlySet<string> = new Set([
  'UNKNOWN_TOPIC_OR_PARTITION',
  'INVALID_TOPIC_EXCEPTION',
  'POLICY_VIOLATION',
])

function explainFailure(error: unknown): Explanation {
  if (hasReason(error, 'DOWNLOAD_LIMIT')) return overBudget
  const code = error instanceof KafkaClientError ? error.code : ''
  if (hiddenTopicErrors.has(code)) return hidden
  if (!isDenial(error)) return { reason: 'failed', message: `Past commits could not be read: ${reasonOf(error)}` }
  const permission = code === 'GROUP_AUTHORIZATION_FAILED' ? 'Describe on the group' : `Read on the topic ${offsetsTopic}`
  return { reason: 'denied', message: `Reading past commits requires the permission ${permission}.` }
}

function explainUnknown({ cause, topic }: UnknownPeriod, unread: Explanation | undefined): Explanation | undefined {
  switch (cause) {
    case 'unread':
      return unread
    case 'contradicted':
      return hidden
    case 'compacted':
      return { reason: 'compacted', message: `Earlier commits are unknown, because ${offsetsTopic} has been compacted.` }
    case 'deleted':
      return { reason: 'deleted', message: `The topic ${topic} has been deleted.` }
    case 'recreated':
      return { reason: 'recreated', message: `The topic ${topic} has been recreated, so its earlier offsets no longer apply.` }
    case 'untraceable':
      return {
        reason: 'recreated',
        message: `The group’s offsets for ${topic} were deleted, so the topic may have been recreated.`,
      }
  }
}

/** Merges the overlapping periods that have the same explanation. */
function listOmissions(unknown: readonly UnknownPeriod[], unread: Explanation | undefined): PastOmission[] {
  const byMessage = groupedBy(unknown, it => explainUnknown(it, unread)?.message)
  return [...byMessage.values()].flatMap(periods => {
    const explanation = explainUnknown(periods[0] as UnknownPeriod, unread)
    return explanation === undefined ? [] : unitePeriods(periods).map(period => ({ ...explanation, ...period }))
  })
}
