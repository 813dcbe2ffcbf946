// Turns the errors that the brokers returned to clients into findings for the diagnosis. A "draft" is a finding that has not been ranked
// yet. It is ranked as a problem only if it has `harm`, which is observed damage such as a persistent error. There are three steps:
// 1. Look for a specific cause of each error. Without one, the general cause and fix for its error code are used.
// 2. Drop the errors that are harmless, or that the client has overcome by retrying.
// 3. Create one draft for each cause, which lists all affected clients.
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import type { ClientError } from '../../../broker-core/traffic/client-errors.ts'
import { formatList } from '../../shared/text/lists.ts'
import { adviceFor } from '../error-table.ts'
import type { Draft } from '../finding.ts'
import { Harm } from '../harm.ts'
import { clientName } from '../libraries.ts'
import { asSentence, distinct, formatSeconds, formatTimes, joinSentences, nameOrCount } from '../wording.ts'
import { type Check, type ClientContext, clientDraft, rowsOfClient, sumCounts, toOccurrences } from './client-context.ts'
import { findSpecificCause, isAdminApi, type SpecificCause } from './specific-causes.ts'
import { irreversible, type Recovery } from '../lifetime.ts'
import { findLastRequestMs, findLatest } from './recovery.ts'

/** A retriable error is reported once it has recurred for this long. */
const recurringMs = 5_000
/** A retriable error is no longer reported once it has not occurred for this long. */
const stillRecurringMs = 15_000
/** A client that disconnects after fewer failed attempts does not count as having given up. */
const attemptsMin = 3
/** A client has given up only if its last request came within this time of the error. */
const givenUpWithinMs = 5_000

/**
 * A `ClientError` sums up all occurrences of one error code for one client, API, and topic or group. It `isOngoing` until the request
 * succeeds, and `persistedMs` is the longest time for which it recurred without a success.
 */
export const receivedErrors: Check = context => {
  const reportedErrors = context.activity.errors.flatMap(error => {
    const specificCause = findSpecificCause(error, context)
    if (specificCause === 'harmless' || !isWorthReporting(error, specificCause, context)) return []
    // Errors with the same cause and subject share a key, and become one finding. By default, the subject is the topic and the group.
    const subject = specificCause?.subject ?? [error.topic, error.groupId]
    return { error, specificCause, key: JSON.stringify([specificCause?.id ?? error.error, subject]) }
  })
  const drafts = [...groupedBy(reportedErrors, it => it.key)].map(([key, withSameCause]) => {
    const errors = withSameCause.map(it => it.error).sort((one, other) => other.count.total - one.count.total)
    return describeErrors(context, key, errors, withSameCause[0]?.specificCause)
  })
  // The oldest error comes first, because later ones are often its consequences.
  return drafts.sort((one, other) => (one.sinceMs ?? 0) - (other.sinceMs ?? 0))
}

/** Clients recover from most errors by retrying, so an error is reported only if it does harm or does not go away. */
function isWorthReporting(error: ClientError, specificCause: SpecificCause | undefined, context: ClientContext): boolean {
  // A routine error is a normal step of the protocol, or an ordinary result of an admin request.
  const isRoutine = specificCause === undefined && adviceFor(error.error).errorClass === 'routine'
  if (isRoutine || error.count.total === 0) return false
  if (specificCause?.isReportedAtOnce === true || Harm.fromError(error) !== undefined) return true
  return isRecurring(error, context) || hasGivenUp(error, context)
}

function isRecurring({ isOngoing, count, persistedMs }: ClientError, { activity }: ClientContext): boolean {
  const isRecent = activity.asOfMs - count.lastMs < stillRecurringMs
  return isOngoing && isRecent && persistedMs >= recurringMs
}

/** Whether the client retried, never succeeded, and then disconnected. Retries must have lasted a while, except for Metadata. */
function hasGivenUp(error: ClientError, { clientOf }: ClientContext): boolean {
  const { connections: openConnections, lastMs: lastRequestMs } = clientOf(error)
  const hasRetried = error.count.total >= attemptsMin && (error.persistedMs >= recurringMs || error.api === 'Metadata')
  const hasDisconnectedAfterError = openConnections === 0 && Math.abs(lastRequestMs - error.count.lastMs) < givenUpWithinMs
  return error.isOngoing && hasRetried && hasDisconnectedAfterError
}

/** Creates one draft for errors with the same cause. They are sorted with the most frequent first. */
function describeErrors(
  context: ClientContext,
  causeKey: string,
  errors: readonly ClientError[],
  specificCause?: SpecificCause,
): Draft {
  const { api, error: errorName, message } = errors[0] as ClientError
  const advice = adviceFor(errorName)
  const clients = [...new Set([...errors, ...(specificCause?.causingClients ?? [])].map(it => context.clientOf(it)))]
  const clientNames = nameOrCount(distinct(clients.map(clientName)), 'client')
  const count = sumCounts(errors, it => it.count)
  const topics = distinct(errors.map(it => it.topic))
  const groups = distinct(errors.map(it => it.groupId))
  const hasInformativeMessage = specificCause === undefined && message !== null && message !== advice.cause
  // `harmless` is a sentence that tells the user when the finding can be ignored. If the specific cause has one, the finding is only a
  // risk, however long the error persists.
  const isAtMostRisk = specificCause?.harmless !== undefined
  // A producer's records can time out while it stays connected, and the brokers do not see that.
  const mayHaveFailed = errors.some(it => it.api === 'Produce' || hasGivenUp(it, context))
  // Applications with a default client id look like one client, so only the connections that sent the rejected records count.
  const disconnectsMs = errors.map(it => (hasLostRecords(it) ? it.disconnectedMs : null))
  return clientDraft(clients, {
    id: specificCause?.id ?? 'request-rejected',
    sharedCause: causeKey,
    harm: isAtMostRisk ? undefined : findHarm(errors),
    ...(!mayHaveFailed && { harmless: specificCause?.harmless ?? 'This is harmless if it ends before the client gives up.' }),
    sentence: specificCause?.sentence(clientNames) ?? `${api} fails with ${errorName} for ${clientNames}.`,
    evidence: joinSentences(
      describeFailedRequests(errors, [...topics, ...groups], count.total),
      specificCause?.cause ?? advice.cause,
      hasInformativeMessage && `The broker said: ${asSentence(message)}`,
    ),
    cure: specificCause?.fix ?? advice.fix,
    settings: specificCause?.settings ?? {},
    error: { api, name: errorName, count: count.total },
    topics: distinct([...topics, ...errors.flatMap(it => it.subscribedTopics)]),
    groups,
    ...toOccurrences(count),
    recovery: findRecovery(context, errors, specificCause),
    ...(disconnectsMs.every(it => it !== null) && { goneSinceMs: findLatest(disconnectsMs) }),
  })
}

function findRecovery(context: ClientContext, errors: readonly ClientError[], specificCause?: SpecificCause): Recovery {
  // Nobody retries a failed admin request, so no success will follow it.
  if (errors.every(it => isAdminApi(it.api))) return irreversible
  const endsMs = errors.map(it => (specificCause?.isReportedAtOnce === true ? null : findEndMs(context, it)))
  if (endsMs.every(it => it !== null)) return { kind: 'conclusive', atMs: findLatest(endsMs) }
  const unresolved = errors.filter((_, index) => endsMs[index] === null)
  // Other records get through, but nothing brings back the rejected ones.
  if (unresolved.every(it => hasLostRecords(it) && countAccepted(context, it).lastMs > it.count.lastMs)) return irreversible
  return { kind: 'intermittent', lastSuccessMs: findLatest(unresolved.map(it => findLastSuccessMs(context, it))) }
}

const isFatal = ({ error }: ClientError): boolean => adviceFor(error).errorClass === 'fatal'
const isDenial = ({ error }: ClientError): boolean => error.endsWith('_AUTHORIZATION_FAILED')
const hasLostRecords = (error: ClientError): boolean =>
  error.batch !== null && error.transactionalId === null && isFatal(error) && !isDenial(error)

const countAccepted = ({ activity }: ClientContext, { client, topic }: ClientError) =>
  sumCounts(
    rowsOfClient(activity.produced, client).filter(it => it.topic === topic),
    it => it.counts.records,
  )

/** An accepted record shows a fix only if all earlier attempts had failed, or if the producer has been restarted. */
function findProducerFixMs(context: ClientContext, error: ClientError): number | null {
  const { total, lastMs } = error.count
  const accepted = countAccepted(context, error)
  if (total > 1 && accepted.firstMs > lastMs) return accepted.firstMs
  const connectedMs = rowsOfClient(context.activity.producers, error.client)[0]?.counts.connections.lastMs ?? 0
  const hasRestarted = connectedMs > lastMs && context.clientOf(error).counts.closedByClient.lastMs >= lastMs
  return hasRestarted && accepted.lastMs >= connectedMs ? connectedMs : null
}

/** A success ends a retriable error or a denial. Other fatal errors may depend on the record, or on which instance has sent it. */
function findEndMs(context: ClientContext, error: ClientError): number | null {
  if (hasLostRecords(error)) return findProducerFixMs(context, error)
  if (isFatal(error)) return isDenial(error) ? error.resolvedMs : null
  // A brief streak, as during a leader change, does not reopen the finding about an earlier long one.
  const isBrief = error.streakMs < recurringMs && !hasGivenUp(error, context)
  return error.resolvedMs ?? (isBrief ? error.count.lastMs : null)
}

/** The request may have succeeded at another broker. A new connection counts too, because a fixed application may no longer send it. */
function findLastSuccessMs(context: ClientContext, error: ClientError): number {
  const client = context.clientOf(error)
  const requestMs =
    error.api === 'Produce' && error.topic !== null ? countAccepted(context, error).lastMs : findLastRequestMs(client, error.api)
  return Math.max(error.resolvedMs ?? 0, requestMs, client.connections > 0 ? client.counts.opened.lastMs : 0)
}

const findHarm = (errors: readonly ClientError[]): Harm | undefined =>
  errors.map(it => Harm.fromError(it)).find(it => it !== undefined)

/** For example, "Produce for orders failed 3 times with NOT_ENOUGH_REPLICAS, for 10 s." */
function describeFailedRequests(errors: readonly ClientError[], topicsAndGroups: readonly string[], times: number): string {
  const apis = formatList(distinct(errors.map(it => it.api)))
  const targetText = topicsAndGroups.length === 0 ? '' : ` for ${formatList(topicsAndGroups.map(quoteIfOdd))}`
  const errorNames = formatList(distinct(errors.map(it => it.error)))
  const persistedMs = errors.reduce((longest, it) => Math.max(longest, it.persistedMs), 0)
  const durationText = persistedMs < recurringMs ? '' : `, for ${formatSeconds(persistedMs)}`
  return `${apis}${targetText} failed ${formatTimes(times)} with ${errorNames}${durationText}.`
}

/** Quotes a name with unusual characters, so that a stray space becomes visible. That is often the reason for the error. */
const quoteIfOdd = (name: string): string => (/^[\w.-]+$/.test(name) ? name : JSON.stringify(name))
