// Converts what the local brokers log (a `HostEvent`, with a name and untyped fields) to reports for the cluster's timeline.
// A report's `similar` says how a burst of events with the same key is combined into one, such as "12 new controllers".
// An ongoing event, such as a broker being down, is reported twice: first with a name (`span`), and at its end with that name as
// `endedSpan`. The second report's `ending` is appended to the event's text.
import { plural } from '../../shared/text/numbers.ts'
import { toBrokerNotice } from '../../local-cluster/brokers/broker-notice.ts'
import type { HostEvent } from '../../local-cluster/host-events.ts'
import type { TimelineKind } from '../../contract/views/timeline.ts'
import { rebalanceReport } from './group-events.ts'
import {
  newEvent,
  type EventEnd,
  type ReportedEvent,
  type NewEvent,
  timesText,
  neverCombined,
  type TimelineReport,
} from './reported-event.ts'
import { bytesText, durationText } from '../../shared/text/amounts.ts'
import { refusalReason } from '../../local-cluster/security/secured-properties.ts'

/** Reports an authentication or authorization failure. The text says who was denied what, and the reason says why. */
export function fromRefusal({ event, fields, atMs, brokerId }: HostEvent): ReportedEvent {
  const { text, reason } = event === 'access.refused' ? describeDenial(fields) : describeAuthenticationFailure(fields)
  const topic = String(fields['resourceType']).toLowerCase() === 'topic' ? String(fields['resource']) : null
  return {
    event: newEvent('broker', text, { isAccess: true, atMs, brokerId, level: 'warning', reason, topic }),
    // The key omits the full reason, whose client port differs with every attempt.
    similar: { key: `${text} ${fields['reason']}`, text: count => `${text} (${timesText(count)})` },
  }
}

const describeDenial = ({ client, clientId, operation, resource, resourceType, user }: HostEvent['fields']) => ({
  text: `${user} was denied ${operation} on the ${String(resourceType).toLowerCase()} ${resource}`,
  reason: `the ACLs do not allow it (${clientId ? `client ${clientId} ` : ''}at ${client})`,
})

const describeAuthenticationFailure = ({ client, clientId, listener, reason, user }: HostEvent['fields']) => ({
  text: `${user || (clientId ? `Client ${clientId}` : 'A client')} failed to authenticate`,
  reason: `${refusalReason(String(listener), String(reason))} (at ${client}, on listener ${listener})`,
})

export const faultSpanPrefix = 'fault '

/** A fault is one event, from its beginning to its end. */
function fromFault({ fields: { id, sentence, broker, hasEnded, hits, isAccess }, atMs }: HostEvent): TimelineReport {
  const span = `${faultSpanPrefix}${id}`
  if (hasEnded === true) return { endedSpan: span, atMs, ending: hits === undefined ? '' : ` (${plural(Number(hits), 'hit')})` }
  const details = { atMs, isOpen: true, level: 'warning', brokerId: broker === undefined ? null : Number(broker) } as const
  const event = newEvent(
    'broker',
    `Fault: ${String(sentence).replace(/\.$/, '')}`,
    isAccess === true ? { ...details, isAccess } : details,
  )
  return { event, similar: neverCombined, span }
}

function fromReplacement({ fields, atMs }: HostEvent): ReportedEvent {
  const text = String(fields['summary']).replace(/^the/, 'The')
  const reason = 'the previous timeline and lag history were discarded'
  return makeCombinable(newEvent('cluster', text, { atMs, reason }), 'replacements')
}

/** The last deletion or compaction is remembered for at most this many partitions. */
const partitionsMax = 10_000

export const clusterOffSpan = 'cluster off'
const downSpan = (brokerId: number): string => `down ${brokerId}`

/** Converts the local brokers' log events and state changes to timeline events. */
export function createBrokerEventReader(): (event: HostEvent) => TimelineReport[] {
  const readBrokerState = trackBrokerStates()
  const readControllerChange = trackController()
  const isFirstReplica = deduplicateReplicaWork()
  return event => {
    const { fields } = event
    const partition = parsePartitionName(fields['partition'])
    switch (event.event) {
      case 'host.broker-state':
        // This reports nothing, but tells the controller's tracker which brokers are running.
        readControllerChange(event)
        return readBrokerState(event)
      case 'broker.controlled-shutdown':
      case 'broker.stopped':
        return readBrokerState(event)
      // Ignored, because the failure is also reported as a change of the broker's state.
      case 'broker.failed':
        return []
      case 'controller.active':
        return readControllerChange(event)
      case 'log.recovered':
        return [fromRecovery(event, partition)]
      case 'log.compacted':
        return isFirstReplica(event, Number(fields['firstDirtyOffset'])) ? [fromCompaction(event, partition)] : []
      case 'log.segments-deleted':
        return isFirstReplica(event, Number(fields['upToOffset'])) ? [fromSegmentDeletion(event, partition)] : []
      case 'coordinator.rebalanced':
        return [fromRebalance(event)]
      case 'transaction.lasts':
        return [fromLastingTransaction(event)]
      case 'transaction.ended':
        return [fromEndedTransaction(event)]
      case 'transaction.counted':
        return fromTransactionCounts(event)
      case 'access.refused':
      case 'sign-in.refused':
        return [fromRefusal(event)]
      case 'host.replaced':
        return [fromReplacement(event)]
      case 'host.fault':
        return [fromFault(event)]
      default:
        return fromProblem(event, partition)
    }
  }
}

/** Makes an event combinable. The combined text is a count followed by `pluralNoun`, such as `12 new controllers`. */
const makeCombinable = (event: NewEvent, pluralNoun: string): ReportedEvent => ({
  event,
  similar: { key: `${pluralNoun} ${event.reason}`, text: count => `${count.toLocaleString('en-US')} ${pluralNoun}` },
})

/** Reports new controllers, and what happened to the previous one. */
function trackController(): (event: HostEvent) => ReportedEvent[] {
  const running = new Set<number>()
  let controllerId: number | undefined
  return ({ event, brokerId, atMs, fields }) => {
    if (event === 'host.broker-state') {
      if (fields['state'] === 'running') running.add(brokerId)
      else running.delete(brokerId)
      return []
    }
    const previousControllerId = controllerId
    controllerId = brokerId
    if (previousControllerId === undefined || previousControllerId === brokerId)
      return [
        makeCombinable(newEvent('cluster', `Broker ${brokerId} became the controller`, { atMs, brokerId }), 'new controllers'),
      ]
    const reason = running.has(previousControllerId)
      ? `broker ${previousControllerId} did not respond in time`
      : `broker ${previousControllerId} went down`
    const text = `The controller moved from broker ${previousControllerId} to ${brokerId}`
    return [makeCombinable(newEvent('cluster', text, { atMs, brokerId, reason }), 'controller changes')]
  }
}

/** Reports when each broker went down, why, and when it came back. */
function trackBrokerStates(): (event: HostEvent) => TimelineReport[] {
  // The brokers that were told to stop, and how far each has logged its shutdown. One that never logs the end was killed.
  const stopping = new Map<number, { readonly sinceMs: number; shutdown?: 'begun' | 'completed' }>()
  return ({ event, brokerId, atMs, fields }) => {
    const stop = stopping.get(brokerId)
    if (event !== 'host.broker-state') {
      if (stop !== undefined) stop.shutdown = event === 'broker.stopped' ? 'completed' : 'begun'
      return []
    }
    const state = String(fields['state'])
    if (state === 'stopping') stopping.set(brokerId, { sinceMs: atMs })
    if (state === 'running')
      return [
        { endedSpan: clusterOffSpan, atMs },
        { endedSpan: downSpan(brokerId), atMs, ending: ' and started again' },
      ]
    const reportDown = (how: string, details: Partial<NewEvent>): ReportedEvent[] => {
      stopping.delete(brokerId)
      const event = newEvent('broker', `Broker ${brokerId} ${how}`, {
        atMs,
        isOpen: true,
        brokerId,
        level: 'warning',
        ...details,
      })
      // An ongoing event is never combined, so it needs no plural.
      return [{ ...makeCombinable(event, ''), span: downSpan(brokerId) }]
    }
    if (state === 'failed') return reportDown('failed', { level: 'error', reason: String(fields['failure'] ?? '') || null })
    if (state !== 'stopped' || stop === undefined) return []
    if (stop.shutdown === 'completed') return reportDown('was stopped', { atMs: stop.sinceMs })
    return reportDown('was killed', { atMs: stop.sinceMs, reason: stop.shutdown === 'begun' ? 'it took too long to stop' : null })
  }
}

/**
 * Each replica compacts and deletes segments on its own, but only the first to do so is reported. The returned function is false if
 * another broker has already reached the offset.
 */
function deduplicateReplicaWork(): (event: HostEvent, upToOffset: number) => boolean {
  const reachedOffsets = new Map<string, number>()
  return ({ event, fields }, upToOffset) => {
    const key = `${event} ${fields['partition']}`
    const before = reachedOffsets.get(key) ?? -1
    // Reinserting the key keeps the map in order of last use, so that the oldest entry can be evicted.
    reachedOffsets.delete(key)
    reachedOffsets.set(key, Math.max(before, upToOffset))
    if (reachedOffsets.size > partitionsMax) reachedOffsets.delete(reachedOffsets.keys().next().value ?? '')
    return upToOffset > before
  }
}

interface Partition {
  readonly topic: string | null
  readonly partition: number | null
}

/** Parses a name such as `orders-3`. */
function parsePartitionName(name: HostEvent['fields'][string]): Partition {
  const match = /^(.+)-(\d+)$/.exec(String(name ?? ''))
  return match === null ? { topic: null, partition: null } : { topic: match[1] as string, partition: Number(match[2]) }
}

function fromRecovery({ fields, atMs, brokerId }: HostEvent, topicPartition: Partition): ReportedEvent {
  const tookMs = Number(fields['tookMs'])
  const text = `${fields['partition']}: broker ${brokerId} checked ${bytesText(Number(fields['bytes']))} of records`
  const details = { atMs: atMs - tookMs, untilMs: atMs, brokerId, reason: 'it was not shut down cleanly', ...topicPartition }
  const combinedText = (count: number) => `Broker ${brokerId} recovered ${plural(count, 'log')}`
  return { event: newEvent('disk', text, details), similar: { key: `recovered ${brokerId}`, text: combinedText, always: true } }
}

function fromCompaction({ fields, atMs, brokerId }: HostEvent, topicPartition: Partition): ReportedEvent {
  const before = Number(fields['bytesBefore'])
  const after = Number(fields['bytesAfter'])
  const tookMs = Number(fields['tookMs'] ?? 0)
  const dirtyPercent = Math.round(Number(fields['dirtyRatio'] ?? 0) * 100)
  const text = `${fields['partition']} was compacted: ${bytesText(before)} → ${bytesText(after)}`
  const reason = `its dirty ratio was ${dirtyPercent}%`
  const event = newEvent('compaction', text, { atMs: atMs - tookMs, untilMs: atMs, brokerId, reason, ...topicPartition })
  return {
    event,
    similar: { key: `compaction ${topicPartition.topic}`, text: n => `${topicPartition.topic} was compacted ${timesText(n)}` },
  }
}

function fromSegmentDeletion({ fields, atMs, brokerId }: HostEvent, topicPartition: Partition): ReportedEvent {
  const segments = Number(fields['segments'])
  const bytes = Number(fields['bytes'])
  const limit = Number(fields['limit'])
  const reasons: Readonly<Record<string, string>> = {
    time: `records were older than retention.ms (${durationText(limit)})`,
    size: `the partition was larger than retention.bytes (${bytesText(limit)})`,
    'deleted-records': 'the records had already been deleted',
  }
  const offset = Number(fields['upToOffset']).toLocaleString('en-US')
  const text = `${fields['partition']}: ${plural(segments, 'segment')} deleted (${bytesText(bytes)}), now starts at offset ${offset}`
  const reason = reasons[String(fields['why'])] ?? null
  const event = newEvent('retention', text, { atMs, brokerId, reason, ...topicPartition, offset: Number(fields['upToOffset']) })
  return {
    event,
    similar: {
      key: `retention ${topicPartition.topic}`,
      text: n => `${topicPartition.topic}: retention deleted segments ${timesText(n)}`,
    },
  }
}

const fromRebalance = ({ fields, atMs }: HostEvent): ReportedEvent =>
  rebalanceReport({
    group: String(fields['group']),
    endMs: atMs,
    tookMs: Number(fields['tookMs']),
    membersBefore: Number(fields['membersBefore']),
    membersAfter: Number(fields['membersAfter']),
    reason: fields['reason'] === undefined ? null : String(fields['reason']),
  })

const kindsOfProblems: readonly (readonly [RegExp, TimelineKind])[] = [
  [/^(log|log-directory|metadata-log|replica-move|replica-directories)\.|corrupt|damaged/, 'disk'],
  [/^transaction\./, 'transaction'],
  [/^(raft|controller)\./, 'cluster'],
]

/** Reports warnings and errors that have no dedicated wording. */
function fromProblem(event: HostEvent, topicPartition: Partition): ReportedEvent[] {
  const isStarting = false
  const notice = toBrokerNotice(event, isStarting)
  if (notice === undefined || notice.level === 'info') return []
  const { atMs, brokerId } = event
  const kind = kindsOfProblems.find(([pattern]) => pattern.test(event.event))?.[1] ?? 'broker'
  const timelineEvent = newEvent(kind, `Broker ${brokerId} ${notice.detail}`, {
    atMs,
    brokerId,
    level: notice.level,
    ...topicPartition,
  })
  const text = (count: number) => `${timelineEvent.text} (${timesText(count)})`
  return [{ event: timelineEvent, similar: { key: `${event.event} ${brokerId}`, text } }]
}

const transactionSpan = (transactionalId: string): string => `transaction ${transactionalId}`

/** Reports a transaction that has been open for long. It is not a warning, because that is normal for a job that commits at checkpoints. */
function fromLastingTransaction({ fields, atMs }: HostEvent): ReportedEvent {
  const transactionalId = String(fields['transactionalId'])
  const startMs = Number(fields['startMs'])
  const openMs = Math.floor((atMs - startMs) / 1_000) * 1_000
  const event = newEvent('transaction', `Transaction of ${transactionalId} open for more than ${durationText(openMs)}`, {
    atMs: startMs,
    isOpen: true,
    transactionalId,
    ...readTopics(fields),
  })
  return { event, similar: neverCombined, span: transactionSpan(transactionalId) }
}

/** A timeline event names a single topic in `topic`, and several in `topics`. */
const readTopics = (fields: HostEvent['fields']): { readonly topic: string | null; readonly topics: readonly string[] } => {
  const topics = String(fields['topics'] ?? '')
    .split(',')
    .filter(topic => topic !== '')
  return { topic: topics.length === 1 ? (topics[0] ?? null) : null, topics: topics.length > 1 ? topics : [] }
}

/** Reports the end of an unusual transaction: it ran for long, timed out, or its producer was fenced. */
function fromEndedTransaction({ fields, atMs }: HostEvent): EventEnd {
  const transactionalId = String(fields['transactionalId'])
  const lastedMs = Number(fields['lastedMs'])
  const outcome = fields['isCommitted'] === true ? 'committed' : 'aborted'
  const why = fields['why']
  const reasons: Readonly<Record<string, string>> = {
    'timed-out': `its producer did not end it within ${durationText(Number(fields['timeoutMs']))}`,
    fenced: 'a new producer with the same transactional id started',
  }
  const reason = reasons[String(why)] ?? null
  const event = newEvent('transaction', `Transaction of ${transactionalId} ${outcome} after ${durationText(lastedMs)}`, {
    atMs: atMs - lastedMs,
    untilMs: atMs,
    level: why === undefined ? 'info' : 'warning',
    reason,
    transactionalId,
    ...readTopics(fields),
  })
  const text = (count: number) => `${plural(count, 'unusual transaction')} of ${transactionalId}`
  const ending = `, then ${outcome}${reason === null ? '' : `: ${reason}`}`
  // If the transaction was not reported while it was open, there is no event to end, and this one is added instead.
  const fallbackReport = { event, similar: { key: `transaction ${transactionalId} ${why}`, text } }
  return { endedSpan: transactionSpan(transactionalId), atMs, ending, level: event.level, fallbackReport }
}

/** Reports ordinary short transactions as one event whose count grows. */
function fromTransactionCounts({ fields }: HostEvent): ReportedEvent[] {
  const name = String(fields['transactionalId'])
  const transactionalId = name === '' ? null : name
  return (['committed', 'aborted'] as const).flatMap(outcome => {
    const count = Number(fields[outcome])
    if (count === 0) return []
    const text = (total: number) => `${transactionalId ?? 'Other producers'} ${outcome} ${plural(total, 'transaction')}`
    const details = { atMs: Number(fields['fromMs']), untilMs: Number(fields['toMs']), transactionalId, count }
    return [{ event: newEvent('transaction', text(count), details), similar: { key: `${outcome} ${name}`, text, always: true } }]
  })
}
