// Turns the errors that the brokers returned to clients into drafts of findings.
// By default, the text comes from the error table (`adviceFor`), which has a general cause and fix for each error code. A
// "refinement" looks at the client's other activity to name a more specific cause, or to dismiss the error as harmless.
// Example: PRODUCER_FENCED becomes "Two producers have the same transactional id" if another producer has claimed that id, and "A
// transaction timed out" if none has.
import { groupedBy } from '../../../../broker-core/kafka/base/grouped-by.ts'
import type { KafkaErrorName } from '../../../../broker-core/kafka/model/kafka-errors.ts'
import { knownApis } from '../../../../broker-core/kafka/protocol/registry.ts'
import type { ClientError } from '../../../../broker-core/traffic/client-errors.ts'
import { formatBytes, formatDuration } from '../../../shared/text/numbers.ts'
import { isStreamsThreadClient } from '../../applications/client-ids.ts'
import { adviceFor } from '../error-table.ts'
import type { Draft } from '../finding.ts'
import { Harm } from '../harm.ts'
import { clientName, identifyLibrary, libraryText } from '../libraries.ts'
import * as settings from '../library-settings.ts'
import { asSentence, distinct, formatSeconds, formatTimes, joinSentences, nameOrCount } from '../wording.ts'
import {
  type Check,
  type ClientContext,
  type ClientDraft,
  clientDraft,
  raiseLimit,
  rowsOfClient,
  rowsOfGroup,
  rowsOfTransactionalId,
  sumCounts,
  toOccurrences,
} from './client-context.ts'
import { formatList } from '../../../shared/text/lists.ts'
import { changeTopologyFix } from './streams-groups.ts'
import { findExpiredTimeoutMs, findSuccessors } from './producer-fencing.ts'

/** A retriable error is reported once it has recurred for this long. */
const recurringMs = 5_000
/** It is no longer reported once it has not occurred for this long. */
const stillRecurringMs = 15_000
/** Kafka Streams recovers from a transaction timeout, so it is only reported after errors in this many different seconds. */
const streamsTimeoutsMin = 3
/** A client that disconnects after fewer failed attempts does not count as having given up. */
const attemptsMin = 3
/** A client has given up only if its last request came within this time of the error. */
const givenUpWithinMs = 5_000

/** A more specific cause than the error table can give. `sentence` gets the name, or the number, of the affected clients. */
interface SpecificCause extends Pick<ClientDraft, 'id' | 'settings'> {
  sentence(clientNames: string): string
  readonly cause?: string
  readonly fix?: string
  /** Errors with the same id and subject become one finding. By default, the subject is the topic and the group. */
  readonly subject?: string
  /** Clients that cause the error without receiving it. */
  readonly causingClients?: readonly { readonly client: string }[]
  /** Reports a retriable error at its first occurrence. */
  readonly isReportedAtOnce?: boolean
  /** Keeps the finding a risk however long the error persists, with this harmless explanation. */
  readonly harmless?: string
}

/** Returns undefined if the table's cause applies, and `harmless` if the error is expected in this situation. */
type Refinement = (error: ClientError, context: ClientContext) => SpecificCause | 'harmless' | undefined

/** Reports the errors that clients received. Each cause becomes one finding, which lists all affected clients. */
export const receivedErrors: Check = context => {
  const reportedErrors = context.activity.errors.flatMap(error => {
    const specificCause = refinements[error.error]?.(error, context)
    if (specificCause === 'harmless' || !isWorthReporting(error, specificCause, context)) return []
    const subject = specificCause?.subject ?? [error.topic, error.groupId]
    return { error, specificCause, key: JSON.stringify([specificCause?.id ?? error.error, subject]) }
  })
  const drafts = [...groupedBy(reportedErrors, it => it.key)].map(([key, withSameCause]) => {
    const errors = withSameCause.map(it => it.error).sort((one, other) => other.count.total - one.count.total)
    return describeErrors(context, key, errors, withSameCause[0]?.specificCause)
  })
  // Later errors are often consequences of the first.
  return drafts.sort((one, other) => (one.sinceMs ?? 0) - (other.sinceMs ?? 0))
}

/** Clients recover from most errors by retrying, so an error is reported only if it does harm or does not go away. */
function isWorthReporting(error: ClientError, specificCause: SpecificCause | undefined, context: ClientContext): boolean {
  const isRoutine = specificCause === undefined && adviceFor(error.error).errorClass === 'routine'
  if (isRoutine || error.count.total === 0) return false
  if (specificCause?.isReportedAtOnce === true || Harm.fromError(error) !== undefined) return true
  return isRecurring(error, context) || hasGivenUp(error, context)
}

function isRecurring({ isOngoing, count, persistedMs }: ClientError, { activity }: ClientContext): boolean {
  const isRecent = activity.asOfMs - count.lastMs < stillRecurringMs
  return isOngoing && isRecent && persistedMs >= recurringMs
}

/** Whether the client retried for a while, never succeeded, and then disconnected. */
function hasGivenUp(error: ClientError, { clientOf }: ClientContext): boolean {
  const { connections, lastMs } = clientOf(error)
  const hasRetried = error.count.total >= attemptsMin && (error.persistedMs >= recurringMs || error.api === 'Metadata')
  const hasDisconnectedAfterError = connections === 0 && Math.abs(lastMs - error.count.lastMs) < givenUpWithinMs
  return error.isOngoing && hasRetried && hasDisconnectedAfterError
}

function describeErrors(
  context: ClientContext,
  key: string,
  errors: readonly ClientError[],
  specificCause?: SpecificCause,
): Draft {
  const { api, error, message } = errors[0] as ClientError
  const advice = adviceFor(error)
  const clients = [...new Set([...errors, ...(specificCause?.causingClients ?? [])].map(it => context.clientOf(it)))]
  const clientNames = nameOrCount(distinct(clients.map(clientName)), 'client')
  const count = sumCounts(errors, it => it.count)
  const topics = distinct(errors.map(it => it.topic))
  const groups = distinct(errors.map(it => it.groupId))
  const targets = [...topics, ...groups].map(quoteIfOdd)
  const targetText = targets.length === 0 ? '' : ` for ${formatList(targets)}`
  const apis = formatList(distinct(errors.map(it => it.api)))
  const errorNames = formatList(distinct(errors.map(it => it.error)))
  const persistedMs = errors.reduce((longest, it) => Math.max(longest, it.persistedMs), 0)
  const durationText = persistedMs < recurringMs ? '' : `, for ${formatSeconds(persistedMs)}`
  const hasInformativeMessage = specificCause === undefined && message !== null && message !== advice.cause
  return clientDraft(clients, {
    id: specificCause?.id ?? 'request-rejected',
    sharedCause: key,
    role: 'error',
    harm: specificCause?.harmless === undefined ? errors.map(it => Harm.fromError(it)).find(it => it !== undefined) : undefined,
    harmless:
      specificCause?.harmless ?? 'This is harmless if it ends soon, for example when a broker or a topic becomes available.',
    sentence: specificCause?.sentence(clientNames) ?? `${api} fails with ${error} for ${clientNames}.`,
    evidence: joinSentences(
      `${apis}${targetText} failed ${formatTimes(count.total)} with ${errorNames}${durationText}.`,
      specificCause?.cause ?? advice.cause,
      hasInformativeMessage && `The broker said: ${asSentence(message)}`,
    ),
    cure: specificCause?.fix ?? advice.fix,
    settings: specificCause?.settings ?? {},
    error: { api, name: error, count: count.total },
    topics,
    groups,
    ...toOccurrences(count),
  })
}

/** Quotes a name with unusual characters, so that a stray space becomes visible. That is often the reason for the error. */
const quoteIfOdd = (name: string): string => (/^[\w.-]+$/.test(name) ? name : JSON.stringify(name))

const refineTooLarge: Refinement = (error, { clientOf }) => {
  const { batch, topic } = error
  if (batch === null) return undefined
  if (batch.records === 1)
    return {
      id: 'record-too-large',
      sentence: clientNames => `Records from ${clientNames} are too large for ${topic}.`,
      cause: `One record had ${formatBytes(batch.sizeBytes)}.`,
      fix: `Send smaller records, or raise max.message.bytes of the topic to at least ${batch.sizeBytes}.`,
    }
  // Only the libraries in `smallerBatches` fail on an oversized batch. The others split it and send the parts.
  const library = identifyLibrary(clientOf(error))?.library
  if (library === undefined || settings.smallerBatches[library] === undefined) return 'harmless'
  return {
    id: 'batch-too-large',
    sentence: clientNames => `Batches from ${clientNames} are too large for ${topic}.`,
    cause: `One batch had ${formatBytes(batch.sizeBytes)}. ${library} does not split such a batch, so all its records fail.`,
    fix: 'Keep the batches within max.message.bytes of the topic, or raise that limit.',
    settings: settings.smallerBatches,
  }
}

const adminApi = /^(?:Describe|Delete|Create)|Alter/

/**
 * Reports a missing topic only if the client has never used it. Admin clients probe for topics on purpose, and a producer keeps
 * requesting the metadata of a deleted topic for minutes.
 */
const refineUnknownTopic: Refinement = (error, context) => {
  const { api, client, topic } = error
  const { activity, topics } = context
  if (api !== 'Metadata') return adminApi.test(api) ? 'harmless' : undefined
  const usedTopics = [...rowsOfClient(activity.produced, client), ...rowsOfClient(activity.consumed, client)]
  if (topic === null || topics.has(topic) || usedTopics.some(it => it.topic === topic)) return 'harmless'
  const sentence = (clientNames: string) => `Topic ${topic} does not exist, but is requested by ${clientNames}.`
  // The sentence says it all, so the empty `cause` replaces the one from the error table.
  if (!isWaitingConsumer(error, context)) return { id: 'unknown-topic', sentence, cause: '' }
  const harmless = 'This is harmless if the consumer is waiting for the topic to be created.'
  return { id: 'unknown-topic', subject: `consumers of ${topic}`, sentence, cause: '', harmless }
}

/**
 * Whether the client is a consumer that is waiting for the topic. librdkafka doesn't join before one of its topics exists, so a
 * client that has looked up a coordinator also counts, unless it is a transactional producer.
 */
function isWaitingConsumer(error: ClientError, { activity, clientOf }: ClientContext): boolean {
  const hasUsed = (api: string) => clientOf(error).apis.some(it => it.api === api)
  const isSubscribed = rowsOfClient(activity.members, error.client).some(it => it.topics?.includes(error.topic ?? ''))
  return isSubscribed || (hasUsed('FindCoordinator') && rowsOfClient(activity.transactionalIds, error.client).length === 0)
}

/** Detects SASL on a listener without it. A client with a user is excluded: it gets this error if it authenticates again too soon. */
const refineSaslState: Refinement = ({ api, identity }) => {
  if (api !== 'SaslHandshake' || identity.user !== '') return undefined
  return {
    id: 'request-rejected',
    subject: 'no SASL',
    sentence: clientNames => `The listener has no SASL, but gets SASL handshakes from ${clientNames}.`,
    cause: 'This port does not authenticate its clients, so the user and password were never checked.',
    fix: "Remove the client's SASL settings (security.protocol=PLAINTEXT or SSL), or connect to the port of a SASL listener.",
  }
}

const refineUnsupportedVersion: Refinement = (error, { clientOf }) => {
  const { api, version } = error
  const oldestSupported = knownApis.find(it => it.name === api)?.versions[0] ?? 0
  if (version >= oldestSupported) return undefined
  // ZooKeeper's connect request begins with zeros, which read as Produce version 0 without a client id.
  const mayBeZooKeeperClient =
    api === 'Produce' && version === 0 && error.identity.clientId === '' && clientOf(error).apis.length === 1
  if (mayBeZooKeeperClient)
    return {
      id: 'old-api-version',
      subject: error.client,
      sentence: clientNames => `A ZooKeeper client or a very old producer is connecting: ${clientNames}.`,
      cause: 'Kafka 4 supports neither, and closes the connection.',
      fix: 'Use a client that connects with bootstrap.servers instead of a ZooKeeper address.',
    }
  return {
    id: 'old-api-version',
    subject: error.client,
    sentence: clientNames => `${clientNames} sends requests that Kafka 4 no longer supports.`,
    cause: `The broker closes the connection after ${api} version ${version} (${libraryText(clientOf(error))}).`,
    settings: settings.negotiatedVersions,
  }
}

/** Only the message tells a changed topology from a malformed request. Our brokers and Apache Kafka word it differently. */
const changedTopologyMessage = /^The topology differs|^Topology updates/

const refineInvalidRequest: Refinement = ({ api, groupId, message }) => {
  if (api !== 'StreamsGroupHeartbeat' || !changedTopologyMessage.test(message ?? '')) return undefined
  return {
    id: 'request-rejected',
    subject: `topology of ${groupId}`,
    sentence: () => `${groupId} rejects an instance whose topology has changed.`,
    cause: 'A streams group keeps its first topology, even while it is empty. Instances with that topology keep running.',
    fix: changeTopologyFix,
  }
}

const describeOtherProtocol = (groupId: string | null): SpecificCause => ({
  id: 'request-rejected',
  subject: `protocol of ${groupId}`,
  isReportedAtOnce: true,
  sentence: () => `${groupId} rejects a client that uses another group protocol.`,
  cause:
    'The group belongs to a different protocol. Kafka Streams cannot switch between classic and streams in a rolling restart.',
  harmless: 'This is harmless if it is restarted after all other members have left.',
  fix: 'To switch group.protocol, stop all instances and wait until the group is empty. If they are different applications, give each its own group id.',
})

/** A heartbeat gets GROUP_ID_NOT_FOUND from a group of another type. Other requests get it routinely, if the group does not exist. */
const refineGroupNotFound: Refinement = ({ api, groupId, message }) =>
  api.endsWith('GroupHeartbeat') && / is not a \w+ group/.test(message ?? '') ? describeOtherProtocol(groupId) : undefined

const refineInconsistentProtocol: Refinement = ({ assignors, count, groupId }, { activity }) => {
  if (assignors.length === 0) return undefined
  const membersAtError = rowsOfGroup(activity.members, groupId).filter(
    it => it.firstMs <= count.lastMs && (it.end === null || it.end.atMs >= count.lastMs),
  )
  if (membersAtError.some(it => it.protocol === 'streams')) return describeOtherProtocol(groupId)
  const members = membersAtError.filter(it => it.assignors.length > 0)
  const commonAssignors = (members[0]?.assignors ?? []).filter(name => members.every(it => it.assignors.includes(name)))
  return {
    id: 'no-common-assignor',
    sentence: clientNames => `${clientNames} cannot join ${groupId}: there is no common assignor.`,
    cause: `The consumer offers ${formatList(assignors)}${commonAssignors.length === 0 ? '' : `, and the members ${formatList(commonAssignors)}`}.`,
    settings: settings.assignor(commonAssignors.find(name => !assignors.includes(name)) ?? ''),
  }
}

const refineFencedInstance: Refinement = ({ groupId, instanceId }, { activity }) => ({
  id: 'shared-instance-id',
  subject: `${groupId} ${instanceId}`,
  sentence: () => `Two consumers of ${groupId} have the same group.instance.id.`,
  cause: `Both use ${instanceId ?? 'the same id'}, so only one of them can be a member at a time.`,
  causingClients: rowsOfGroup(activity.members, groupId).filter(it => instanceId !== null && it.instanceId === instanceId),
})

/** An eviction, for a late poll or for missed heartbeats, has its own finding, which also names the reason. */
function wasEvicted(activity: ClientContext['activity'], client: string, groupId: string | null): boolean {
  const counts = rowsOfClient(activity.groupIncidents, client).find(it => it.groupId === groupId)?.counts
  return counts !== undefined && counts.latePolls.total + counts.silences.total + counts.absences.total > 0
}

const refineUnknownMember: Refinement = ({ api, client, count, groupId, isMember }, { activity }) => {
  if (wasEvicted(activity, client, groupId)) return 'harmless'
  if (api !== 'OffsetCommit' || isMember) return undefined
  // An offset reset tool is rejected in the same way, but fetches nothing.
  if (rowsOfClient(activity.consumed, client).length === 0) return 'harmless'
  // A member's last commit after leaving is rejected too, but only briefly.
  const wasMember = rowsOfGroup(activity.members, groupId).some(it => it.client === client)
  const isBrief = count.total <= 2 || count.seconds < 2
  if (wasMember && isBrief) return undefined
  return {
    id: 'assign-and-subscribe',
    isReportedAtOnce: true,
    sentence: clientNames => `Commits from ${clientNames} are rejected: not a member of ${groupId}.`,
    cause: 'The consumer assigns its own partitions, while others subscribe with the same group id. Its progress is not saved.',
    fix: 'Give the consumer its own group id, and set the offsets of that group before it starts.',
  }
}

/** The coordinator fences a producer only if another one takes its transactional id, or if its transaction times out. */
const refineFencedProducer: Refinement = ({ error, transactionalId, count, identity }, { activity }) => {
  // A producer that is only idempotent bumps its epoch and retries.
  if (transactionalId === null) return error === 'INVALID_PRODUCER_EPOCH' ? 'harmless' : undefined
  const rows = rowsOfTransactionalId(activity.transactionalIds, transactionalId)
  const successors = findSuccessors(rows)
  if (successors.length > 0)
    return {
      id: 'shared-transactional-id',
      subject: transactionalId,
      sentence: () => `Two producers have the same transactional id, ${transactionalId}.`,
      cause: "One took the id over while the other was still running, so the other's transaction was rejected.",
      fix: 'Give each instance its own id, which it keeps across restarts. If one instance replaces another, stop the old one first.',
      settings: settings.uniqueTransactionalId,
      causingClients: successors,
    }
  // A long rebalance outlasts the 10 s transactions of Kafka Streams, which then recovers by design.
  if (isStreamsThreadClient(identity.clientId) && count.seconds < streamsTimeoutsMin) return 'harmless'
  const timeoutMs = findExpiredTimeoutMs(rows, count.lastMs)
  if (timeoutMs === undefined) return undefined
  return {
    id: 'transaction-timeout',
    subject: transactionalId,
    sentence: clientNames => `A transaction of ${clientNames} timed out and was aborted.`,
    cause: `No other producer took over ${transactionalId}, and its transactions may last ${formatDuration(timeoutMs)} (transaction.timeout.ms).`,
    fix: 'Do less work in each transaction, or raise its timeout. Consumers with read_committed wait for as long as it is open.',
    settings: settings.transactionTimeout(raiseLimit(timeoutMs)),
  }
}

const refinements: Partial<Readonly<Record<KafkaErrorName, Refinement>>> = {
  MESSAGE_TOO_LARGE: refineTooLarge,
  UNKNOWN_TOPIC_OR_PARTITION: refineUnknownTopic,
  UNSUPPORTED_VERSION: refineUnsupportedVersion,
  ILLEGAL_SASL_STATE: refineSaslState,
  INVALID_REQUEST: refineInvalidRequest,
  GROUP_ID_NOT_FOUND: refineGroupNotFound,
  INCONSISTENT_GROUP_PROTOCOL: refineInconsistentProtocol,
  FENCED_INSTANCE_ID: refineFencedInstance,
  UNRELEASED_INSTANCE_ID: refineFencedInstance,
  UNKNOWN_MEMBER_ID: refineUnknownMember,
  ILLEGAL_GENERATION: refineUnknownMember,
  PRODUCER_FENCED: refineFencedProducer,
  INVALID_PRODUCER_EPOCH: refineFencedProducer,
  INVALID_TXN_STATE: refineFencedProducer,
}
