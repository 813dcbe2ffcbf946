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
  const { text, reason } = event === 'access.refused' ? lacksPermission(fields) : authenticationFailed(fields)
  const topic = String(fields['resourceType']).toLowerCase() === 'topic' ? String(fields['resource']) : null
  return {
    event: newEvent('broker', text, { isAccess: true, atMs, brokerId, level: 'warning', reason, topic }),
    // The key omits the full reason, whose client port differs with every attempt.
    similar: { key: `${text} ${fields['reason']}`, text: count => `${text} (${timesText(count)})` },
  }
}

const lacksPermission = ({ client, clientId, operation, resource, resourceType, user }: HostEvent['fields']) => ({
  text: `${user} was denied ${operation} on the ${String(resourceType).toLowerCase()} ${resource}`,
  reason: `the ACLs do not allow it (${clientId ? `client ${clientId} ` : ''}at ${client})`,
})

const authenticationFailed = ({ client, clientId, listener, reason, user }: HostEvent['fields']) => ({
  text: `${user || (clientId ? `Client ${clientId}` : 'A client')} failed to authenticate`,
  reason: `${refusalReason(String(listener), String(reason))} (at ${client}, on listener ${listener})`,
})

export const faultSpanPrefix = 'fault '

/** A fault is one event, from its beginning to its end. */
function fromFault({ fields: { id, sentence, broker, hasEnded, hits, isAccess }, atMs }: HostEvent): TimelineReport {
  const span = `${faultSpanPrefix}${id}`
  if (hasEnded === true) return { endedSpan: span, atMs, ending: hits === undefined ? '' : ` (${plural(Number(hits), 'hit')})` }
  const about = { atMs, isOpen: true, level: 'warning', brokerId: broker === undefined ? null : Number(broker) } as const
  const event = newEvent(
    'broker',
    `Fault: ${String(sentence).replace(/\.$/, '')}`,
    isAccess === true ? { ...about, isAccess } : about,
  )
  return { event, similar: neverCombined, span }
}

function fromReplacement({ fields, atMs }: HostEvent): ReportedEvent {
  const text = String(fields['summary']).replace(/^the/, 'The')
  const reason = 'the previous timeline and lag history were discarded'
  return similar(newEvent('cluster', text, { atMs, reason }), 'replacements')
}

/** Partitions whose last deletion or compaction is remembered. */
const partitionsMax = 10_000

export const clusterOffSpan = 'cluster off'
const downSpan = (brokerId: number): string => `down ${brokerId}`

/** Converts the local brokers' log events and state changes to timeline events. */
export function createBrokerEventReader(): (event: HostEvent) => TimelineReport[] {
  const lives = trackBrokerStates()
  const controllers = trackController()
  const isNew = deduplicateReplicaWork()
  return event => {
    const { fields } = event
    const topic = topicAndPartition(fields['partition'])
    switch (event.event) {
      case 'host.broker-state':
        controllers(event)
        return lives(event)
      case 'broker.controlled-shutdown':
      case 'broker.stopped':
        return lives(event)
      // Ignored, because the failure is also reported as a change of the broker's state.
      case 'broker.failed':
        return []
      case 'controller.active':
        return controllers(event)
      case 'log.recovered':
        return [recovered(event, topic)]
      case 'log.compacted':
        return isNew(event, Number(fields['firstDirtyOffset'])) ? [compacted(event, topic)] : []
      case 'log.segments-deleted':
        return isNew(event, Number(fields['upToOffset'])) ? [segmentsDeleted(event, topic)] : []
      case 'coordinator.rebalanced':
        return [rebalanced(event)]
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
        return problem(event, topic)
    }
  }
}

/** Makes an event combinable. The combined text is a count followed by `many`, such as `12 new controllers`. */
const similar = (event: NewEvent, many: string): ReportedEvent => ({
  event,
  similar: { key: `${many} ${event.reason}`, text: count => `${count.toLocaleString('en-US')} ${many}` },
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
    const before = controllerId
    controllerId = brokerId
    if (before === undefined || before === brokerId)
      return [similar(newEvent('cluster', `Broker ${brokerId} became the controller`, { atMs, brokerId }), 'new controllers')]
    const reason = running.has(before) ? `broker ${before} did not respond in time` : `broker ${before} went down`
    const text = `The controller moved from broker ${before} to ${brokerId}`
    return [similar(newEvent('cluster', text, { atMs, brokerId, reason }), 'controller changes')]
  }
}

/** Reports when each broker went down, why, and when it came back. */
function trackBrokerStates(): (event: HostEvent) => TimelineReport[] {
  const stopping = new Map<number, { readonly sinceMs: number; said?: 'begins' | 'has stopped' }>()
  return ({ event, brokerId, atMs, fields }) => {
    const stop = stopping.get(brokerId)
    if (event !== 'host.broker-state') {
      if (stop !== undefined) stop.said = event === 'broker.stopped' ? 'has stopped' : 'begins'
      return []
    }
    const state = String(fields['state'])
    if (state === 'stopping') stopping.set(brokerId, { sinceMs: atMs })
    if (state === 'running')
      return [
        { endedSpan: clusterOffSpan, atMs },
        { endedSpan: downSpan(brokerId), atMs, ending: ' and started again' },
      ]
    const down = (how: string, about: Partial<NewEvent>): ReportedEvent[] => {
      stopping.delete(brokerId)
      const event = newEvent('broker', `Broker ${brokerId} ${how}`, { atMs, isOpen: true, brokerId, level: 'warning', ...about })
      return [{ ...similar(event, ''), span: downSpan(brokerId) }]
    }
    if (state === 'failed') return down('failed', { level: 'error', reason: String(fields['failure'] ?? '') || null })
    if (state !== 'stopped' || stop === undefined) return []
    if (stop.said === 'has stopped') return down('was stopped', { atMs: stop.sinceMs })
    return down('was killed', { atMs: stop.sinceMs, reason: stop.said === 'begins' ? 'it took too long to stop' : null })
  }
}

/**
 * Each replica compacts and deletes segments on its own, but only the first to do so is reported. The returned function is false if
 * another broker has already reached the offset.
 */
function deduplicateReplicaWork(): (event: HostEvent, upToOffset: number) => boolean {
  const done = new Map<string, number>()
  return ({ event, fields }, upToOffset) => {
    const key = `${event} ${fields['partition']}`
    const before = done.get(key) ?? -1
    done.delete(key)
    done.set(key, Math.max(before, upToOffset))
    if (done.size > partitionsMax) done.delete(done.keys().next().value ?? '')
    return upToOffset > before
  }
}

interface Partition {
  readonly topic: string | null
  readonly partition: number | null
}

/** Parses a name such as `orders-3`. */
function topicAndPartition(name: HostEvent['fields'][string]): Partition {
  const match = /^(.+)-(\d+)$/.exec(String(name ?? ''))
  return match === null ? { topic: null, partition: null } : { topic: match[1] as string, partition: Number(match[2]) }
}

function recovered({ fields, atMs, brokerId }: HostEvent, at: Partition): ReportedEvent {
  const tookMs = Number(fields['tookMs'])
  const text = `${fields['partition']}: broker ${brokerId} checked ${bytesText(Number(fields['bytes']))} of records`
  const about = { atMs: atMs - tookMs, untilMs: atMs, brokerId, reason: 'it was not shut down cleanly', ...at }
  const many = (count: number) => `Broker ${brokerId} recovered ${plural(count, 'log')}`
  return { event: newEvent('disk', text, about), similar: { key: `recovered ${brokerId}`, text: many, always: true } }
}

function compacted({ fields, atMs, brokerId }: HostEvent, at: Partition): ReportedEvent {
  const before = Number(fields['bytesBefore'])
  const after = Number(fields['bytesAfter'])
  const tookMs = Number(fields['tookMs'] ?? 0)
  const dirty = Math.round(Number(fields['dirtyRatio'] ?? 0) * 100)
  const text = `${fields['partition']} was compacted: ${bytesText(before)} → ${bytesText(after)}`
  const reason = `its dirty ratio was ${dirty}%`
  const event = newEvent('compaction', text, { atMs: atMs - tookMs, untilMs: atMs, brokerId, reason, ...at })
  return { event, similar: { key: `compaction ${at.topic}`, text: n => `${at.topic} was compacted ${timesText(n)}` } }
}

function segmentsDeleted({ fields, atMs, brokerId }: HostEvent, at: Partition): ReportedEvent {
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
  const event = newEvent('retention', text, { atMs, brokerId, reason, ...at, offset: Number(fields['upToOffset']) })
  return {
    event,
    similar: { key: `retention ${at.topic}`, text: n => `${at.topic}: retention deleted segments ${timesText(n)}` },
  }
}

const rebalanced = ({ fields, atMs }: HostEvent): ReportedEvent =>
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
function problem(event: HostEvent, at: Partition): ReportedEvent[] {
  const notice = toBrokerNotice(event, false)
  if (notice === undefined || notice.level === 'info') return []
  const { atMs, brokerId } = event
  const kind = kindsOfProblems.find(([pattern]) => pattern.test(event.event))?.[1] ?? 'broker'
  const happened = newEvent(kind, `Broker ${brokerId} ${notice.detail}`, { atMs, brokerId, level: notice.level, ...at })
  const text = (count: number) => `${happened.text} (${timesText(count)})`
  return [{ event: happened, similar: { key: `${event.event} ${brokerId}`, text } }]
}

const spanOf = (transactionalId: string): string => `transaction ${transactionalId}`

/** A long transaction is normal for a job that commits at checkpoints. Only `isBlocking` decides whether it is a problem. */
function fromLastingTransaction({ fields, atMs }: HostEvent): ReportedEvent {
  const transactionalId = String(fields['transactionalId'])
  const startMs = Number(fields['startMs'])
  const openMs = Math.floor((atMs - startMs) / 1_000) * 1_000
  const event = newEvent('transaction', `Transaction of ${transactionalId} open for more than ${durationText(openMs)}`, {
    atMs: startMs,
    isOpen: true,
    transactionalId,
    ...aboutTopics(fields),
  })
  return { event, similar: neverCombined, span: spanOf(transactionalId) }
}

const aboutTopics = (fields: HostEvent['fields']): { readonly topic: string | null; readonly topics: readonly string[] } => {
  const topics = String(fields['topics'] ?? '')
    .split(',')
    .filter(topic => topic !== '')
  return { topic: topics.length === 1 ? (topics[0] ?? null) : null, topics: topics.length > 1 ? topics : [] }
}

/** Reports the end of an unusual transaction: it ran for long, timed out, or its producer was fenced. */
function fromEndedTransaction({ fields, atMs }: HostEvent): EventEnd {
  const transactionalId = String(fields['transactionalId'])
  const lastedMs = Number(fields['lastedMs'])
  const end = fields['isCommitted'] === true ? 'committed' : 'aborted'
  const why = fields['why']
  const reasons: Readonly<Record<string, string>> = {
    'timed-out': `its producer did not end it within ${durationText(Number(fields['timeoutMs']))}`,
    fenced: 'a new producer with the same transactional id started',
  }
  const reason = reasons[String(why)] ?? null
  const event = newEvent('transaction', `Transaction of ${transactionalId} ${end} after ${durationText(lastedMs)}`, {
    atMs: atMs - lastedMs,
    untilMs: atMs,
    level: why === undefined ? 'info' : 'warning',
    reason,
    transactionalId,
    ...aboutTopics(fields),
  })
  const text = (count: number) => `${plural(count, 'unusual transaction')} of ${transactionalId}`
  const ending = `, then ${end}${reason === null ? '' : `: ${reason}`}`
  const fallbackReport = { event, similar: { key: `transaction ${transactionalId} ${why}`, text } }
  return { endedSpan: spanOf(transactionalId), atMs, ending, level: event.level, fallbackReport }
}

/** Reports ordinary short transactions as one event whose count grows. */
function fromTransactionCounts({ fields }: HostEvent): ReportedEvent[] {
  const name = String(fields['transactionalId'])
  const transactionalId = name === '' ? null : name
  return (['committed', 'aborted'] as const).flatMap(end => {
    const count = Number(fields[end])
    if (count === 0) return []
    const text = (total: number) => `${transactionalId ?? 'Other producers'} ${end} ${plural(total, 'transaction')}`
    const about = { atMs: Number(fields['fromMs']), untilMs: Number(fields['toMs']), transactionalId, count }
    return [{ event: newEvent('transaction', text(count), about), similar: { key: `${end} ${name}`, text, always: true } }]
  })
}
