// Checks for clients with connection problems. Each check reads the requests that the brokers have observed, and returns draft findings.
// A counter has a `total`, and `seconds`: the number of distinct seconds in which it was incremented.
// A client's Metadata requests are counted as `ofAll` (for all topics), `ofKnown` (for existing ones) or `ofUnknown` (for missing ones).
// `soonAgain` counts those that follow the previous request within three seconds.
import type { ObservedClient } from '../../../../broker-core/traffic/clients.ts'
import type { MetadataActivity } from '../../../../broker-core/traffic/metadata-requests.ts'
import { mergeCounts, perActiveSecond } from '../../../../broker-core/traffic/tally.ts'
import { formatRate, plural } from '../../../shared/text/numbers.ts'
import { clientName } from '../libraries.ts'
import { formatTimes } from '../wording.ts'
import { clientDraft, type Check, rowsOfClient, toOccurrences } from './client-context.ts'

/** Requests that any broker can serve, including the bootstrap broker. */
const bootstrapApis = new Set(['Metadata', 'FindCoordinator', 'InitProducerId', 'SaslHandshake', 'SaslAuthenticate'])
/** Requests must occur in this many distinct seconds to be reported. A script or test that waits for a topic is done sooner. */
const secondsMin = 5

/** Whether the client gets no errors, and yet never sends a request that needs a particular broker. */
const staysAtBootstrap = (client: ObservedClient): boolean =>
  client.counts.errors.total === 0 && client.apis.every(it => bootstrapApis.has(it.api))

/** Excludes tools that only list topics and are run repeatedly: they open a connection per request and send nothing else. */
function looksLikeProducerOrConsumer({ apis, counts }: ObservedClient, { counts: { ofKnown } }: MetadataActivity): boolean {
  const keepsFindingCoordinator = apis.some(({ api, count }) => api === 'FindCoordinator' && count.seconds >= secondsMin)
  if (keepsFindingCoordinator) return true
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
    if (!keepsRetrying || mayBeWaitingForTopic) return []
    if (!staysAtBootstrap(client) || !looksLikeProducerOrConsumer(client, row)) return []
    return clientDraft([client], {
      id: 'only-metadata',
      role: 'symptom',
      level: 'risk',
      harmless: 'This is harmless if it only monitors the cluster.',
      sentence: `${clientName(client)} requests metadata but never produces or consumes.`,
      evidence: `It was told ${plural(soonAgain.total + 1, 'time')} to connect to ${row.addresses.join(', ')}. It probably cannot reach these addresses.`,
      cure: 'Advertise addresses that the client can reach (advertised.listeners). Forwarding the bootstrap port is not enough.',
      sinceMs: soonAgain.firstMs,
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
    role: 'error',
    level: 'risk',
    harmless: 'This is harmless if it is a health check or a port scan.',
    sentence: `${clientId || `A client at ${host}`} ${wrongPortTexts[kind].does}.`,
    evidence: `It tried ${formatTimes(count.total)}. ${wrongPortTexts[kind].why}`,
    cure: wrongPortTexts[kind].cure,
    about: { kind: 'cluster' },
    clients: clientId === '' ? [] : [clientId],
    ...toOccurrences(count),
  }))

const stormPerSecondMin = 2

/** Finds clients that request metadata far more often than they have reason to. */
export const metadataStorm: Check = ({ clientOf, activity }) =>
  activity.metadataRequests.flatMap(row => {
    const client = clientOf(row)
    const { ofAll, ofKnown } = row.counts
    const requested = mergeCounts(ofAll, ofKnown)
    const requestsPerSecond = perActiveSecond(requested)
    // Clients legitimately refresh metadata when they connect, for each new topic, and after errors such as a moved leader.
    const expectedRefreshes =
      client.counts.opened.total + client.counts.errors.total + rowsOfClient(activity.produced, client.key).length
    const isUnprompted = requested.total > Math.max(expectedRefreshes, client.connections) * 5
    if (requested.seconds < secondsMin || requestsPerSecond < stormPerSecondMin || !isUnprompted) return []
    // Such a client is probably unable to reach the brokers, which is left to `onlyMetadata`.
    if (ofAll.total === 0 && staysAtBootstrap(client)) return []
    const allTopicsCount = ofAll.total === requested.total ? 'each' : ofAll.total
    const allTopicsClause = ofAll.total > 0 ? `, ${allTopicsCount} of them for all topics` : ''
    return clientDraft([client], {
      id: 'metadata-storm',
      role: 'advice',
      level: 'hint',
      sentence: `${clientName(client)} requests metadata at ${formatRate(requestsPerSecond)}.`,
      evidence: `It sent ${plural(requested.total, 'request')}${allTopicsClause}. Clients refresh their metadata automatically.`,
      cure: 'Do not list or describe topics for each record, and remove any setting that shortens the refresh interval.',
      cost: { unit: 'requests/s', now: requestsPerSecond, cured: null },
      sinceMs: requested.firstMs,
    })
  })
