// Converts what the local brokers log (a `HostEvent`, with a name and untyped fields) to reports for the cluster's timeline.
// A report has the timeline's `event`, and in `similar` the rule for combining a burst of such events. Events with the same `key` become
// one, whose `text` is something like "12 new controllers". With `always`, that starts with the second event instead of with a burst.
// An ongoing event (`isOpen`), such as a broker being down, is reported twice. The first report gives it a name, as in `span: 'down 2'`.
// The second ends it with `endedSpan: 'down 2'`, and may have an `ending` to append to its text, such as " and started again".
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

/** Reports the beginning or the end of a fault that the user has injected. `hits` counts the requests or writes that it affected. */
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

/** Reports that the cluster's data was replaced, by a reset or by restoring a snapshot. */
function fromReplacement({ fields, atMs }: HostEvent): ReportedEvent {
  const text = String(fields['summary']).replace(/^the/, 'The')
  const reason = 'the previous timeline and lag history were discarded'
  return makeCombinable(newEvent('cluster', text, { atMs, reason }), 'replacements')
}

export const clusterOffSpan = 'cluster off'
const downSpan = (brokerId: number): string => `down ${brokerId}`

/** Converts the local brokers' log events and state changes to timeline events. */
export function createBrokerEventReader(): (event: HostEvent) => TimelineReport[] {
  const brokers = createBrokerTracker()
  const controller = createControllerTracker()
  const isFirstReplica = deduplicateReplicaWork()
  return event => {
    const { fields } = event
    const partition = parsePartitionName(fields['partition'])
    switch (event.event) {
      case 'host.broker-state':
        controller.noteBrokerState(event)
        return brokers.reportStateChange(event)
      case 'broker.controlled-shutdown':
        brokers.noteShutdown(event.brokerId, 'begun')
        return []
      case 'broker.stopped':
        brokers.noteShutdown(event.brokerId, 'completed')
        return []
      // Ignored, because the failure is also reported as a change of the broker's state.
      case 'broker.failed':
        return []
      case 'controller.active':
        return [controller.reportNewController(event)]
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

/** Reports new controllers. It also tracks which brokers are running, to tell what happened to the previous controller. */
function createControllerTracker() {
  const running = new Set<number>()
  let controllerId: number | undefined
  return {
    noteBrokerState({ brokerId, fields }: HostEvent): void {
      if (fields['state'] === 'running') running.add(brokerId)
      else running.delete(brokerId)
    },
    reportNewController({ brokerId, atMs }: HostEvent): ReportedEvent {
      const previousControllerId = controllerId
      controllerId = brokerId
      if (previousControllerId === undefined || previousControllerId === brokerId) {
        const event = newEvent('cluster', `Broker ${brokerId} became the controller`, { atMs, brokerId })
        return makeCombinable(event, 'new controllers')
      }
      const reason = running.has(previousControllerId)
        ? `broker ${previousControllerId} did not respond in time`
        : `broker ${previousControllerId} went down`
      const text = `The controller moved from broker ${previousControllerId} to ${brokerId}`
      return makeCombinable(newEvent('cluster', text, { atMs, brokerId, reason }), 'controller changes')
    },
  }
}

/** How far a broker has logged its shutdown. One that stops without logging the completion was killed. */
type ShutdownProgress = 'begun' | 'completed'

/** Reports when each broker went down, why, and when it came back. */
function createBrokerTracker() {
  // By broker id: when the broker was told to stop, and how far it has got since.
  const stopRequests = new Map<number, { readonly sinceMs: number; shutdown?: ShutdownProgress }>()
  const reportDown = (brokerId: number, how: string, details: Pick<NewEvent, 'atMs'> & Partial<NewEvent>): ReportedEvent[] => {
    stopRequests.delete(brokerId)
    const event = newEvent('broker', `Broker ${brokerId} ${how}`, { isOpen: true, brokerId, level: 'warning', ...details })
    // An ongoing event is never combined.
    const unusedPlural = ''
    return [{ ...makeCombinable(event, unusedPlural), span: downSpan(brokerId) }]
  }
  const reportStopped = (brokerId: number): ReportedEvent[] => {
    const stopRequest = stopRequests.get(brokerId)
    if (stopRequest === undefined) return []
    const { sinceMs: atMs, shutdown } = stopRequest
    if (shutdown === 'completed') return reportDown(brokerId, 'was stopped', { atMs })
    return reportDown(brokerId, 'was killed', { atMs, reason: shutdown === 'begun' ? 'it took too long to stop' : null })
  }
  return {
    noteShutdown(brokerId: number, progress: ShutdownProgress): void {
      const stopRequest = stopRequests.get(brokerId)
      if (stopRequest !== undefined) stopRequest.shutdown = progress
    },
    reportStateChange({ brokerId, atMs, fields }: HostEvent): TimelineReport[] {
      switch (String(fields['state'])) {
        case 'running':
          // This ends the broker's downtime, and also that of the whole cluster if it was off.
          return [
            { endedSpan: clusterOffSpan, atMs },
            { endedSpan: downSpan(brokerId), atMs, ending: ' and started again' },
          ]
        case 'stopping':
          stopRequests.set(brokerId, { sinceMs: atMs })
          return []
        case 'stopped':
          return reportStopped(brokerId)
        case 'failed':
          return reportDown(brokerId, 'failed', { atMs, level: 'error', reason: String(fields['failure'] ?? '') || null })
        default:
          return []
      }
    },
  }
}

/** The last deletion or compaction is remembered for at most this many partitions. */
const partitionsMax = 10_000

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

/** The name of a logged event, such as `raft.majority-lost`, decides under which kind the timeline lists it. */
const kindsOfProblems: readonly (readonly [RegExp, TimelineKind])[] = [
  [/^(log|log-directory|metadata-log|replica-move|replica-directories)\.|corrupt|damaged/, 'disk'],
  [/^transaction\./, 'transaction'],
  [/^(raft|controller)\./, 'cluster'],
]

/** Reports warnings and errors that have no dedicated wording. */
function fromProblem(event: HostEvent, topicPartition: Partition): ReportedEvent[] {
  // A notice is the message that the app shows for a broker's warning. The timeline always uses the wording for a running broker.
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
  // Only set if the coordinator has aborted the transaction.
  const abortCause = fields['why']
  const reasons: Readonly<Record<string, string>> = {
    'timed-out': `its producer did not end it within ${durationText(Number(fields['timeoutMs']))}`,
    fenced: 'a new producer with the same transactional id started',
  }
  const reason = reasons[String(abortCause)] ?? null
  const event = newEvent('transaction', `Transaction of ${transactionalId} ${outcome} after ${durationText(lastedMs)}`, {
    atMs: atMs - lastedMs,
    untilMs: atMs,
    level: abortCause === undefined ? 'info' : 'warning',
    reason,
    transactionalId,
    ...readTopics(fields),
  })
  const text = (count: number) => `${plural(count, 'unusual transaction')} of ${transactionalId}`
  const ending = `, then ${outcome}${reason === null ? '' : `: ${reason}`}`
  // If the transaction was not reported while it was open, there is no event to end, and this one is added instead.
  const fallbackReport = { event, similar: { key: `transaction ${transactionalId} ${abortCause}`, text } }
  return { endedSpan: transactionSpan(transactionalId), atMs, ending, level: event.level, fallbackReport }
}

/** Reports ordinary short transactions as one event whose count grows. */
function fromTransactionCounts({ fields }: HostEvent): ReportedEvent[] {
  // If there are too many transactional ids, the broker counts the rest together under an empty name.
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
