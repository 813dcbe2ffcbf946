// Checks for clients with connection problems. Each check reads the requests that the brokers have observed, and returns draft findings.
// A counter has a `total`, and `seconds`: the number of distinct seconds in which it was incremented.
// A client's Metadata requests are counted as `ofAll` (for all topics), `ofKnown` (for existing ones) or `ofUnknown` (for missing ones).
// `soonAgain` counts those that follow the previous request within three seconds.
import type { ObservedClient } from '../../../broker-core/traffic/clients.ts'
import type { MetadataActivity, RefreshLoop } from '../../../broker-core/traffic/metadata-requests.ts'
import { mergeCounts, perActiveSecond } from '../../../broker-core/traffic/tally.ts'
import { formatList } from '../../shared/text/lists.ts'
import { formatRate, plural } from '../../shared/text/numbers.ts'
import { clientName, identifyLibrary } from '../libraries.ts'
import { notRecovered } from '../lifetime.ts'
import { formatSeconds, formatTimes, joinSentences, nameOrCount } from '../wording.ts'
import { clientDraft, type Check, type ClientContext, rowsOfClient, toOccurrences } from './client-context.ts'
import { findLastRequestMs } from './recovery.ts'

/** Requests that any broker can serve, including the bootstrap broker. */
const bootstrapApis = new Set(['Metadata', 'FindCoordinator', 'InitProducerId', 'SaslHandshake', 'SaslAuthenticate'])
/** Requests must occur in this many distinct seconds to be reported. A script or test that waits for a topic is done sooner. */
const secondsMin = 5

/** Whether the client gets no errors, and yet never sends a request that needs a particular broker. */
const staysAtBootstrap = (client: ObservedClient): boolean =>
  client.counts.errors.total === 0 && client.apis.every(it => bootstrapApis.has(it.api))

const keepsCalling = ({ apis }: ObservedClient, api: string): boolean =>
  apis.some(it => it.api === api && it.count.seconds >= secondsMin)

/**
 * Returns the refresh loop of a Java client. After its first response, that client uses only advertised addresses, so a second request
 * on one connection proves that it can reach one. Other libraries keep using their bootstrap connection.
 */
function findJavaLoop(client: ObservedClient, { loop }: MetadataActivity): RefreshLoop | undefined {
  const isJava = identifyLibrary(client)?.library === 'Java'
  if (!isJava || loop === null || loop.requests < secondsMin) return undefined
  return keepsCalling(client, 'FindCoordinator') ? undefined : loop
}

/** Excludes tools that only list topics and are run repeatedly: they open a connection per request and send nothing else. */
function looksLikeProducerOrConsumer(client: ObservedClient, { counts: { ofKnown } }: MetadataActivity): boolean {
  const { apis, counts } = client
  if (keepsCalling(client, 'FindCoordinator')) return true
  const reusesConnections = ofKnown.total > counts.opened.total * 3
  const isProducer = apis.some(it => it.api === 'InitProducerId')
  return ofKnown.seconds >= secondsMin && (reusesConnections || isProducer)
}

/** Finds clients that keep requesting metadata and get no further, which usually means that `advertised.listeners` is wrong. */
export const onlyMetadata: Check = ({ clientOf, activity }) =>
  activity.metadataRequests.flatMap(row => {
    const client = clientOf(row)
    const { ofUnknown, soonAgain } = row.counts
    const keepsRetrying = soonAgain.seconds >= secondsMin
    const mayBeWaitingForTopic = ofUnknown.total > 0
    if (!keepsRetrying || mayBeWaitingForTopic || findJavaLoop(client, row) !== undefined) return []
    if (!staysAtBootstrap(client) || !looksLikeProducerOrConsumer(client, row)) return []
    return clientDraft([client], {
      id: 'only-metadata',
      harmless: client.apis.some(it => it.api === 'InitProducerId')
        ? 'The brokers cannot see failed connection attempts. The log of the client has them.'
        : 'This is harmless if it only monitors the cluster.',
      sentence: `${clientName(client)} requests metadata but never produces or consumes.`,
      evidence: `It was told ${plural(soonAgain.total + 1, 'time')} to connect to ${row.addresses.join(', ')}. It probably cannot reach these addresses.`,
      cure: 'Advertise addresses that the client can reach (advertised.listeners). Forwarding the bootstrap port is not enough.',
      sinceMs: soonAgain.firstMs,
    })
  })

/** Java backs off for about a second at most (`retry.backoff.max.ms`). A slower loop is a periodic refresh. */
const retryIntervalMaxMs = 1_500
/** A failed broker stays the leader of its partitions until its session expires, by default after 9 s. Its clients refresh meanwhile. */
const failoverMs = 15_000

/**
 * Finds a Java client that is waiting for a partition to appear, because a record, a partitioner or `assign()` has named one that does not
 * exist. It sends no request for that partition, so it gets no error. Most other libraries fail at once.
 */
function findWaitForPartition({ activity, clientOf }: ClientContext, row: MetadataActivity): RefreshLoop | undefined {
  const client = clientOf(row)
  const loop = findJavaLoop(client, row)
  if (loop === undefined || loop.lastMs - loop.sinceMs > loop.requests * retryIntervalMaxMs) return undefined
  // A member is only assigned partitions that exist, and a lag monitor refreshes its metadata for each lookup.
  if (rowsOfClient(activity.members, client.key).length > 0 || keepsCalling(client, 'ListOffsets')) return undefined
  const disruptions = [
    client.counts.errors,
    client.counts.closedByBroker,
    ...rowsOfClient(activity.faultHits, client.key).map(it => it.count),
  ]
  return disruptions.some(it => it.lastMs > loop.sinceMs + retryIntervalMaxMs && it.firstMs <= loop.lastMs) ? undefined : loop
}

export const unknownPartition: Check = context =>
  context.activity.metadataRequests.flatMap(row => {
    const loop = findWaitForPartition(context, row)
    if (loop === undefined) return []
    const { requests, sinceMs, lastMs } = loop
    const client = context.clientOf(row)
    const hasSeveralBrokers = row.addresses.length > 1
    const mayAwaitFailover = hasSeveralBrokers && !staysAtBootstrap(client)
    if (lastMs - sinceMs < (mayAwaitFailover ? failoverMs : secondsMin * 1_000)) return []
    const loopEndMs = lastMs + 2 * retryIntervalMaxMs
    const lastUseMs = Math.max(findLastRequestMs(client, 'Produce'), findLastRequestMs(client, 'Fetch'))
    const topics = loop.topics.map(it => it.name)
    const ranges = loop.topics.map(
      ({ name, partitions }) => `${name} has only ${partitions === 1 ? 'partition 0' : `partitions 0 to ${partitions - 1}`}`,
    )
    return clientDraft([client], {
      id: 'unknown-partition',
      harmless:
        'The brokers cannot see which partition it needs. A metadata.max.age.ms of a second or less causes the same requests.',
      sentence: `${clientName(client)} probably uses a partition of ${nameOrCount(topics, 'topic')} that does not exist.`,
      evidence: joinSentences(
        `It requested the same metadata ${plural(requests, 'time')} in ${formatSeconds(lastMs - sinceMs)}, although every partition has a leader.`,
        `The Java client does that while it waits for a missing partition, and ${formatList(ranges)}.`,
        hasSeveralBrokers && 'If its log shows failed connections, it cannot reach one of the leaders instead.',
      ),
      cure: 'Check the partition number in its records, its custom partitioner or its assign() call, or add partitions to the topic.',
      topics,
      sinceMs,
      lastMs,
      recovery: { kind: 'conclusive', atMs: lastUseMs > loopEndMs ? loopEndMs : null },
    })
  })

const wrongPortTexts = {
  http: {
    does: 'sends HTTP to a Kafka port',
    why: 'Brokers speak only the Kafka protocol, and close such connections.',
    cure: 'Use a Kafka client for this port. If the request was meant for the schema registry or a REST proxy, correct its URL.',
  },
  controller: {
    does: "connects to a controller's port",
    why: 'Controllers do not serve Metadata, Produce or Fetch requests.',
    cure: "Set bootstrap.servers to the brokers' addresses.",
  },
}

export const wrongPort: Check = ({ activity }) =>
  activity.wrongPorts.map(({ kind, host, clientId, count }) => ({
    id: 'wrong-port',
    of: `${kind} ${host} ${clientId}`,
    harmless: 'This is harmless if it is a health check or a port scan.',
    sentence: `${clientId || `A client at ${host}`} ${wrongPortTexts[kind].does}.`,
    evidence: `It tried ${formatTimes(count.total)}. ${wrongPortTexts[kind].why}`,
    cure: wrongPortTexts[kind].cure,
    about: { kind: 'cluster' },
    clients: clientId === '' ? [] : [clientId],
    ...toOccurrences(count),
    recovery: notRecovered,
  }))

const stormPerSecondMin = 2

/** Finds clients that request metadata far more often than they have reason to. */
export const metadataStorm: Check = context =>
  context.activity.metadataRequests.flatMap(row => {
    const { clientOf, activity } = context
    const client = clientOf(row)
    const { ofAll, ofKnown } = row.counts
    const requested = mergeCounts(ofAll, ofKnown)
    const requestsPerSecond = perActiveSecond(requested)
    // Clients legitimately refresh metadata when they connect, for each new topic, and after errors such as a moved leader.
    const expectedRefreshes =
      client.counts.opened.total + client.counts.errors.total + rowsOfClient(activity.produced, client.key).length
    const isUnprompted = requested.total > Math.max(expectedRefreshes, client.connections) * 5
    if (requested.seconds < secondsMin || requestsPerSecond < stormPerSecondMin || !isUnprompted) return []
    // These clients have a reason, which `onlyMetadata` or `unknownPartition` reports.
    if (ofAll.total === 0 && (staysAtBootstrap(client) || findWaitForPartition(context, row) !== undefined)) return []
    const allTopicsCount = ofAll.total === requested.total ? 'each' : ofAll.total
    const allTopicsClause = ofAll.total > 0 ? `, ${allTopicsCount} of them for all topics` : ''
    return clientDraft([client], {
      id: 'metadata-storm',
      sentence: `${clientName(client)} requests metadata at ${formatRate(requestsPerSecond)}.`,
      evidence: `It sent ${plural(requested.total, 'request')}${allTopicsClause}. Clients refresh their metadata automatically.`,
      cure: 'Do not list or describe topics for each record, and remove any setting that shortens the refresh interval.',
      cost: { unit: 'requests/s', now: requestsPerSecond, cured: null },
      sinceMs: requested.firstMs,
    })
  })
