// Reports records that a consumer has retried and then committed past. By default, spring-kafka tries a record ten times, logs the error
// and moves on. The brokers cannot see whether the last attempt succeeded, so this is never a problem.
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import type { ConsumedTopic } from '../../../broker-core/traffic/consuming/consumed-topics.ts'
import type { RepeatCounts } from '../../../broker-core/traffic/consuming/repeat-log.ts'
import type { ProducedTopic } from '../../../broker-core/traffic/producing/produced-topics.ts'
import { plural } from '../../shared/text/numbers.ts'
import type { Draft } from '../finding.ts'
import { identifyLibrary } from '../libraries.ts'
import * as settings from '../library-settings.ts'
import { formatSeconds, joinSentences } from '../wording.ts'
import { type Check, type ClientContext, clientDraft, listCommitted } from './client-context.ts'
import { autoCommitDelayMs, hasCommittedPast, measureIntervalMs, repeatsMin } from './retry-loops.ts'
import { formatSeekPosition } from '../../shared/seek/seek-target.ts'

/** The redeliveries of one offset to a consumer that has kept running. */
interface Retry extends RepeatCounts {
  readonly consumed: ConsumedTopic
  readonly partition: number
}

interface CommittedRetry extends Retry {
  readonly groupId: string
  /** A sentence with the reason to think that the last attempt failed too. */
  readonly signOfDrop: string | undefined
}

/** The deliveries for spring-kafka's ten attempts. Prefetching can add one or two. */
const springDeliveries = { min: 10, max: 12 }
/** Each retry of a client is compared with all its others, so only the newest are considered. */
const retriesMax = 100
/** Matches names such as `orders.DLT`, `orders-retry-1000` and `failed_orders`. */
const failureTopic = /(?:^|[-._])(?:dl[qt]|dead[-._]?letters?|errors?|failed|failures?|retry|retries|parking)(?:$|[-._\d])/i

const newestFirst = (one: Retry, other: Retry): number => other.lastMs - one.lastMs

export const retriedThenCommitted: Check = context => {
  const retriesByClient = groupedBy(context.activity.consumed.flatMap(listRetries), it => it.consumed.client)
  const committedRetries = [...retriesByClient.values()].flatMap(allRetries => {
    const retries = allRetries.toSorted(newestFirst).slice(0, retriesMax)
    return retries
      .filter(retry => !retries.some(other => isHeldUpBy(retry, other)))
      .flatMap(retry => attributeToGroup(context, retry) ?? [])
      .filter(retry => retry.signOfDrop !== undefined || isWorthHint(retry))
      .filter(retry => !mayBeDeadLettered(context, retry, retries.length))
  })
  const byGroupAndTopic = groupedBy(committedRetries, it => JSON.stringify([it.groupId, it.consumed.topic]))
  return [...byGroupAndTopic.values()].map(retries => describeRetries(context, retries))
}

function listRetries(consumed: ConsumedTopic): Retry[] {
  if (consumed.counts.repeats.lastMs === 0) return []
  return consumed.positions.flatMap(({ partition, pastRepeats, repeats }) => {
    const retries = [...pastRepeats, ...repeats].filter(it => it.times > 1 && it.reconnects < it.times / 2)
    // A consumer also seeks to the next record if it has succeeded with this one, and then fails on that one.
    const isNextRetried = (offset: number) => retries.some(it => it.offset === offset + 1)
    return retries.map(it => ({ ...it, consumed, partition, wasSkipped: it.wasSkipped && !isNextRetried(it.offset) }))
  })
}

/** After a failure, a consumer seeks back in every partition of its poll. That also redelivers good records, which it has never tried. */
function isHeldUpBy(retry: Retry, other: Retry): boolean {
  const isSamePartition = retry.consumed === other.consumed && retry.partition === other.partition
  if (retry.wasSkipped || isSamePartition || !isDuring(retry, other)) return false
  if (other.wasSkipped || !isDuring(other, retry)) return true
  // The good records are delivered once more after the last attempt.
  return (other.sinceMs - retry.sinceMs || other.lastMs - retry.lastMs) < 0
}

function isDuring(retry: Retry, other: Retry): boolean {
  const toleranceMs = 2 * measureIntervalMs(other)
  return retry.sinceMs >= other.sinceMs - toleranceMs && retry.lastMs <= other.lastMs + toleranceMs
}

/** Returns undefined unless exactly one of the client's groups has consumed the record, and has committed past it since. */
function attributeToGroup(context: ClientContext, retry: Retry): CommittedRetry | undefined {
  const [committed, ...others] = listCommitted(context, retry.consumed, retry.partition).filter(
    ({ resumedAt: [startOffset = -1], row }) => startOffset <= retry.offset && row.counts.lookups.firstMs <= retry.sinceMs,
  )
  if (committed === undefined || others.length > 0) return undefined
  const { groupId, counts } = committed.row
  const isDueToRebalances = committed.resumedAt.some(it => it === retry.offset || it < 0) && counts.lookups.seconds > retry.times
  const hasRejoinedSince = counts.lookups.lastMs > retry.sinceMs
  if (isDueToRebalances && hasRejoinedSince && !retry.wasSkipped) return undefined
  if (!hasCommittedPast(context, { ...retry, groupId })) return undefined
  return { ...retry, groupId, signOfDrop: findSignOfDrop(context, retry) }
}

function findSignOfDrop({ clientOf }: ClientContext, { consumed, times, wasSkipped }: Retry): string | undefined {
  const isJava = identifyLibrary(clientOf(consumed))?.library === 'Java'
  const deliveries = times + 1
  if (isJava && deliveries >= springDeliveries.min && deliveries <= springDeliveries.max)
    return 'By default, spring-kafka drops a record after ten failed attempts.'
  return wasSkipped
    ? 'The consumer then moved to the next record with a seek, as an error handler does when it gives up.'
    : undefined
}

/** The consumer of a retry topic routinely seeks back until a record is due. */
const isWorthHint = ({ times, consumed }: Retry): boolean => times >= repeatsMin && !failureTopic.test(consumed.topic)

/**
 * Whether the application may have produced the record to another topic after its last attempt. Only the times of a producer's first and
 * last record are known. The topic must be named for failures, or be named after the source and have no more records than were retried.
 */
function mayBeDeadLettered({ activity, clientOf, topics }: ClientContext, retry: Retry, retryCount: number): boolean {
  const { topic: sourceTopic } = retry.consumed
  const consumer = clientOf(retry.consumed)
  // The last delivery may be a prefetch that followed the last attempt.
  const fromMs = retry.lastMs - measureIntervalMs(retry)
  const untilMs = retry.lastMs + 2 * measureIntervalMs(retry) + autoCommitDelayMs
  const isForFailures = ({ topic, counts }: ProducedTopic) => {
    if (!failureTopic.test(topic)) return counts.records.total <= retryCount && topic.includes(sourceTopic)
    const [mainTopic = ''] = topic.split(failureTopic)
    return !topics.has(mainTopic) || sourceTopic.startsWith(mainTopic)
  }
  return activity.produced.some(row => {
    const { firstMs, lastMs } = row.counts.records
    if (row.topic === sourceTopic || firstMs > untilMs || lastMs < fromMs) return false
    return clientOf(row).host === consumer.host && isForFailures(row)
  })
}

function describeRetries({ clientOf }: ClientContext, allRetries: readonly CommittedRetry[]): Draft {
  const drops = allRetries.filter(it => it.signOfDrop !== undefined)
  const retries = (drops.length > 0 ? drops : allRetries).toSorted(newestFirst).slice(0, retriesMax)
  const { groupId, consumed, partition, offset, times, sinceMs, lastMs, signOfDrop } = retries[0] as CommittedRetry
  const { topic } = consumed
  const clients = [...new Set(retries.map(it => clientOf(it.consumed)))]
  const draft = clientDraft(clients, {
    id: 'retried-then-committed',
    sharedCause: `${groupId} ${topic}`,
    ...(signOfDrop === undefined && { isHint: true, roleOverride: 'advice' }),
    harmless: 'Nothing is lost if the last attempt succeeded, or if the application has stored the record elsewhere.',
    // A first attempt in the middle of a batch is not counted, and a prefetch is.
    sentence: `${groupId} tried a record of ${topic} about ${plural(times + 1, 'time')}, then committed past it.`,
    evidence: joinSentences(
      `${formatSeekPosition({ topic, partition, offset })} was redelivered for ${formatSeconds(lastMs - sinceMs)}, and no dead-letter record was found.`,
      signOfDrop ?? 'The brokers cannot see whether the last attempt succeeded.',
      retries.length > 1 && `The same happened to at least ${plural(retries.length - 1, 'earlier record')}.`,
    ),
    cure: "Check the application's log for this record. Send records that keep failing to a dead-letter topic.",
    settings: settings.deadLetterTopic,
    groups: [groupId],
    topics: [topic],
    sinceMs: Math.min(...retries.map(it => it.sinceMs)),
    lastMs,
    occurrences: retries.length,
  })
  const records = retries.map(it => ({ topic, partition: it.partition, offset: it.offset }))
  return { ...draft, about: { kind: 'clients', keys: clients.map(it => it.key), records } }
}
